using ConsulGen.Core.Diagnostics;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;
using ConsulGen.Core.Values;

namespace ConsulGen.Core.Linting.Rules.Mesh;

/// <remarks>
/// Source: agent/sidecar_service.go, github.com/hashicorp/consul issue 9643 and github.com/fabiolb/fabio issue 795.
/// 1.18.2 and 1.21.4 also copy the tags if the sidecar has an empty list.
/// </remarks>
internal sealed class SidecarCopiesRouteTag()
    : MeshRule("sidecar-copies-route-tag", Severity.Warning, "A sidecar copies a tag for Fabio or Traefik")
{
    protected override void CheckMesh(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
            foreach (var service in defined.Services)
                if (
                    service["tags"] is ListValue tags
                    && service.Map("connect")["sidecar_service"] is MapValue sidecar
                    && sidecar["tags"] is null or ListValue { Items.Length: 0 }
                    && RouteTag(tags) is var (tag, router)
                )
                    report(
                        defined.Agent.PlaceOf(tag),
                        $"{router} also sends requests to the sidecar, which rejects them, because the sidecar copies "
                            + $"the tag `{TruncatedText.Truncate(tag.Text)}`.",
                        $"Set `connect.sidecar_service.tags` to the tags that aren't for {router}, or to `[sidecar]`. "
                            + $"An empty list has no effect."
                    );
    }

    private static (ScalarValue Tag, string Router)? RouteTag(ListValue tags)
    {
        (ScalarValue, string)? traefik = null;
        var usesMesh = false;
        foreach (var item in tags.Items)
            switch (item)
            {
                case ScalarValue tag when tag.Text.StartsWith("urlprefix-", StringComparison.Ordinal):
                    return (tag, "Fabio");
                case ScalarValue { Text: "traefik.enable=true" } tag:
                    traefik = (tag, "Traefik");
                    break;
                case ScalarValue { Text: "traefik.consulcatalog.connect=true" }:
                    usesMesh = true;
                    break;
            }

        return usesMesh ? null : traefik;
    }
}
