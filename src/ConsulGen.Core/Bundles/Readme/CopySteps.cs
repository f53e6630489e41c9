using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// The variables for the README's commands that copy <c>rootfs</c> to the hosts and start them. For systemd, they are
/// the same on all hosts, and read the units from <c>install.conf</c>. So one more client changes no line.
/// </summary>
internal sealed class CopySteps(Topology topology) : ITemplateModel
{
    /// <summary>The commands for hosts whose agents don't run under systemd.</summary>
    /// <param name="Hosts">As <c>DATACENTER/NAME</c>. Empty if the commands are for all hosts.</param>
    /// <param name="Names">The same hosts without their datacenters.</param>
    /// <param name="Lines">Each is a command for sh.</param>
    public sealed record Script(List<string> Hosts, List<string> Names, List<string> Lines) : ITemplateModel
    {
        /// <summary>The commands as one word of a shell.</summary>
        public string Word => Shell.Quote(string.Concat(Lines.Select(line => $"\n    {line}").Prepend("set -e")));
    }

    /// <summary>
    /// Whether a copy can deploy the hosts. The agents of an imported cluster have other files, which must go.
    /// </summary>
    public static bool IsPossible(Topology topology) =>
        topology.DeployedHosts.Any()
        && !topology.IsImported
        && !topology.DeployedHosts.OfType<Agent>().Any(agent => FinishedFiles.NeedsSecretOfHost(agent, topology));

    /// <summary>The directory with the bundle's datacenters.</summary>
    public string Directory => $"{topology.OutputPath}/{topology.Name}/hosts";

    /// <summary>The datacenter of all hosts. Null if there are several.</summary>
    public string? Datacenter =>
        topology.DeployedHosts.Select(host => host.Datacenter).Distinct().ToList() is [var only] ? only : null;

    /// <summary>Where the units expect Consul.</summary>
    public IEnumerable<string> Binaries =>
        topology.DeployedHosts.OfType<Agent>().Select(a => a.Install.Binary).Distinct();

    public bool HasIpv6 => topology.DeployedHosts.Any(host => host.Address.Contains(':', StringComparison.Ordinal));

    public bool HasSystemd => topology.DeployedHosts.Any(host => host is not Agent { Install.Systemd: false });

    /// <summary>Whether a host can lack a file in <c>tmpfiles.d</c>.</summary>
    public bool HasLoadBalancers => topology.DeployedHosts.Any(host => host is LoadBalancer);

    /// <summary>dnsmasq doesn't read its configuration at a reload.</summary>
    public bool HasDnsmasq =>
        topology.DeployedHosts.Any(host =>
            host is Agent { Resolver: DnsResolver.Dnsmasq }
            || host.CustomFiles.Any(file => StandardDirectories.IsBelow(file.Path, "/etc/dnsmasq.d"))
        );

    /// <summary>Whether a host may need the changes of SELinux's policy that only install.sh makes.</summary>
    public bool NeedsSelinuxPolicy =>
        topology.DeployedHosts.Any(host =>
            host.IsRedHat && (host is LoadBalancer or Agent { Resolver: DnsResolver.Dnsmasq } || host.Site is not null)
        );

    /// <summary>For each server that gets the management token, the command that deletes it.</summary>
    public IEnumerable<string> TokenRemovals =>
        from server in topology.DeployedHosts.OfType<Agent>()
        where topology.RequiredSecrets.TakesManagementToken(server)
        let command = Shell.Line("rm", "-f", AgentPaths.ManagementTokenFile(server))
        select Shell.Line("ssh", $"root@{server.Address}", command);

    public List<Script> Scripts => field ??= ListScripts();

    /// <summary>Whether hosts need different commands.</summary>
    public bool HasCases => Scripts.Exists(script => script.Hosts.Count > 0);

    private List<Script> ListScripts()
    {
        var agents = topology.DeployedHosts.OfType<Agent>().Where(agent => !agent.Install.Systemd);
        var groups = agents.GroupBy(agent => string.Join('\n', ListCommands(agent))).ToList();
        var isForAll = groups.Count == 1 && !HasSystemd;
        return groups.ConvertAll(group => new Script(
            isForAll ? [] : [.. group.Select(agent => $"{agent.Datacenter}/{agent.Name}")],
            isForAll ? [] : [.. group.Select(agent => agent.Name).Distinct()],
            [.. group.Key.Split('\n')]
        ));
    }

    /// <summary>Does what sysusers, tmpfiles and the unit do under systemd, and starts the agent.</summary>
    private IEnumerable<string> ListCommands(Agent agent)
    {
        var install = agent.Install;
        var files = BundleBuilder.PlacedFiles(BundleBuilder.InlinePlaintextSecrets(agent, topology), topology);
        yield return "umask 022";
        yield return $"getent group {install.Group} || groupadd --system {install.Group}";
        yield return $"getent passwd {install.User} || useradd --system --gid {install.Group} "
            + $"--home-dir /nonexistent --shell /usr/sbin/nologin {install.User}";
        foreach (var path in AgentPaths.OutputDirectories(agent))
            yield return Shell.Line("mkdir", "-p", path);
        foreach (var (path, mode, owner, group) in AgentPaths.ListCreatedAtStart(agent))
        {
            var word = Shell.Word(path);
            yield return $"mkdir -p {word}";
            yield return $"test ! -O {word} || test -n \"$({AgentPaths.CreateListCommand(agent, path)} {word})\" ||";
            yield return $"  install -d -m {mode} -o {owner} -g {group} {word}";
        }

        var paths = HostPermissions.List(agent, topology, files);
        foreach (var group in paths.GroupBy(path => (path.Mode, path.Owner, path.Group, path.IsOptional)))
        {
            var words = string.Join(' ', group.Select(FormatPath));
            var change = $"chown {group.Key.Owner}:{group.Key.Group} {words}; chmod {group.Key.Mode} {words}";
            foreach (var line in group.Key.IsOptional ? [$"if test -e {words}; then {change}; fi"] : change.Split("; "))
                yield return line;
        }

        if (InstallConf.ListUnits(agent, files) is [_, ..] units)
        {
            yield return "systemctl daemon-reload";
            yield return Shell.Line(["systemctl", "enable", "--quiet", .. units]);
            yield return Shell.Line(["systemctl", "restart", .. units]);
        }

        yield return install.Supervisor
            ? $"supervisorctl update {install.Unit}"
            : install.ServiceCommands.First(command => command.Name == "start").Line;

        static string FormatPath(PathAccess access) =>
            access.IsPattern ? string.Join('*', access.Path.Split('*').Select(Shell.Word)) : Shell.Word(access.Path);
    }
}
