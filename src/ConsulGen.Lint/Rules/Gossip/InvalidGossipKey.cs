using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class InvalidGossipKey : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.Agents)
        {
            if (PlaintextSecret.Find(agent.GossipKey, agent, topology) is not { } key)
                continue;
            if (FindProblem(key.Text) is { } problem)
                report(
                    key.Span,
                    problem,
                    "Remove the key, and set `gossip: true`. `consulgen secrets` then creates one.",
                    fileHelp: "Set `encrypt` on all agents to one key from `consul keygen`."
                );
        }
    }

    /// <summary>
    /// Why Consul rejects the key, or null. The message shows only its length, because it is a secret.
    /// </summary>
    private static string? FindProblem(string text)
    {
        // Like Go's decoder, ignores line breaks.
        var key = text.Replace("\n", "", StringComparison.Ordinal).Replace("\r", "", StringComparison.Ordinal);
        var digits = key.AsSpan().TrimEnd('=');
        var padding = key.Length - digits.Length;
        if (key.Length % 4 != 0 || padding > 2 || digits.ContainsAnyExcept(Base64))
            return "`encrypt` is not in standard Base64 with padding. Consul refuses to start.";
        var bytes = (key.Length / 4 * 3) - padding;
        return bytes is 16 or 24 or 32
            ? null
            : $"`encrypt` has {bytes} bytes, but must have 16, 24 or 32. Consul refuses to start.";
    }

    private static readonly System.Buffers.SearchValues<char> Base64 = System.Buffers.SearchValues.Create(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"
    );
}
