using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class InvalidIpSan : LintRule
{
    private static readonly ImmutableArray<(string Block, string Key)> Lists =
    [
        ("auto_config", "ip_sans"),
        ("auto_encrypt", "ip_san"),
    ];

    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs)
            foreach (var (block, key) in Lists)
                foreach (var item in agent.Config.Map(block)[key].ListItems<ScalarValue>().Where(IsNoAddress))
                    report(
                        agent.SpanOf(item),
                        $"The agent's certificate won't contain `{item.Text.Truncate()}`, because it "
                            + $"isn't an IP address.",
                        Address.IsName(item.Text)
                            ? $"Move it to `{block}.{key.Replace("ip", "dns", StringComparison.Ordinal)}`."
                            : "Use an IP address, or remove it."
                    );
    }

    private static bool IsNoAddress(ScalarValue item) => !item.HasPlaceholders && !Pool.BecomesIP(item.Text);
}
