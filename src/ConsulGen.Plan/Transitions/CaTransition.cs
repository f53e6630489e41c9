using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Replaces the CA. Agents first trust both CAs, then get new certificates, and then trust only the new CA. Source:
/// issue 4818 of hashicorp/consul.
/// </summary>
internal sealed class CaTransition() : Transition("ca", "Replace the CA")
{
    private static readonly ImmutableArray<string> Keys =
    [
        "ca_file",
        "tls.defaults.ca_file",
        "tls.internal_rpc.ca_file",
        "tls.https.ca_file",
        "tls.grpc.ca_file",
    ];

    public override TransitionResult Phases(CompiledInventory old, CompiledInventory next)
    {
        var before = FindCaFileKeys(old);
        var after = FindCaFileKeys(next);
        if (ListCaPaths(old, before).Count == 0 || ListCaPaths(next, after).Count == 0)
            return TransitionResult.None(
                "One of the inventories has no ca_file. To turn on TLS, use the transition tls."
            );
        if (ListCaPaths(old, before) is not [var from] || ListCaPaths(next, after) is not [var to])
            return TransitionResult.None(
                "One of the inventories has several ca_file values. Replace one CA at a time, with an inventory for "
                    + "each."
            );
        if (from == to)
            return TransitionResult.None("Both inventories have the same ca_file. Use another file for the new CA.");
        var both = CombinedCaPath(to);
        var edits = (Old: before.ConvertAll(e => e.Change(both)), New: after.ConvertAll(e => e.Change(both)));
        var oldBlock = SecurityBlockEdit.Read(old, "tls").Set("ca", both);
        var newBlock = SecurityBlockEdit.Read(next, "tls").Set("ca", both);
        if (oldBlock is null || newBlock is null)
            return TransitionResult.None("The ca of a tls block is not a plain path.");
        if (edits.Old.Contains(null) || edits.New.Contains(null))
            return TransitionResult.None("A ca_file is not a plain path.");
        var isGenerated = next.Topology.RequiredSecrets.Clusters.Any(c => c.NeedsCa);
        string[] restartSteps = next.Topology.Agents.Any(a => a.Tls.NeedsRestartForGrpc("cert_file"))
            ? ["Restart agents that serve gRPC. In this release, a reload doesn't change that certificate."]
            : [];
        return TransitionResult.WithPhases(
            new Phase(
                "trust-both",
                old,
                [.. edits.Old.OfType<Fix>(), .. oldBlock],
                [
                    isGenerated
                        ? "Add `--rotate ca` to `consulgen secrets`. It creates a second CA."
                        : $"First put the certificates of both CAs into {both} on every host.",
                    "Agents trust both CAs, and keep their old certificates. Give both CAs to Prometheus and to other "
                        + "programs that use the agents' HTTPS API.",
                ]
            ),
            new Phase(
                "new-certificates",
                next,
                [.. edits.New.OfType<Fix>(), .. newBlock],
                [
                    isGenerated
                        ? "Add `--activate ca` to `consulgen secrets`. It issues new certificates."
                        : "First put new certificates and keys on every host, and reload the agents.",
                    "Agents use the new certificates, and still trust both CAs.",
                    .. restartSteps,
                ]
            ),
            new Phase(
                "new-ca",
                next,
                [],
                [
                    (isGenerated ? "Add `--drop-previous ca` to `consulgen secrets`. " : "")
                        + "Agents trust only the new CA.",
                ]
            )
        );
    }

    private static List<DeclaredKey> FindCaFileKeys(CompiledInventory inventory) =>
        [
            .. Keys.SelectMany(k => DeclaredKeys.At(inventory, k))
                .Where(e => e.Value is ScalarValue { Kind: ScalarKind.String }),
        ];

    private static List<string> ListCaPaths(CompiledInventory inventory, List<DeclaredKey> files)
    {
        List<Value?> values = [.. files.Select(file => file.Value)];
        // The block `tls` derives the key, so only the agents have it.
        if (SecurityBlockEdit.Read(inventory, "tls").IsWritten)
            foreach (var agent in inventory.Topology.Agents)
                values.Add(agent.Tls.Find(TlsSettings.Rpc, "ca_file")?.Value);
        return [.. values.OfType<ScalarValue>().Select(value => value.Text).Distinct()];
    }

    /// <summary>The path of a file with both CAs.</summary>
    private static string CombinedCaPath(string path)
    {
        var dot = path.LastIndexOf('.');
        return dot > path.LastIndexOf('/') + 1 ? $"{path[..dot]}-and-old{path[dot..]}" : path + "-and-old";
    }
}
