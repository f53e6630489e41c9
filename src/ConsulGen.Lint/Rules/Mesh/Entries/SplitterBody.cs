using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Lint;

internal static class SplitterBody
{
    public static void Check(EntryFields entry, EntryBody.ReportProblem reportProblem)
    {
        var splits = entry.Items("splits").ToList();
        if (splits.Count == 0)
        {
            if (entry["splits"] is null or ListValue)
                reportProblem(entry["splits"], "has no `splits`", "Add `splits` with a `weight` for each target.");
            return;
        }

        var seen = new HashSet<string>();
        // Like Consul, this counts in hundredths of a percent. The sum becomes null if a weight is unknown.
        long? sum = 0;
        foreach (var split in splits)
        {
            var service = split.Has("service") ? split.Text("service") : entry.Text("name");
            var target = string.Join(
                '\n',
                service,
                split.Text("service_subset"),
                split.Text("namespace"),
                split.Text("partition")
            );
            if (!seen.Add(target))
                reportProblem(
                    split.Map,
                    "has two splits with the same target",
                    "Keep one of them, with the sum of both weights."
                );
            sum = split["weight"] switch
            {
                null => sum,
                ScalarValue weight
                    when double.TryParse(
                        weight.Text,
                        NumberStyles.Float,
                        CultureInfo.InvariantCulture,
                        out var share
                    ) => sum + (long)Math.Round(Math.Clamp(share, -1e6, 1e6) * 100, MidpointRounding.AwayFromZero),
                _ => null,
            };
        }

        if (sum is { } total && total != 100 * 100)
            reportProblem(
                entry["splits"],
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"has weights that add up to {total / 100m:0.##} instead of 100"
                ),
                "Change the weights, so that they add up to 100."
            );
    }
}
