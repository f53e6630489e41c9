namespace ConsulGen.Lint;

internal sealed class InvalidManagementToken()
    : LintRule("invalid-management-token", Severity.Warning, "The initial management token is not a UUID")
{
    private static readonly ImmutableArray<string> Keys =
    [
        "acl.tokens.initial_management",
        "acl.tokens.master",
        "acl_master_token",
    ];

    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(a => a.IsServer && a.Version.Has(Feature.AclStanza)))
            foreach (var key in Keys)
                if (
                    FindPlaintextToken(agent.Config.At(key.Split('.')), agent, topology) is var (token, place)
                    && !NodeId.IsUuid(token)
                )
                    report(
                        place,
                        $"`{key}` is not a UUID. Anyone who guesses this token has full access to the cluster.",
                        "Replace it with a random UUID, such as the output of `uuidgen`."
                    );
    }

    /// <summary>The token, if the inventory contains its value. Messages must never show it.</summary>
    private static (string Text, SourceSpan Span)? FindPlaintextToken(Value? value, Agent agent, Topology topology) =>
        value switch
        {
            ScalarValue { Text.Length: > 0, HasPlaceholders: false } token => (token.Text, agent.SpanOf(token)),
            SecretValue reference
                when topology.Secrets.GetValueOrDefault(reference.Name) is { Source: SecretSource.Literal } secret => (
                secret.Text,
                secret.Span
            ),
            _ => null,
        };
}
