using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// A record of everything that one file is made from. Hosts with equal records have the same file, so
/// <see cref="TemplateSet.RenderOnce{TFile}(IFileInputs{TFile})"/> uses the record as the key of its cache. It never
/// holds a host or a topology.
/// </summary>
/// <typeparam name="TFile">The result. Many hosts get the same object, so it is immutable.</typeparam>
internal interface IFileInputs<out TFile>
{
    /// <summary>The name of the only template that <see cref="Render"/> uses.</summary>
    string Template { get; }

    TFile Render(TemplateSet templates);
}

/// <summary>The inputs of a file that is just the result of its template.</summary>
/// <param name="Model">A record. Its lists are <see cref="EquatableList{T}"/>s.</param>
internal sealed record TemplateInputs(string Template, Func<string, string> Escape, ITemplateModel Model)
    : IFileInputs<Content>
{
    public Content Render(TemplateSet templates) => new(templates.Render(Template, Escape, Model));
}
