using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// What a deployment changes although the plan of the inventory doesn't say so: drift, renewed secrets, and files that
/// another version of ConsulGen writes differently.
/// </summary>
internal static class DriftList
{
    private const int MaxDetails = 3;

    /// <summary>The largest number of objects of one type that get a line each.</summary>
    private const int MaxObjects = 5;

    /// <param name="plan">Null if the inventory hasn't changed, or if the deployed one isn't known.</param>
    public static IEnumerable<Change> Create(EngineMessage preview, ChangePlan? plan, SecretsUpdate secrets)
    {
        var changes = plan?.Changes ?? [];
        var planned = changes.Where(c => c.Type == "host").SelectMany(c => c.Names).ToHashSet(StringComparer.Ordinal);
        // Leave out created and deleted secrets, because the plan shows their added and removed hosts.
        var renewals = secrets.Changes.Where(c => c.Action is not (SecretAction.Created or SecretAction.Deleted));
        var objects = changes.SelectMany(change => change.PruneNames).ToHashSet(StringComparer.Ordinal);
        var changing = preview.Hosts.Where(host => host.IsNew).Select(host => host.Key).ToHashSet();
        changing.UnionWith([.. planned, .. preview.NewDatacenters]);
        return
        [
            .. DescribeHosts(preview, planned),
            .. from renewal in SecretsReport.Describe(renewals)
            select new Change(DifferenceKind.Changed, "", [], renewal.Subject, renewal.Action),
            .. DescribeAll(preview.Differences.FindAll(difference => !IsExplained(difference))),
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

    /// <summary>The hosts that change without a plan, or beyond it. Equal changes share a line.</summary>
    private static IEnumerable<Change> DescribeHosts(EngineMessage preview, HashSet<string> planned)
    {
        var groups =
            from host in preview.Hosts
            let isPlanned = planned.Contains(host.Key) && !host.IsDrift
            where !isPlanned || host.Drift.Count > 0
            group host.Name by (host.IsNew, Describe(host, isPlanned), isPlanned ? "" : ListHiddenSentences(host));
        foreach (var names in groups)
        {
            var (isNew, summary, sentences) = names.Key;
            var kind = isNew ? DifferenceKind.Added : DifferenceKind.Changed;
            yield return new Change(kind, "host", [.. names], HostNames.Short(names), summary)
            {
                Details = [.. sentences.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => ("", line))],
            };
        }
    }

    /// <summary>Replaces many new or changed objects of one type with one line. Removals and adoptions stay.</summary>
    public static ImmutableArray<Change> GroupObjects(IEnumerable<Change> changes)
    {
        var groups = changes.Index().GroupBy(change => GroupKey(change.Item, change.Index), change => change.Item);
        return [.. groups.SelectMany(group => group.Count() <= MaxObjects ? group.ToList() : [Merge([.. group])])];

        // With its index as the key, a change stays in a group of its own.
        static string GroupKey(Change change, int index)
        {
            var writesObject = !change.PruneNames.IsEmpty && change.Kind != DifferenceKind.Removed;
            return writesObject ? $"{change.Kind} {change.Type}" : $"{index}";
        }
    }

    private static Change Merge(List<Change> changes)
    {
        var kind = changes[0].Kind;
        var type = changes[0].Type;
        var names = changes.SelectMany(c => c.Names).ToList();
        var title = $"{type} {HostNames.Short(names, MaxDetails)}";
        return new Change(kind, type, [.. names], title, $"{names.Count} in all. Add --diff to see each one.");
    }

    /// <summary>
    /// Describes the differences. Many removals of one kind share a line, which still names each of them.
    /// </summary>
    private static IEnumerable<Change> DescribeAll(List<ClusterDifference> differences)
    {
        foreach (var alike in differences.GroupBy(FindRemovedKind))
        {
            if (alike.Key is null || alike.Count() <= MaxObjects)
            {
                foreach (var difference in alike)
                    yield return Describe(difference);
                continue;
            }

            var subjects = alike.Select(difference => difference.Subject).Distinct().Order(NaturalOrder.Instance);
            yield return new Change(DifferenceKind.Removed, "", [], HostNames.Short(subjects, int.MaxValue), alike.Key);
        }
    }

    /// <returns>Such as "left-over token". Null if the difference is no plain removal.</returns>
    private static string? FindRemovedKind(ClusterDifference difference) =>
        difference switch
        {
            { Kind: "old-host" } => "left-over host",
            { Kind: "object", Verb: "delete" } => $"left-over {difference.Subject.Split(':')[0]}",
            { Kind: "object", Verb: "expire" } => "only the old value",
            _ => null,
        };

    private static Change Describe(ClusterDifference difference)
    {
        var change = new Change(DifferenceKind.Changed, "", [], difference.Text, "")
        {
            Details = [.. difference.Details.Select(line => ("", line))],
        };
        if (difference is not { Kind: "object", Verb: "create" or "update" })
            return change;
        var parts = difference.Subject.Split(':', 2);
        var type = $"{(difference.Verb == "create" ? "missing" : "different")} {parts[0]}";
        return change with { Type = type, Names = [parts[1]], PruneNames = [difference.Subject] };
    }

    /// <summary>Returns a line for each detail that the host's line would only count, unless it names a file.</summary>
    private static string ListHiddenSentences(HostDifference host) =>
        host.IsNew ? "" : string.Join('\n', host.Details.Skip(MaxDetails).Where(detail => !detail.StartsWith('/')));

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
