using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// Writes the configuration of an nginx that forwards ports of agents (stream). Upstreams are addresses, because nginx
/// resolves names only once, and doesn't start if it can't.
/// </summary>
internal sealed class NginxEmitter : ILoadBalancerEmitter
{
    public const string SysctlFile = "/etc/sysctl.d/60-consul-nginx.conf";

    public const string StreamFile = "/etc/nginx/stream.d/consul.conf";

    private const string DropInFile = "/etc/systemd/system/nginx.service.d/consulgen-restart.conf";

    /// <summary>The key below <c>upstream</c> for parameters of each server.</summary>
    private const string ServerKey = "server";

    /// <summary>The parameters of <c>listen</c> that nginx rejects beside <c>udp</c>.</summary>
    private static readonly string[] TcpParameters =
    [
        "accept_filter",
        "backlog",
        "deferred",
        "fastopen",
        "proxy_protocol",
        "so_keepalive",
        "ssl",
    ];

    public BalancerSoftware Software => BalancerSoftware.Nginx;

    public ImmutableArray<string> Keys { get; } = ["nginx"];

    public IEnumerable<OptionalFile> OptionalFiles =>
        [
            new(["nginx-drop-in.conf"], IsNginx, "nginx stays down if it starts before the machine has its address"),
            new(["nginx-sysctl.conf"], IsNginx),
        ];

    public IEnumerable<ReadmeLine> Describe(Host host, Topology topology)
    {
        if (IsNginx(host) && host is LoadBalancer { Listeners.IsEmpty: false })
            yield return new(
                Software.Unit,
                "Forwards connections to the agents, beside its other sites. A deployment only reloads it. A drop-in "
                    + "makes systemd restart it after a failure."
            );
        if (IsNginx(host) && host.Keeps("nginx-sysctl.conf"))
            yield return new(
                SysctlFile,
                "Shortens TCP keepalive from 2 hours to 30 seconds **for the whole machine**, so that nginx notices a "
                    + "server that has lost its power. nginx can't set that time for its own connections."
            );
    }

    private bool IsNginx(Host host) => host is LoadBalancer balancer && balancer.Kind == Software;

    public IEnumerable<HostFile> Emit(ImmutableArray<LoadBalancer> balancers, TemplateSet templates)
    {
        // Skip listeners without a backend, because nginx rejects an empty upstream. The rule listener-without-backend
        // reports them.
        var listeners = ListenerModel.FromLoadBalancers(balancers).FindAll(l => l.Backends.Count > 0);
        var model = new NginxModel(listeners, balancers.Length > 1);
        var streams = Parse(Render("nginx.conf"), templates);
        foreach (var listener in listeners)
        {
            Override(streams, listener.Name, listener, isUdp: false);
            Override(streams, listener.Name + "_udp", listener, isUdp: true);
        }

        List<HostFile> files = [];
        // A site alone needs no stream block. nginx would refuse it without its module, or beside the team's own.
        if (listeners.Count > 0)
        {
            files.Add(new(StreamFile, $"{streams}") { Effect = FileEffect.Reload });
            files.Add(new(IncludeFile(balancers[0]), Render("nginx-include.conf")) { Effect = FileEffect.Reload });
        }

        if (balancers[0].Keeps("nginx-drop-in.conf"))
            files.Add(new(DropInFile, Render("nginx-drop-in.conf")));
        if (balancers[0].Keeps("nginx-sysctl.conf"))
            files.Add(new(SysctlFile, Render("nginx-sysctl.conf")) { ExtraUnit = ExtraUnit.Sysctl });
        return files;

        string Render(string name) => templates.Render(name, Escapes.Word, model);
    }

    /// <summary>
    /// The path of the file that includes the stream configuration. It is in the directory for modules, because
    /// nginx.conf includes conf.d only within <c>http</c>. Its name sorts after the files that load modules.
    /// </summary>
    public static string IncludeFile(Host host) =>
        host.IsRedHat
            ? "/usr/share/nginx/modules/zz-consul-stream.conf"
            : "/etc/nginx/modules-enabled/90-consul-stream.conf";

    private static NginxBlock Parse(string text, TemplateSet templates)
    {
        try
        {
            return NginxBlock.Parse(text);
        }
        catch (FormatException e)
        {
            templates.Reject("nginx.conf", e.Message);
            return new NginxBlock();
        }
    }

    /// <summary>Applies a listener's directives to the upstream with this name, and to its servers.</summary>
    private static void Override(NginxBlock streams, string name, ListenerModel listener, bool isUdp)
    {
        foreach (var upstream in streams.Find("upstream"))
            if (upstream.Block is { } block && upstream.Arguments.Contains(name))
                OverrideUpstream(block, listener.Overrides(upstream: true));
        foreach (var server in streams.Find("server"))
            if (server.Block is { } block && block.Find("proxy_pass").Any(pass => pass.Arguments.Contains(name)))
                OverrideServer(block, listener.Overrides(upstream: false), isUdp);
    }

    private static void OverrideUpstream(NginxBlock upstream, MapValue overrides)
    {
        if (overrides.Find(ServerKey) is { } own)
        {
            var parameters = Nginx.RawWords(string.Join(' ', OverrideValues.Read(own)));
            foreach (var server in upstream.Find(ServerKey).ToList())
                if (server.Arguments is [var address, ..] && !server.Arguments.Contains("backup"))
                    upstream.SetArguments(server, $"{address} {parameters}");
        }

        Nginx.Override(upstream, overrides.Without(ServerKey), isUpstream: true);
    }

    /// <summary>
    /// A <c>listen</c> with <c>udp</c> is for the UDP server, and any other one for the TCP server. Without the former,
    /// the UDP server listens on the addresses of the latter.
    /// </summary>
    private static void OverrideServer(NginxBlock server, MapValue overrides, bool isUdp)
    {
        const string Listen = "listen";
        Nginx.Override(server, overrides.Without(Listen), isUpstream: false);
        if (overrides.Find(Listen) is not { } listen)
            return;
        var sockets = OverrideValues.Read(listen).ToLookup(socket => socket.Split(' ').Contains("udp"));
        var own = sockets[isUdp];
        if (isUdp && !own.Any())
            own = sockets[false].Select(ToUdp);
        if (own.Any())
            server.Replace(Listen, own.Select(Nginx.RawWords));

        static string ToUdp(string socket) =>
            string.Join(' ', socket.Split(' ').Where(word => !TcpParameters.Contains(word.Split('=')[0]))) + " udp";
    }
}

/// <param name="IsShared">Whether several load balancers are on this machine.</param>
internal sealed record NginxModel(List<ListenerModel> Listeners, bool IsShared) : ITemplateModel;
