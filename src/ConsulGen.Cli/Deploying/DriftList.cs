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
        var planned = (plan?.Changes ?? []).SelectMany(change => change.Names).ToHashSet(StringComparer.Ordinal);
        var hosts =
            from host in preview.Hosts
            where host.IsDrift || !planned.Contains(host.Key)
            group host.Name by (host.IsNew, Effect: Describe(host)) into names
            let kind = names.Key.IsNew ? DifferenceKind.Added : DifferenceKind.Changed
            select new Change(kind, "host", [.. names], HostNames.Short(names), names.Key.Effect);
        // The plan implies the secrets of added and removed hosts.
        var renewals = secrets?.Changes.Where(change => change.Action is not ("created" or "deleted")) ?? [];
        // The engine doesn't know the plan. It repeats its objects, and describes its hosts again.
        var changing = preview.Hosts.Where(host => host.IsNew || planned.Contains(host.Key)).Select(host => host.Name);
        var objects = (plan?.Changes ?? []).SelectMany(change => change.PruneNames).Select(n => n.Split(':', 2)[1]);
        var explained = objects.Concat(planned).Concat(changing).Concat(preview.NewDatacenters).ToHashSet();
        var differences = preview.Differences.Where(text => !explained.Overlaps(text.Split([' ', ','])));
        var others = SecretsCommand.Describe(renewals).Concat(differences.Select(text => (Action: "", Subject: text)));
        return hosts.Concat(others.Select(o => new Change(DifferenceKind.Changed, "", [], o.Subject, o.Action)));
    }

    private static string Describe(HostDifference host)
    {
        var action = host.Action == "files" ? "update" : host.Action;
        var more = host.Details.Count > MaxDetails ? $" and {host.Details.Count - MaxDetails} more" : "";
        var shown = string.Join(", ", host.Details.Take(MaxDetails));
        var details = host.IsNew || shown.Length == 0 ? "" : $": {shown}{more}";
        return (host.IsDrift ? $"repair ({action})" : action) + details;
    }
}
