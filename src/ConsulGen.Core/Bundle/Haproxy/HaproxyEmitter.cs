namespace ConsulGen.Core;

/// <summary>
/// Writes the configuration of haproxy, which forwards ports of agents and checks the health of each agent. It needs no
/// escaping, because names, addresses and ports contain no special characters.
/// </summary>
internal sealed class HaproxyEmitter : ILoadBalancerEmitter
{
    /// <summary>The path that packages use; <c>install.sh</c> tests it.</summary>
    private const string Path = "/etc/haproxy/haproxy.cfg";

    public IEnumerable<HostFile> Emit(ImmutableArray<LoadBalancer> balancers)
    {
        balancers = balancers.RemoveAll(b => !b.IsHaproxy);
        if (balancers.IsEmpty)
            yield break;
        var text = new StringBuilder();
        Comments.WriteHeader(text, GeneratedComment.Text);
        text.Append(
            """
            global
                log /dev/log local0
                chroot /var/lib/haproxy
                user haproxy
                group haproxy


            """
        );
        var areNamed = balancers
            .SelectMany(b => b.Listeners)
            .SelectMany(l => l.Backends)
            .Any(a => !Address.IsIP(a.Address));
        if (areNamed)
            Resolvers(text);
        // A blocking query takes up to 10 minutes and a sixteenth. An election takes up to 10 seconds, during which no
        // server has a leader, so a failure must last longer. Failed connections show earlier that a server is down.
        text.Append(
            """
            defaults
                mode tcp
                log global
                option tcplog
                option dontlognull
                option redispatch 1
                balance leastconn
                timeout connect 3s
                timeout client 11m
                timeout server 11m
                timeout check 5s
                default-server inter 2s fall 8 rise 2 observe layer4 error-limit 3 on-error mark-down on-marked-down shutdown-sessions
            """
        );
        text.Line(areNamed ? " resolvers system init-addr last,libc,none" : "");
        foreach (var balancer in balancers)
            foreach (var listener in balancer.Listeners)
                Listen(text, balancer, listener, ProxyNames.Prefix(balancer, balancers));
        yield return new HostFile(Path, new Content(text), "0644", "root", "root");
    }

    /// <summary>
    /// Without this section, haproxy looks up a name only when it starts. An address that it knows stays in use while
    /// DNS doesn't answer.
    /// </summary>
    private static void Resolvers(StringBuilder text) =>
        text.Append(
            """
            resolvers system
                parse-resolv-conf
                hold other 24h
                hold refused 24h
                hold timeout 24h


            """
        );

    private static void Listen(StringBuilder text, LoadBalancer balancer, Listener listener, string prefix)
    {
        var answers = Connections.ChecksLeader(balancer, listener);
        var check = answers && listener.Name.Name == "https" ? "check check-ssl verify none" : "check";
        text.Line().Line($"listen {prefix}_{listener.Role.Key}_{listener.Name.Name}");
        foreach (var address in balancer.Addresses)
            text.Line($"    bind {Address.WithPort(address, listener.Port)}");
        if (listener.TimeoutMinutes is not Listener.DefaultTimeoutMinutes and var minutes)
            text.Line(FormattableString.Invariant($"    timeout client {minutes}m\n    timeout server {minutes}m"));
        if (answers)
            text.Line("    option httpchk GET /v1/status/leader")
                // A server without a leader answers with 200 and an empty string. A client that reaches no server
                // answers with an error that has the server's address, but not in quotes. An agent with too many
                // connections still serves those it has.
                .Line(@"    http-check expect rstring (^\"".+:[0-9]+\""|too\ many\ concurrent)");
        foreach (var agent in listener.Backends)
            text.Line($"    server {agent.Name} {Listening.EndpointFromOutside(agent, listener.Name.Name)} {check}");
    }
}
