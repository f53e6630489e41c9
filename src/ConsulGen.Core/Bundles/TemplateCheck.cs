using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// Reports the problems of the inventory's own templates. These collect them while they are rendered, so this check
/// only has to read each file that can come from one.
/// </summary>
public sealed class TemplateCheck(TemplateSet templates) : IFileCheck
{
    public void Check(HostPart part)
    {
        if (templates.IsReplaced(SetupScript.FileName))
            _ = part.Files;
        else if (templates.ReplacesHostFiles)
            _ = part.Placed;
    }

    public void Check(Lazy<List<BundleFile>> clusterFiles)
    {
        if (templates.ReplacesClusterFiles)
            _ = clusterFiles.Value;
    }

    public void Report(FindingBag findings) => templates.Report(findings);
}
