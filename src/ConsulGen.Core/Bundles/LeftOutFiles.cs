using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Says whether a team can set <c>templates: { NAME: false }</c>, and what it loses then.</summary>
public static class LeftOutFiles
{
    private const string Readme = "README.md";

    /// <summary>The templates that can be left out, in ordinal order.</summary>
    public static IEnumerable<string> OptionalTemplates =>
        TemplateSet.Names.Where(name => name == Readme || Find(name) is not null);

    public static void Report(Topology topology, FindingBag findings)
    {
        foreach (var (name, span, value) in topology.Templates.LeftOut.Where(entry => entry.Key != Readme))
        {
            if (Find(name) is { } file)
                ReportLoss(name, span, file, topology, findings);
            else
                findings.Add(
                    TemplateSet.Rule,
                    value.Span,
                    $"`{name}` can't be left out, because its feature doesn't work without that file.",
                    "Turn off the feature, or name your own template. Only these are optional: "
                        + $"{string.Join(", ", OptionalTemplates)}."
                );
        }
    }

    private static OptionalFile? Find(string template) =>
        EmitterCatalog.ForFiles.SelectMany(e => e.OptionalFiles).FirstOrDefault(f => f.Templates.Contains(template));

    private static void ReportLoss(string name, SourceSpan span, OptionalFile file, Topology all, FindingBag findings)
    {
        var hosts = all.Managed.Hosts.Where(host => file.IsOn(host with { LeftOutTemplates = [] })).ToList();
        if (hosts.Count == 0)
            UnusedSettings.Report(
                findings,
                span,
                $"templates.{name}",
                "no file of this bundle comes from that template",
                "Remove it."
            );
        else if (file.Loss is { } loss)
            findings.Add(
                "protective-file-left-out",
                span,
                $"Without `{name}` on {HostNames.Short(hosts.ConvertAll(host => host.Name), maxNames: 3)}, {loss}.",
                "Remove this line, unless another tool does that file's job."
            );
    }
}
