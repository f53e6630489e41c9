using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ScriptNeedsRoot : LintRule
{
    private const string NewPrivileges = "NoNewPrivileges";
    private const string Processes = "ProtectProc";
    private const string Capabilities = "CapabilityBoundingSet";
    private const string Groups = "SupplementaryGroups";

    /// <summary>
    /// Commands that need another user, a capability, processes of other users or the socket of Docker.
    /// </summary>
    private static readonly Dictionary<string, (string Directive, string Why)> Commands = new()
    {
        ["sudo"] = (NewPrivileges, "can't change the user"),
        ["su"] = (NewPrivileges, "can't change the user"),
        ["doas"] = (NewPrivileges, "can't change the user"),
        ["ping"] = (Capabilities, "can't open raw sockets"),
        ["ping6"] = (Capabilities, "can't open raw sockets"),
        ["pgrep"] = (Processes, "sees only processes of Consul's user"),
        ["pidof"] = (Processes, "sees only processes of Consul's user"),
        ["ps"] = (Processes, "sees only processes of Consul's user"),
        ["docker"] = (Groups, "can't use Docker's socket"),
    };

    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(a => a.Install is { HasSandbox: true, User: not "root" }))
            foreach (var watch in agent.Watches)
                if (FindBlockedCommand(agent, watch.Definition) is { } blocked)
                    report(
                        agent.SpanOf(watch.Args),
                        $"This watch always fails. systemd runs Consul in a sandbox without root rights, where "
                            + $"`{blocked.Command}` {blocked.Why}.",
                        $"Run `consul watch` as a service of its own. Or {SuggestOverride(blocked.Directive)}.",
                        fileHelp: "Run `consul watch` as a service of its own.",
                        condition: "watch"
                    );
        foreach (var defined in topology.Definitions)
            if (defined.Agent is { Install: { HasSandbox: true, User: not "root" } } agent)
                foreach (var check in defined.Checks)
                    if (FindBlockedCommand(agent, check) is { } blocked)
                        report(
                            agent.SpanOf(check["docker_container_id"] ?? check["args"]),
                            $"This check always fails. systemd runs Consul in a sandbox without root rights, where "
                                + $"`{blocked.Command}` {blocked.Why}.",
                            $"Use a `tcp` or `http` check instead. Or {SuggestOverride(blocked.Directive)}.",
                            fileHelp: "Use a `tcp` or `http` check instead.",
                            condition: "check"
                        );
    }

    private static string SuggestOverride(string directive) =>
        directive switch
        {
            Groups => $"set `systemd.Service.{Groups}: docker`, which gives Consul root access",
            Processes => $"set `systemd.Service.{Processes}: default`, which lets Consul see all processes",
            _ => $"override `systemd.Service.{directive}` in the inventory, which makes the host less secure",
        };

    private static (string Command, string Directive, string Why)? FindBlockedCommand(Agent agent, MapValue check)
    {
        // For a Docker check, only `docker` itself runs in the sandbox. The `args` run in the container.
        var runsInDocker = DefinitionKeys.IsSet(check, "docker_container_id");
        foreach (var word in runsInDocker ? ["docker"] : AgentCommands.FromCheck(check))
        {
            var name = word[(word.LastIndexOf('/') + 1)..];
            // If the inventory overrides the directive, the user has already dealt with this restriction.
            if (Commands.TryGetValue(name, out var found) && agent.Systemd.Map("Service").Find(found.Directive) is null)
                return (name, found.Directive, found.Why);
        }

        return null;
    }
}
