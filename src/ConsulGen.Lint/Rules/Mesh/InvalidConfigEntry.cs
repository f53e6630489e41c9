using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class InvalidConfigEntry : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var written in WrittenEntry.In(topology))
            Check(written, report);
    }

    private static void Check(WrittenEntry written, Report report)
    {
        var (agent, entry, refusal) = written;
        var place = entry.Map.Span.SpanOr(agent);
        var kind = entry["kind"];
        var known = AllowedValues.ConfigEntryKinds.KnownTo(agent.Version).ToList();
        if (kind is not ScalarValue { Text: { Length: > 0 } word })
            report(
                place,
                $"{refusal}, because it has no kind.",
                $"Set `kind` to one of {string.Join(", ", known)}.",
                condition: "no-kind"
            );
        else if (!known.Contains(word))
            report(
                agent.SpanOf(kind),
                $"{refusal}, because Consul {agent.Version} doesn't support the configuration entry kind "
                    + $"`{word.Truncate()}`.",
                AllowedValues.ConfigEntryKinds.NextWith(word, agent.Version) is { } next
                    ? $"Use Consul {(next.IsEnterprise ? "Enterprise " : "")}{next} or later, or remove this entry."
                    : Suggestion.Ask(word, known) ?? $"Use one of {string.Join(", ", known)}.",
                mayBeNew: agent.Version.IsNewerThanKnown && !IsKnownKind(word),
                cause: word,
                condition: "unknown-kind"
            );
        else if (NeedsName(word, agent.Version) && entry["name"] is null or ScalarValue { Text: "" })
            report(
                place,
                $"{refusal}, because it has no name.",
                "Set `name` to the name of the service.",
                condition: "no-name"
            );
        else if (word == "proxy-defaults" && !AcceptsProxyDefaultsName(entry["name"], agent.Version))
            report(
                place,
                $"{refusal}, because Consul {agent.Version} needs the name `global` for a proxy-defaults entry.",
                "Write `name: global`.",
                cause: "name",
                condition: "proxy-defaults-name"
            );
        else if (word == "exported-services" && !agent.Version.IsEnterprise)
            CheckExportsInCommunityEdition(written, report);
    }

    private static void CheckExportsInCommunityEdition(WrittenEntry written, Report report)
    {
        var (agent, entry, refusal) = written;
        if (!agent.Version.Has(Feature.ExportedServicesWithoutEnterprise))
            report(
                agent.SpanOf(entry["kind"]),
                $"{refusal}, because Consul {agent.Version} supports exported-services entries only in the Enterprise "
                    + $"edition.",
                "Use Consul 1.13 or later, or remove this entry.",
                cause: "kind",
                condition: "datacenter"
            );
        else if (entry["name"] is not (ScalarValue { Text: "default" } or SecretValue))
            report(
                entry.Map.Span.SpanOr(agent),
                $"{refusal}, because the community edition needs the name `default` for an exported-services entry.",
                "Write `name: default`.",
                condition: "enterprise-name"
            );
    }

    private static bool AcceptsProxyDefaultsName(Value? name, ConsulVersion version) =>
        name switch
        {
            null or ScalarValue { Text: "" } => version.Has(Feature.ProxyDefaultsNameOptional),
            ScalarValue { Text: "global" } => true,
            _ => version.Has(Feature.ProxyDefaultsNameForced),
        };

    /// <summary>1.6.5 and 1.8.4 accept service-defaults without a name. 1.10.11 doesn't.</summary>
    private static bool NeedsName(string kind, ConsulVersion version) =>
        kind switch
        {
            "service-intentions" or "service-resolver" or "service-router" or "service-splitter" => true,
            "service-defaults" => version.Has(Feature.ServiceDefaultsNeedName),
            _ => false,
        };

    private static bool IsKnownKind(string kind) =>
        AllowedValues.ConfigEntryKinds.KnownTo(ConsulVersion.Newest with { Edition = "ent" }).Contains(kind);
}
