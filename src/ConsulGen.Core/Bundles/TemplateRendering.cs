using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Renders templates with the models of the emitters.</summary>
public static class TemplateRendering
{
    /// <summary>Renders all files with the inventory's templates, so that a build can't fail later.</summary>
    /// <param name="topology">Must have no errors.</param>
    /// <returns>Whether it found a problem.</returns>
    public static bool ReportProblems(Topology topology, FindingBag findings)
    {
        if (topology.Templates == TemplateSet.BuiltIn)
            return false;
        var found = new FindingBag();
        var bundle = BundleBuilder.Build(topology.With(topology.Templates.ReportingTo(found)));
        for (var part = 0; part < bundle.Parts; part++)
            bundle.Part(part);
        findings.Add(found);
        return found.Findings.Count > 0;
    }

    /// <summary>Renders a built-in template, or the file that the inventory names instead.</summary>
    /// <param name="escape">How values are printed in the file's syntax, such as <see cref="Escapes.Word"/>.</param>
    /// <param name="model">One of <see cref="TemplateModels"/>, or a <see cref="MapValue"/>.</param>
    internal static string Render(this TemplateSet templates, string name, Func<string, string> escape, object model) =>
        templates.Render(name, escape, model, TemplateModels.Default);
}
