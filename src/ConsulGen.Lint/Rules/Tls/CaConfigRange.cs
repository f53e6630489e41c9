using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>
/// <c>CommonCAProviderConfig.Validate</c> in <c>agent/structs/connect_ca.go</c>. Tested with 1.6.5, 1.8.4 and 1.10.11.
/// </remarks>
internal sealed class CaConfigRange : ConfigRule
{
    private const double Hour = 60 * 60;

    private const double Year = 365 * 24 * Hour;

    private const double DefaultLeaf = 72 * Hour;

    protected override void Check(Agent agent, Report report)
    {
        var connect = agent.Config.Map("connect");
        // Consul checks these settings only if ca_provider is set.
        if (!DefinitionKeys.IsSet(connect, "ca_provider"))
            return;
        CheckKey(agent, connect.Map("ca_config"), report);
        CheckTimes(agent, connect.Map("ca_config"), report);
    }

    private static void CheckKey(Agent agent, MapValue config, Report report)
    {
        var type = Find(config, "private_key_type");
        var bits = Find(config, "private_key_bits");
        var kind = type?.Text ?? "ec";
        if (kind is not ("ec" or "rsa"))
        {
            report(
                agent.SpanOf(type),
                $"The agent doesn't start, because `{kind.Truncate()}` is not a valid `private_key_type`.",
                "Use `ec` or `rsa`.",
                condition: "key-type"
            );
            return;
        }

        string[] lengths = kind == "rsa" ? ["2048", "4096"] : ["224", "256", "384", "521"];
        if (lengths.Contains(bits?.Text ?? "256"))
            return;
        report(
            agent.SpanOf(bits ?? type),
            $"The agent doesn't start, because {kind} keys can't have {bits?.Text ?? "256"} "
                + $"bits{(bits is null ? " (the default of `private_key_bits`)" : "")}.",
            $"Set `private_key_bits` to one of {string.Join(", ", lengths)}.",
            condition: "key-bits"
        );
    }

    private static void CheckTimes(Agent agent, MapValue config, Report report)
    {
        var leaf = Find(config, "leaf_cert_ttl");
        var intermediate = Find(config, "intermediate_cert_ttl");
        var root = Find(config, "root_cert_ttl");
        var leafSeconds = leaf is null ? DefaultLeaf : GoDuration.Seconds(leaf.Text);
        var intermediateSeconds = intermediate is null ? Year : GoDuration.Seconds(intermediate.Text);
        var rootSeconds = root is null ? null : GoDuration.Seconds(root.Text);
        var leafIsMalformed = leafSeconds is null && leaf?.Kind is ScalarKind.String;
        if (leafSeconds is < Hour or > Year || leafIsMalformed)
            report(
                agent.SpanOf(leaf),
                $"The agent doesn't start, because `leaf_cert_ttl` is {(leaf?.Text ?? "").Truncate()}, "
                    + $"which Consul doesn't allow.",
                "Use a duration between 1h and 8760h (one year).",
                condition: "leaf-ttl"
            );
        else if (agent.Version.Has(Feature.IntermediateTtlBound) && intermediateSeconds < 3 * leafSeconds)
            report(
                agent.SpanOf(intermediate ?? leaf),
                $"The agent doesn't start, because `intermediate_cert_ttl` is shorter than 3 times `leaf_cert_ttl`.",
                string.Create(CultureInfo.InvariantCulture, $"Set it to {3 * leafSeconds / Hour}h or more."),
                condition: "intermediate-ttl"
            );
        else if (agent.Version.Has(Feature.RootTtlBound) && rootSeconds < intermediateSeconds)
            report(
                agent.SpanOf(root),
                "The agent doesn't start, because `root_cert_ttl` is shorter than `intermediate_cert_ttl`.",
                "Raise `root_cert_ttl`, or lower `intermediate_cert_ttl`. Its default is 8760h.",
                condition: "root-ttl"
            );
    }

    /// <summary>The value of a key such as <c>leaf_cert_ttl</c>, or of its other name <c>LeafCertTTL</c>.</summary>
    private static ScalarValue? Find(MapValue config, string key)
    {
        var other = key.Replace("_", "", StringComparison.Ordinal);
        var found = config[key]
            ?? config.Entries.FirstOrDefault(e => e.Key.Equals(other, StringComparison.OrdinalIgnoreCase))?.Value;
        return found.AsLiteral() is { Kind: not ScalarKind.Null } value ? value : null;
    }
}
