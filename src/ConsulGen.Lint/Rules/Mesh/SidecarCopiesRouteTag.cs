namespace ConsulGen.Lint;

/// <remarks>
/// Source: agent/sidecar_service.go, github.com/hashicorp/consul issue 9643 and github.com/fabiolb/fabio issue 795.
/// 1.18.2 and 1.21.4 also copy the tags if the sidecar has an empty list.
/// </remarks>
internal sealed class SidecarCopiesRouteTag()
    : MeshRule("sidecar-copies-route-tag", Severity.Warning, "A sidecar copies a tag for Fabio or Traefik")
{
    private const string ConnectTag = "traefik.consulcatalog.connect=true";

    protected override void CheckMesh(Topology topology, Report report)
    {
        // With its option connectByDefault, Traefik needs no tag for this.
        var traefikUsesMesh = topology
            .AllConfigEntries.Where(e => e.Kind == "service-intentions")
            .Any(e => new EntryFields(e.Body).Items("sources").Any(s => s.Text("name") == "traefik"));
        foreach (var defined in topology.Definitions)
            foreach (var service in defined.Services)
                if (
                    service["tags"] is ListValue tags
                    && service.Map("connect")["sidecar_service"] is MapValue sidecar
                    && sidecar["tags"] is null or ListValue { Items.Length: 0 }
                    && FindRouteTag(tags, traefikUsesMesh) is var (tag, router)
                )
                    report(
                        defined.Agent.PlaceOf(tag),
                        $"{router} also sends requests to the sidecar, which rejects them, because the sidecar copies "
                            + $"the tag `{TruncatedText.Truncate(tag.Text)}`.",
                        $"Set `connect.sidecar_service.tags` to the tags that aren't for {router}, or to `[sidecar]`. "
                            + $"An empty list has no effect."
                            + (router == "Traefik" ? $" If Traefik uses the mesh, add the tag `{ConnectTag}`." : "")
                    );
    }

    private static (ScalarValue Tag, string Router)? FindRouteTag(ListValue list, bool traefikUsesMesh)
    {
        var tags = list.Items.OfType<ScalarValue>().ToList();
        if (tags.Find(t => t.Text.StartsWith("urlprefix-", StringComparison.Ordinal)) is { } prefix)
            return (prefix, "Fabio");
        // Traefik ignores the case of its keys.
        return tags.Find(t => t.Text == "traefik.enable=true") is { } enable
            && !traefikUsesMesh
            && !tags.Exists(t => t.Text.Equals(ConnectTag, StringComparison.OrdinalIgnoreCase))
            ? (enable, "Traefik")
            : null;
    }
}
