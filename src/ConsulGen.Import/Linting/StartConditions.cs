using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>Finds units that systemd doesn't start, because the host lacks a configuration file.</summary>
internal static class StartConditions
{
    public static readonly string[] Directives =
        ["AssertFileNotEmpty", "AssertPathExists", "ConditionFileNotEmpty", "ConditionPathExists"];

    public static void Check(IEnumerable<ImportedHost> hosts, ImportResult import, FindingBag findings)
    {
        var configs = import.Files.Where(file => AgentCommand.IsConfigFile(file.Path));
        var files = configs.ToLookup(file => ImportPath.FromPath(file.Path));
        // Only files with a known path on the host are checked. Others can get another name on their way there.
        foreach (var agent in hosts.Select(host => host.Found).Where(agent => agent.Location.OnHost is not null))
            foreach (var line in ListConditions(agent.Launch?.UnitFiles ?? []))
            {
                var (directive, path) = line.Setting!.Value;
                var mayBeEmpty = directive.EndsWith("Exists", StringComparison.Ordinal);
                var isMet = files[agent.Location with { OnHost = path }].Any(f => mayBeEmpty || f.Text.Length > 0);
                // Only Consul's own paths are checked, because the files of other programs may not have been copied.
                var isPlain =
                    path.StartsWith("/etc/consul", StringComparison.Ordinal)
                    && !path.Contains('%', StringComparison.Ordinal);
                if (!isMet && isPlain && AgentCommand.IsConfigFile(path))
                    findings.Add(
                        "override-breaks-agent",
                        line.Span,
                        $"systemd doesn't start the agent, because {path.Truncate()} is missing or empty.",
                        $"Name one of the agent's files in `{directive}`."
                    );
            }
    }

    /// <summary>
    /// The unit's conditions, last first. Those before an empty value are left out, because that resets them.
    /// </summary>
    private static IEnumerable<IniLine> ListConditions(IEnumerable<UnitFile> unitFiles) =>
        unitFiles
            .SelectMany(file => file.Directives)
            .Where(line => line.Section == "Unit" && Directives.Contains(line.Setting?.Key))
            .Reverse()
            .TakeWhile(line => line.Setting?.Value != "");
}
