namespace ConsulGen.Cli;

/// <summary>
/// What a deployment changes although the plan of the inventory doesn't say so: drift, renewed secrets, and files that
/// another version of ConsulGen writes differently.
/// </summary>
internal static class DriftList
{
    private const int MaxDetails = 3;

    /// <param name="plan">Null if the inventory hasn't changed, or if the deployed one isn't known.</param>
    public static IEnumerable<Change> Create(EngineMessage preview, ChangePlan? plan, SecretsRun? secrets)
    {
        var changes = plan?.Changes ?? [];
        var planned = changes.Where(c => c.Type == "host").SelectMany(c => c.Names).ToHashSet(StringComparer.Ordinal);
        var hosts =
            from host in preview.Hosts
            let isPlanned = planned.Contains(host.Key) && !host.IsDrift
            where !isPlanned || host.Drift.Count > 0
            group host.Name by (host.IsNew, Effect: Describe(host, isPlanned)) into names
            let kind = names.Key.IsNew ? DifferenceKind.Added : DifferenceKind.Changed
            select new Change(kind, "host", [.. names], HostNames.Short(names), names.Key.Effect);
        // The plan implies the secrets of added and removed hosts.
        var renewals = secrets?.Changes.Where(change => change.Action is not ("created" or "deleted")) ?? [];
        var objects = changes.SelectMany(change => change.PruneNames).ToHashSet(StringComparer.Ordinal);
        var changing = preview.Hosts.Where(host => host.IsNew).Select(host => host.Key).ToHashSet();
        changing.UnionWith([.. planned, .. preview.NewDatacenters]);
        return
        [
            .. hosts,
            .. from renewal in SecretsCommand.Describe(renewals)
            select new Change(DifferenceKind.Changed, "", [], renewal.Subject, renewal.Action),
            .. from difference in preview.Differences
            where !IsExplained(difference)
            select new Change(DifferenceKind.Changed, "", [], difference.Text, "")
            {
                Details = [.. difference.Details.Select(line => ("", line))],
            },
        ];

        bool IsExplained(ClusterDifference difference) =>
            difference.Kind switch
            {
                "object" => objects.Contains(difference.Subject),
                "old-host" => planned.Contains(difference.Subject),
                "outdated" => changing.Contains(difference.Subject),
                _ => false,
            };
    }

    /// <param name="isPlanned">Whether the plan shows the changes of its files.</param>
    private static string Describe(HostDifference host, bool isPlanned)
    {
        var action = host.Action == "files" ? "update" : host.Action;
        var details = isPlanned ? host.Drift : host.Details;
        var more = details.Count > MaxDetails ? $" and {details.Count - MaxDetails} more" : "";
        var shown = host.IsNew || details.Count == 0 ? "" : $": {string.Join(", ", details.Take(MaxDetails))}{more}";
        return (host.IsDrift || isPlanned ? $"repair ({action})" : action) + shown;
    }
}
