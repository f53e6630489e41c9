using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Tries each value with the writer of its format, so that a build can't fail later.</remarks>
internal sealed class InvalidOverride() : LintRule(isConfigurable: false)
{
    public override void Check(Topology topology, Report report)
    {
        // Hosts of a group share their overrides, unless they contain placeholders.
        var tried = new HashSet<MapValue>(ReferenceEqualityComparer.Instance);
        foreach (var agent in topology.Agents)
        {
            if (tried.Add(agent.Systemd))
                CheckSystemd(agent.Systemd, report);
            if (tried.Add(agent.Supervisor))
                CheckSupervisor(agent.Supervisor, report);
        }

        foreach (var balancer in topology.LoadBalancers)
            if (tried.Add(balancer.Nginx))
                CheckNginx(balancer.Nginx, report);
    }

    private static void CheckSystemd(MapValue overrides, Report report)
    {
        foreach (var section in overrides.Entries)
            if (section.Value is MapValue keys)
                foreach (var entry in keys.Entries)
                    CheckWritable(entry, "systemd", report, () =>
                        Systemd.Override(IniFile.Parse(""), ToMap(section with { Value = ToMap(entry) }))
                    );
    }

    private static void CheckSupervisor(MapValue overrides, Report report)
    {
        foreach (var entry in overrides.Entries)
        {
            if (entry.Key == "conf_dir")
                CheckConfDir(entry.Value, report);
            // The schema check reports a mapping, with the same help.
            else if (entry is { Key: "environment", Value: MapValue })
                continue;
            else if (entry is { Key: "environment", Value.HoldsNull: false })
                report(
                    entry.KeySpan,
                    "Variables don't belong below `supervisor`, where a missing quote stops all its programs.",
                    "Move them to the inventory's key `environment`, such as `environment: { GOMAXPROCS: 4 }`.",
                    condition: "variables"
                );
            else
                CheckWritable(entry, "supervisor", report, () =>
                    Supervisor.Override(IniFile.Parse(""), "program:consul", ToMap(entry))
                );
        }
    }

    private static void CheckConfDir(Value value, Report report)
    {
        if (value is ScalarValue { Kind: ScalarKind.String } directory && !NamePatterns.IsAbsolutePath(directory.Text))
            report(
                directory.Span,
                $"`supervisor.conf_dir` is {directory.Text.Truncate()}, but must be an absolute path.",
                "Use a path such as /etc/supervisor/conf.d.",
                condition: "conf-dir"
            );
    }

    private static void CheckNginx(MapValue overrides, Report report)
    {
        foreach (var (directive, ofUpstream) in NginxOverrides.All(overrides))
            CheckWritable(directive, "nginx", report, () => Nginx.Override(new(), ToMap(directive), ofUpstream));
        foreach (var entry in overrides.Entries)
            if (entry.Value is MapValue && entry.Key != NginxOverrides.Upstream && PortName.Find(entry.Key) is null)
                report(
                    entry.KeySpan,
                    $"Load balancers have no listener `{entry.Key}`, so these directives have no effect.",
                    $"Use one of {NginxOverrides.Upstream}, "
                        + string.Join(", ", PortName.All.Select(p => p.Name).Order(StringComparer.Ordinal))
                        + ".",
                    condition: "listener"
                );
    }

    private static void CheckWritable(Entry entry, string program, Report report, Action write)
    {
        if (IsReportedElsewhere(entry))
            return;
        try
        {
            write();
        }
        catch (FormatException e)
        {
            report(
                entry.Value.Span,
                $"Your setting `{entry.Key}` would break the syntax of the {program} configuration file.",
                e.Message,
                condition: "syntax"
            );
        }
    }

    /// <summary>
    /// Whether the entry has a malformed name, which the schema check reports, or a forbidden character, which another
    /// rule reports.
    /// </summary>
    private static bool IsReportedElsewhere(Entry entry) =>
        (entry.Key.Length > 0 && !PlainWord.IsMadeOf(entry.Key, "_-"))
        || entry.Value.Texts().Any(text => ForbiddenCharacters.IndexIn(text, allowLineFeed: false) >= 0);

    private static MapValue ToMap(Entry entry) => MapValue.Sorted([entry]);
}
