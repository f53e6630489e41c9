using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class InvalidJoinAddress : AgentKeyRule
{
    public override void Check(Agent agent, in AgentKeyWalk.Visit visit, Report report)
    {
        if (!IsJoinList(visit.Path) || visit.Entry.Value is not ListValue list)
            return;
        foreach (var item in list.Items.OfType<ScalarValue>())
        {
            if (item.HasPlaceholders || item.Text.Length == 0)
                continue;
            if (FindProblem(item, agent.Version) is { } problem)
                report(
                    item.Span,
                    $"Agents can't join through this entry of `{visit.Path}`. {problem.Why}.",
                    problem.Help
                );
        }
    }

    private static bool IsJoinList(string key) =>
        key is "retry_join" or "retry_join_wan" or "start_join" or "start_join_wan" or "primary_gateways";

    private static (string Why, string Help)? FindProblem(ScalarValue item, ConsulVersion version)
    {
        var text = item.Text;
        // address-template checks templates.
        if (text.Contains("{{", StringComparison.Ordinal))
            return null;
        if (CloudJoin.IsCloudJoin(text))
            return CloudJoin.Problem(text, version);
        if (text.Contains('=', StringComparison.Ordinal))
            return ("The entry has no cloud provider", "Start it with the provider, such as `provider=aws`.");
        if (text.Contains("://", StringComparison.Ordinal))
            return (
                "The entry is a URL",
                "Write only the IP address or DNS name, such as `10.0.0.1` or `10.0.0.1:8301`."
            );
        if (text.StartsWith('[') && !(JoinEntry.Parse(item) is { } entry && Address.IsValid(entry.Host)))
            return (
                "The entry has brackets, but is not a valid IPv6 address with a port",
                "Write `[fd00::1]:8301` with a port, or `fd00::1` without a port."
            );
        return text.AsSpan().Trim().IndexOfAny(", ;\t") >= 0
            ? ("The entry contains several addresses", "Add a separate entry for each address.")
            : null;
    }
}
