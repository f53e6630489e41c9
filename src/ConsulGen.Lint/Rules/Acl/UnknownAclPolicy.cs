using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class UnknownAclPolicy : AgentRule
{
    private const string IntentionPolicy = "default_intention_policy";

    private static readonly ImmutableArray<string> Policies = ["allow", "deny"];

    protected override void Check(Agent agent, Report report)
    {
        var acl = agent.Config.Map("acl");
        Check(agent, "acl.default_policy", acl["default_policy"], Policies, report);
        Check(agent, "acl_default_policy", agent.Config["acl_default_policy"], Policies, report);
        Check(agent, IntentionPolicy, agent.Config[IntentionPolicy], Policies, report);
        var down = AllowedValues.DownPolicies.KnownTo(agent.Version);
        Check(agent, "acl.down_policy", acl["down_policy"], down, report);
        Check(agent, "acl_down_policy", agent.Config["acl_down_policy"], down, report);
    }

    private static void Check(Agent agent, string key, Value? value, IEnumerable<string> known, Report report)
    {
        if (value is not ScalarValue { Kind: ScalarKind.String, HasPlaceholders: false } word)
            return;
        // An empty value means the default.
        if (word.Text.Length == 0 || known.Contains(word.Text))
            return;
        var meant = known.FirstOrDefault(w => string.Equals(w, word.Text, StringComparison.OrdinalIgnoreCase));
        report(
            agent.SpanOf(word),
            key == IntentionPolicy
                ? $"Consul ignores `{key}: {word.Text.Truncate()}`, and uses `acl.default_policy` instead."
                : $"Consul {agent.Version} refuses to start, because it doesn't support `{key}: "
                    + $"{word.Text.Truncate()}`.",
            $"Use one of {string.Join(", ", known.Select(k => $"`{k}`"))}.",
            meant is null ? null : Fix.Word(word.Span, word.Text, meant),
            cause: word.Text
        );
    }
}
