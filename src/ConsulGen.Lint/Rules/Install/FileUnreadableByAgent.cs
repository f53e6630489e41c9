namespace ConsulGen.Lint;

/// <remarks>Checks directories that only root can read, as the system and certbot create them.</remarks>
internal sealed class FileUnreadableByAgent()
    : LintRule("file-unreadable-by-agent", Severity.Warning, "The agent's user can't read a file that it needs")
{
    private static readonly ImmutableArray<string> Directories =
    [
        "/root",
        "/etc/letsencrypt/live",
        "/etc/letsencrypt/archive",
        "/etc/ssl/private",
    ];

    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(IsRestricted))
            foreach (var files in AgentFiles.RequiredFiles(agent).GroupBy(f => FindDirectory(f.Path)))
                if (files.Key is { } directory && files.Select(f => f.Key).ToList() is [var first, .. var more])
                    report(
                        agent.SpanOf(agent.Config.At(first.Split('.'))),
                        $"The user `{agent.Install.User}` can't read "
                            + $"`{first}`"
                            + $"{(more.Count == 0 ? "" : $" and {Quantity.Format(more.Count, "other file")}")} "
                            + $"in {directory}. Consul refuses to start.",
                        $"Copy the files to {agent.Install.ConfigDir.TrimEnd('/')}/tls with read access for the group "
                            + $"`{agent.Install.Group}`. Copy them again after each renewal of the certificate."
                    );
        foreach (var (agent, checks) in topology.Definitions.Select(d => (d.Agent, d.Checks)))
            foreach (var check in IsRestricted(agent) ? checks : [])
                if (AgentCommands.WordsOf(check).FirstOrDefault(c => FindDirectory(c) is not null) is { } command)
                    report(
                        agent.SpanOf(check["args"]),
                        $"The user `{agent.Install.User}` can't run this check's program in {FindDirectory(command)}, "
                            + $"so the check is always critical.",
                        "Move the program to a directory that everyone can read, such as /usr/local/bin."
                    );
    }

    private static bool IsRestricted(Agent agent) =>
        agent.Install.User != "root" && agent.Systemd.At("Service", "SupplementaryGroups") is null;

    private static string? FindDirectory(string path) =>
        Directories.FirstOrDefault(f => StandardDirectories.IsBelow(path, f));
}
