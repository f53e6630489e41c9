using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Finds a number that probably has the wrong unit. <see cref="TuningKey"/> has the usual ranges.</summary>
internal sealed class ValueImplausible : RiskRule
{
    /// <summary>A value that differs by this factor or more is far from the range, or from the old value.</summary>
    private const double Far = 10;

    /// <summary>The smallest factor between two units of time.</summary>
    private const double OtherUnit = 60;

    /// <summary>
    /// By the last name of their key: limits whose right value depends on the load, and the least that can work.
    /// Durations are in seconds.
    /// </summary>
    private static readonly Dictionary<string, double> Minimums = new()
    {
        ["MemoryHigh"] = 100_000_000,
        ["MemoryLimit"] = 100_000_000,
        ["MemoryMax"] = 100_000_000,
        ["RuntimeMaxSec"] = 86400,
        ["gossip_interval"] = 0.05,
        ["local_connect_timeout_ms"] = 100,
        ["local_request_timeout_ms"] = 100,
        ["max_inbound_connections"] = 10,
        ["probe_interval"] = 0.1,
        ["probe_timeout"] = 0.1,
        ["read_rate"] = 20,
        ["rpc_rate"] = 20,
        ["sample_limit"] = 100,
        ["write_rate"] = 10,
    };

    public override bool InterruptsServices => true;

    public override void Check(TopologyChange change, Report report)
    {
        // A first start disturbs nobody.
        if (change.Old.Datacenters.IsEmpty)
            return;
        foreach (var differences in change.Differences.GroupBy(difference => (difference.Key, difference.Span)))
        {
            var first = differences.First();
            if (DescribeDistance(first) is not { } distance)
                continue;
            var name = first.Name.Truncate();
            var subject = first.Type == "" ? $"`{name}`" : $"A value of the {first.Type} `{name}`";
            var service = first.KeyPath.Root == "services" ? first.NewOwner?.Text("name") : null;
            report(
                Severity.Warning,
                first.Span,
                $"{subject} will be {first.New}, which is far {distance}.",
                "Check the number and its unit: `ms` is milliseconds, `m` minutes, and `M` megabytes.",
                differences.Select(difference => difference.Host?.Name ?? change.Datacenters[0].Name),
                users: service is null ? [] : [new(UserKind.Service, service)]
            );
        }
    }

    private static string? DescribeDistance(Difference difference)
    {
        if (Parse(difference.New) is not { } number)
            return null;
        var old = Parse(difference.Old);
        var grows = number > old;
        if (number < Minimums.GetValueOrDefault(difference.KeyPath.Name) && !grows)
            return "less than usual";

        var isDuration = IsDuration(difference.New);
        var (less, more, unit) = isDuration ? ("shorter", "longer", "s") : ("less", "more", "");
        var tuning = TuningKey.Find(difference.Key);
        if (tuning is null && isDuration && IsDuration(difference.Old))
            return number * OtherUnit <= old || number >= old * OtherUnit ? $"from its old {difference.Old}" : null;
        if (tuning?.Range is not var (min, max))
            return null;
        if (number < min && number * Far < Math.Max(min, old ?? min))
            return FormattableString.Invariant($"{less} than usual (at least {min}{unit})");
        if (number > max && number > Far * Math.Min(max, old ?? max))
            return FormattableString.Invariant($"{more} than usual (at most {max}{unit})");
        return null;
    }

    private static bool IsDuration(Value? value) =>
        value is ScalarValue { Text.Length: > 0 } scalar && char.IsAsciiLetterLower(scalar.Text[^1]);

    /// <summary>A count, seconds, or bytes. Null for zero, which often means "no limit".</summary>
    private static double? Parse(Value? value)
    {
        if (value is not ScalarValue { Text: { Length: > 0 } text } || !char.IsAsciiDigit(text[0]))
            return null;
        // These are the suffixes of sizes in systemd.
        var exponent = "KMGT".IndexOf(text[^1], StringComparison.Ordinal) + 1;
        var number = TuningKey.ParseNumber(exponent > 0 ? text[..^1] : text) * Math.Pow(1024, exponent);
        return number > 0 ? number : null;
    }
}
