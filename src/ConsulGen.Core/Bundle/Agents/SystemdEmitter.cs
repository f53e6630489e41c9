using System.Runtime.CompilerServices;

namespace ConsulGen.Core;

/// <summary>
/// Writes an agent's systemd unit. The inventory's directives have priority. Tried with systemd 252 and Consul 1.1.0 to
/// 1.10.11.
/// </summary>
internal sealed class SystemdEmitter : IAgentEmitter
{
    private static readonly ImmutableArray<string> Temporary = ["/tmp", "/var/tmp"];

    /// <summary>The placeholder for the description.</summary>
    private static readonly string Mark = ForbiddenCharacters.Mark.ToString();

    /// <summary>
    /// The last unit of each installation. Hosts of a group share it except for the description, which saves a quarter
    /// of the time of a large build.
    /// </summary>
    private static readonly ConditionalWeakTable<ConsulInstall, Rendered> Units = [];

    /// <summary>Everything that a unit depends on except its description.</summary>
    /// <param name="Written">Directories that the agent writes to.</param>
    /// <param name="Read">Files outside its own directories that it reads or runs.</param>
    /// <param name="IsPrivileged">Whether it has a port below 1024.</param>
    private sealed record Facts(
        ConsulInstall Install,
        string ConfigPath,
        string Type,
        string Written,
        string Read,
        bool IsPrivileged,
        string FileLimit,
        MapValue Overrides
    );

    /// <param name="Pieces">The unit's text before and after the description. A single piece if the inventory sets the
    /// description.</param>
    private sealed record Rendered(Facts Facts, string[] Pieces);

    public IEnumerable<HostFile> Emit(Agent agent)
    {
        if (agent.Install.Supervisor)
            yield break;
        var install = agent.Install;
        var facts = new Facts(
            install,
            AgentConfigFile.PathOf(agent),
            Type,
            string.Join('\n', AgentPaths.WritableDirectories(agent)),
            string.Join('\n', AgentFiles.ReadFiles(agent)),
            IsPrivileged(agent),
            FileLimit.Derived(agent),
            agent.Systemd
        );
        if (!Units.TryGetValue(install, out var unit) || unit.Facts != facts)
            Units.AddOrUpdate(install, unit = new Rendered(facts, Render(facts).Split(Mark)));
        var description = Systemd.Line($"Consul {agent.Role} {agent.Name} of {agent.Datacenter}");
        var text = new StringBuilder().Append(unit.Pieces[0]);
        foreach (var piece in unit.Pieces.AsSpan(1))
            text.Append(description).Append(piece);
        yield return new HostFile(
            $"{install.UnitDir}/{install.Unit}.service",
            new Content(text),
            "0644",
            "root",
            "root"
        );
    }

    private static string Render(Facts facts)
    {
        var unit = new UnitFile();
        DescribeUnit(unit, facts);
        DescribeService(unit.Section("Service"), facts);
        Harden(unit.Section("Service"), facts);
        unit.Section("Install").Set("WantedBy", "multi-user.target");
        unit.Override(facts.Overrides);
        return unit.Write(GeneratedComment.Text);
    }

    private static void DescribeUnit(UnitFile unit, Facts facts) =>
        unit.Section("Unit")
            .Set("Description", Mark)
            .Set("Documentation", "https://developer.hashicorp.com/consul/docs")
            // With Requires, a network failure would stop Consul.
            .Set("Wants", "network-online.target")
            .Set("After", "network-online.target")
            // A failed Assert is an error. A failed Condition would look like a successful start.
            .Set("AssertFileNotEmpty", Systemd.WholePath(facts.ConfigPath))
            // Otherwise, systemd gives up after five quick failures.
            .Set("StartLimitIntervalSec", "0");

