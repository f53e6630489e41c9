using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Reports files that the change deletes, although a health check or a watch still runs them.</summary>
internal sealed class ScriptRemoved : RiskRule
{
    public override void Check(TopologyChange change, Report report)
    {
        var scripts =
            from pair in change.Pairs.Agents
            where pair.New is { IsManaged: true }
            from file in pair.Old!.CustomFiles
            where !pair.New!.CustomFiles.Any(kept => kept.Path == file.Path)
            from script in AgentScript.List(pair.New!)
            where script.Path == file.Path
            group (pair.Name, script.Args) by (file.Path, script.Caller);
        foreach (var hosts in scripts)
        {
            var names = hosts.Select(host => host.Name).Distinct().ToList();
            report(
                Severity.Error,
                hosts.First().Args.Span,
                $"A {hosts.Key.Caller} on {HostNames.Short(names)} fails, because `files` no longer installs "
                    + $"{hosts.Key.Path.Truncate()}, which it runs.",
                $"Keep the file, or change the {hosts.Key.Caller} too.",
                names
            );
        }
    }
}
