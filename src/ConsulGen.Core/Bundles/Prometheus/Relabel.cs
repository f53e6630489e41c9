using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// Relabeling of discovered services. Anyone who can register a service can set its <c>meta</c>, where
/// <c>__address__</c> or <c>job</c> would redirect the scrape. So only listed keys become labels, or all with a prefix,
/// and our own labels are set afterwards.
/// </summary>
internal static class Relabel
{
    /// <param name="sidecars">The sidecars of services with the tag. They only accept connections of the mesh.</param>
    public static IEnumerable<Value> Steps(ScrapeJob scrape, List<Value> sidecars)
    {
        yield return MapValue.InOrder(
            ("source_labels", ListValue.From(["__meta_consul_tags"])),
            // Prometheus joins tags with commas, also at both ends.
            ("regex", $"(?s).*,{Escape(scrape.Tag)},.*"),
            ("action", "keep")
        );
        // Drop sidecars by their name, because no label contains the kind of a service.
        var ownNames = sidecars.OfType<MapValue>().Select(sidecar => sidecar.Text("name")).OfType<string>();
        var patterns = ownNames.Distinct().Order(StringComparer.Ordinal).Select(Escape).Prepend(".+-sidecar-proxy");
        if (sidecars.Count > 0)
            yield return MapValue.InOrder(
                ("source_labels", ListValue.From(["__meta_consul_service"])),
                ("regex", string.Join('|', patterns)),
                ("action", "drop")
            );
        var metaKeys = scrape.MetaLabels.IsEmpty
            ? ".+"
            : string.Join('|', scrape.MetaLabels.Order(StringComparer.Ordinal));
        yield return MapValue.InOrder(
            ("regex", $"{TargetLabels.ServiceMeta}({metaKeys})"),
            ("replacement", scrape.MetaLabels.IsEmpty ? TargetLabels.CopiedMeta + "$1" : "$1"),
            ("action", "labelmap")
        );
        foreach (var (from, to) in TargetLabels.Copies)
            yield return Copy(from, to);
    }

    /// <summary>Sets a label to a literal text. In a replacement, <c>$</c> would begin a group.</summary>
    public static MapValue Set(string to, string text) =>
        MapValue.InOrder(("target_label", to), ("replacement", text.Replace("$", "$$", StringComparison.Ordinal)));

    public static MapValue Copy(string from, string to) =>
        MapValue.InOrder(("source_labels", ListValue.From([from])), ("target_label", to));

    private static string Escape(string literal)
    {
        var text = new StringBuilder();
        foreach (var c in literal)
        {
            if (@"\.+*?()|[]{}^$".Contains(c, StringComparison.Ordinal))
                text.Append('\\');
            text.Append(c);
        }

        return text.ToString();
    }
}
