using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class RangeInServiceKey : LintRule
{
    private const int MaxItems = 3;

    public override void Check(Topology topology, Report report)
    {
        var seen = new HashSet<MapValue>(ReferenceEqualityComparer.Instance);
        foreach (var (key, span, _) in topology.Agents.Select(a => a.DeclaredServices).Where(seen.Add).SelectMany(Keys))
        {
            if (HostRange.Parse(key) is not { } range)
                continue;
            var items = Enumerable.Range(0, (int)Math.Min(range.Count, MaxItems)).Select(i => range[i].Truncate());
            var name = key.Split('[')[0].TrimEnd('-', '_') is [_, ..] stem ? stem.Truncate() : "NAME";
            report(
                span,
                $"`{key.Truncate()}` is one service with brackets in its name, because ranges work only for hosts.",
                $"For several instances, write `{name}: {{ loop: [{string.Join(", ", items)}"
                    + $"{(range.Count > MaxItems ? ", …" : "")}], id: \"${{item}}\" }}`."
            );
        }
    }

    private static IEnumerable<Entry> Keys(MapValue services) => services.Entries.Where(e => e.Value is MapValue);
}