    private static void DescribeService(UnitSection service, Facts facts)
    {
        var install = facts.Install;
        service
            .Set("Type", facts.Type)
            .Set("User", install.User)
            .Set("Group", install.Group)
            .Set(
                "ExecStart",
                $"{Systemd.Executable(install.Binary)} agent {Systemd.Argument("-config-dir=" + install.ConfigDir)}"
            )
            .Set("ExecReload", "/bin/kill -HUP $MAINPID")
            // The agent gets the signal first, and its script checks are killed afterwards.
            .Set("KillMode", "mixed")
            // On SIGTERM, a client leaves the cluster. A server stays in Raft's list of peers and exits with code 1.
            .Set("KillSignal", "SIGTERM")
            .Set("TimeoutStopSec", ServiceTimes.Stop + "s")
            .Set("Restart", "on-failure")
            .Set("RestartSec", "5s")
            .Set("LimitNOFILE", facts.FileLimit);
    }

    /// <summary>
    /// With this type, the unit has started when the process has. The agent notifies systemd only after it has joined
    /// another one (1.1.0 to 1.21). With notify, systemd would kill the first server of a cluster.
    /// </summary>
    private const string Type = "exec";

    private static bool IsPrivileged(Agent agent)
    {
        foreach (var name in PortName.All)
            if (agent.Ports[name.Name].Number is > 0 and < 1024)
                return true;
        return false;
    }

    /// <summary>
    /// systemd doesn't start the agent if one of these directories is missing. It creates those below /run itself. The
    /// agent creates those below /tmp, which is empty after a reboot. The others exist since the installation.
    /// </summary>
    private static void AllowWriting(UnitSection service, string[] directories)
    {
        var runtime = directories.Where(f => f.StartsWith("/run/", StringComparison.Ordinal)).ToList();
        var writable = directories
            .Except(runtime)
            .Select(f => Temporary.FirstOrDefault(t => StandardDirectories.IsBelow(f, t)) ?? f)
            .Distinct()
            .ToList();
        if (writable.Count > 0)
            service.Set("ReadWritePaths", string.Join(' ', writable.Select(Systemd.PathWord)));
        if (runtime.Count > 0)
            service
                .Set("RuntimeDirectory", string.Join(' ', runtime.Select(f => Systemd.PathWord(f["/run/".Length..]))))
                .Set("RuntimeDirectoryMode", "0750");
    }

    /// <summary>
    /// Restrictions that Consul and its script checks work with. Consul needs AF_NETLINK to start. Directories below
    /// /tmp and the home directories stay visible if the agent uses them.
    /// </summary>
    private static void Harden(UnitSection service, Facts facts)
    {
        string[] written = facts.Written.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        string[] paths =
        [
            facts.Install.Binary,
            facts.Install.ConfigDir,
            .. written,
            .. facts.Read.Split('\n', StringSplitOptions.RemoveEmptyEntries),
        ];
        service.Set("NoNewPrivileges", "yes").Set("ProtectSystem", "strict");
        AllowWriting(service, written);
        if (
            !Array.Exists(paths, p =>
                StandardDirectories.IsBelow(p, "/home")
                || StandardDirectories.IsBelow(p, "/root")
                || StandardDirectories.IsBelow(p, "/run/user")
            )
        )
            service.Set("ProtectHome", "yes");
        if (!Array.Exists(paths, p => Temporary.Any(t => StandardDirectories.IsBelow(p, t))))
            service.Set("PrivateTmp", "yes");
        service
            .WithoutKernel()
            .Set("ProtectProc", "invisible")
            .WithoutPrivileges()
            .Set("MemoryDenyWriteExecute", "yes")
            .Set("RemoveIPC", "yes")
            .Set("UMask", "0077")
            .Set("CapabilityBoundingSet", facts.IsPrivileged ? "CAP_NET_BIND_SERVICE" : "");
        if (facts.IsPrivileged)
            service.Set("AmbientCapabilities", "CAP_NET_BIND_SERVICE");
        service
            .Set("RestrictAddressFamilies", "AF_INET AF_INET6 AF_UNIX AF_NETLINK")
            .Set("SystemCallArchitectures", "native")
            .Set("SystemCallFilter", "@system-service")
            .Set("SystemCallErrorNumber", "EPERM");
    }
}
