using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Finds a duration that probably has the wrong unit. <see cref="TuningKey"/> has the usual ranges.</summary>
internal sealed class DurationImplausible : RiskRule
{
    /// <summary>From this factor on, a value is far from the range, or from the old value.</summary>
    private const double Far = 10;

    public override bool InterruptsServices => true;

    public override void Check(TopologyChange change, Report report)
    {
        // A first start disturbs nobody.
        if (change.Old.Datacenters.IsEmpty)
            return;
        foreach (var same in change.Differences.GroupBy(difference => (difference.Key, difference.Span)))
        {
            var first = same.First();
            if (DescribeDistance(first) is not { } distance)
                continue;
            var name = first.Name.Truncate();
            var subject = first.Type == "" ? $"`{name}`" : $"A duration of the {first.Type} {name}";
            var service = first.Key.Split('.')[0] == "services" ? first.NewOwner?.Text("name") : null;
            report(
                Severity.Warning,
                first.Span,
                $"{subject} will be {first.New}, which is far {distance}.",
                "Check the unit: `ms` is milliseconds, `s` seconds, `m` minutes, and `h` hours.",
                same.Select(difference => difference.Host?.Name ?? change.Datacenters[0].Name),
                users: service is null ? [] : [new(UserKind.Service, service)]
            );
        }
    }

    private static string? DescribeDistance(Difference difference)
    {
        var range = TuningKey.Find(difference.Key)?.Range;
        if (range is not var (min, max) || ParseDuration(difference.New) is not { } seconds)
            return null;
        var old = ParseDuration(difference.Old);
        if (seconds < min && seconds * Far < Math.Max(min, old ?? min))
            return FormattableString.Invariant($"shorter than usual (at least {min}s)");
        if (seconds > max && seconds > Far * Math.Min(max, old ?? max))
            return FormattableString.Invariant($"longer than usual (at most {max}s)");
        return null;
    }

    /// <summary>In seconds. Null without a unit, and for zero, which often means "no limit".</summary>
    private static double? ParseDuration(Value? value) =>
        value is ScalarValue { Text: [>= '0' and <= '9', .., >= 'a' and <= 'z'] text }
        && TuningKey.ParseNumber(text) is > 0 and var seconds
            ? seconds
            : null;
}
