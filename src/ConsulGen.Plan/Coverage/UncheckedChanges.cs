using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>A part of a change that the plan can't judge, so that a person must. It has no secrets.</summary>
/// <param name="Subject">Keys with their hosts, or an object, such as <c>systemd.Service.User on web[1:3]</c>.</param>
/// <param name="Reason">Why it isn't judged, in full sentences.</param>
public sealed record UncheckedChange(string Subject, string Reason, SourceSpan Span)
{
    /// <summary>The lines that change on one host, as <see cref="FileDifference"/> writes them. Can be empty.</summary>
    public ImmutableArray<string> Lines { get; init; } = [];
}

/// <summary>Finds all differences between two valid inventories that no rule judges.</summary>
/// <param name="old">Null for a first start.</param>
internal sealed class UncheckedChanges(Compilation? old, Compilation next, TopologyChange change, ValueText text)
{
    private const string UnknownSetting = "No rule judges all that this change can do.";
    private const string UnknownHosts =
        "No earlier inventory shows what runs today. Compare it with `consulgen apply --check --diff`.";
    private const string OwnTemplate = "ConsulGen can't tell what your own template does.";

    public ImmutableArray<UncheckedChange> Find(ClusterObjects objects)
    {
        if (change.IsTakeover)
            return [new UncheckedChange("the imported cluster", UnknownHosts, SourceSpan.None)];
        return
        [
            .. ForHosts(),
            .. ForNewInstances(),
            .. ForPublicNetworks(),
            .. ForOtherTemplates(),
            .. ForObjects(objects),
            .. ForPrometheus(),
            .. ForDeployment(),
            .. ForCustomRules(),
            .. ForFindings(),
        ];
    }

    private IEnumerable<UncheckedChange> ForHosts()
    {
        // Hosts with the same keys share an entry.
        var groups = HostCoverage
            .FindUnchecked(change)
            .GroupBy(key => (key.New.BundlePath, Reason: ExplainKey(key.Path)))
            .GroupBy(keys => string.Join('\n', keys.Select(key => key.Path)));
        foreach (var hosts in groups)
        {
            var keys = hosts.First();
            var paths = HostNames.Short(keys.Select(key => key.Path));
            var names = PlanText.Describe(hosts.Select(host => host.First().New), change);
            yield return new UncheckedChange(text.Format($"{paths} on {names}"), keys.Key.Reason, keys.First().Span)
            {
                Lines = old?.HasErrors is true ? [] : FileDifference.Describe([.. keys], change, text),
            };
        }
    }

    private static string ExplainKey(string path) =>
        path.Split('.') switch
        {
            ["files", ..] => "ConsulGen can't tell what your own file does.",
            ["managed"] => UnknownHosts,
            ["templates", ..] => OwnTemplate,
            ["nginx" or "supervisor" or "systemd", ..] => "ConsulGen can't tell whether this override is harmless.",
            ["consul", "version"] => $"ConsulGen knows no version after Consul {ConsulVersion.Newest}.",
            _ => UnknownSetting,
        };

    /// <summary>A new instance with a port that no running one has may be another program with the same name.</summary>
    private IEnumerable<UncheckedChange> ForNewInstances()
    {
        const string Reason = "It gets requests for the running instances of this name, which have another port.";
        foreach (var datacenter in change.Datacenters)
        {
            var instances = (
                from agent in datacenter.Agents
                from service in agent.New?.Services ?? []
                let isNew = agent.Old?.Services.Any(one => one.Name == service.Name) is not true
                select (service.Name, Port: service.Definition.Number("port"), service.Definition.Span, IsNew: isNew)
            ).ToList();
            var runningPorts = instances.Where(one => !one.IsNew).ToLookup(one => one.Name, one => one.Port);
            foreach (var added in instances.Where(one => one.IsNew).DistinctBy(one => (one.Name, one.Port)))
                if (runningPorts.Contains(added.Name) && !runningPorts[added.Name].Contains(added.Port))
                    yield return new UncheckedChange(text.Format($"new instance of {added.Name}"), Reason, added.Span);
        }
    }

    private IEnumerable<UncheckedChange> ForPublicNetworks()
    {
        const string Reason = "The firewalls let it in, and the inventory doesn't show whose it is.";
        if (!change.Old.Hosts.Any(host => host.Firewall is not null))
            return [];
        var known = new AddressSet(ListTrusted(change.Old));
        return from network in ListTrusted(change.New).Distinct()
               where Network.IsValid(network) && !Network.IsPrivate(network) && !known.Contains(network)
               select new UncheckedChange($"the public source {network}", Reason, SourceSpan.None);

        static IEnumerable<string> ListTrusted(Topology topology) =>
            topology.Datacenters.SelectMany(one => one.Networks).Concat(topology.Monitoring?.Addresses ?? []);
    }

    /// <summary>The changed templates that no running host shows: those of new hosts, and of Prometheus.</summary>
    private IEnumerable<UncheckedChange> ForOtherTemplates() =>
        from key in TopologyDifference.CompareTemplates(change.Old, change.New)
        where !KeyCoverage.IsJudged(key.Path, key.New)
        where !change.Hosts.Any(host => host.Keys.Any(own => own.Path == key.Path))
        select new UncheckedChange(key.Path, OwnTemplate, SourceSpan.None);

    /// <summary>In a new cluster, nothing depends on an object yet.</summary>
    private IEnumerable<UncheckedChange> ForObjects(ClusterObjects objects) =>
        from pair in old is null ? [] : objects.Changes
        let item = (pair.New ?? pair.Old)!
        let reason = ExplainObject(pair.Old, pair.New)
        where reason is not null
        group item.Name by (item.Type, reason) into names
        let subject = text.Format($"{names.Key.Type} {HostNames.Short(names)}")
        select new UncheckedChange(subject, names.Key.reason, SourceSpan.None);

    /// <returns>Null if the change is judged.</returns>
    private string? ExplainObject(ClusterObject? before, ClusterObject? after)
    {
        const string UnknownUsers = "The inventory doesn't show which applications depend on it.";
        var item = (after ?? before)!;
        switch (item.Type)
        {
            case ClusterObjects.Entry:
                return IsEntryJudged(before?.Body ?? MapValue.Empty, after?.Body ?? MapValue.Empty)
                    ? null
                    : "ConsulGen checks that Consul accepts this entry, but not what it does to your traffic.";
            case ClusterObjects.AuthMethod:
                return "ConsulGen can't tell what this means for those who log in with it.";
            case ClusterObjects.Key:
                if (before is { IsCreatedOnce: true })
                    return "Without `once`, the deployment overwrites the value that the key has now.";
                var losesValue = before is not null && string.IsNullOrEmpty(after?.Body.Text("value"));
                return losesValue ? UnknownUsers : null;
            case ClusterObjects.Token or ClusterObjects.Role or ClusterObjects.Policy:
                var losesRights = before is not null && LosesRights(before.Rights, after?.Rights ?? []);
                return losesRights && IsDefinedByAuthor(before!) ? UnknownUsers : null;
            default:
                return before is null ? null : UnknownUsers;
        }
    }

    private static bool LosesRights(ImmutableArray<string> before, ImmutableArray<string> after) =>
        before.Except(after).Any()
        || after.Except(before).Any(right => right.Contains(": deny", StringComparison.Ordinal));

    private bool IsDefinedByAuthor(ClusterObject item) =>
        item.Type == ClusterObjects.Token
            ? change.Old.AclDefinitions.ApiTokens.Any(token => token.Name == item.Name)
            : !item.IsDerived;

    private static bool IsEntryJudged(MapValue before, MapValue after)
    {
        var kind = new EntryFields(after.IsEmpty ? before : after).Kind;
        // No rule reads which HTTP requests an intention allows.
        if (!ValueComparison.AreEqual(ListHttpIntentions(before), ListHttpIntentions(after)))
            return false;
        return before
            .Entries.Concat(after.Entries)
            .Select(entry => entry.Key)
            .Where(key => !ValueComparison.AreEqual(before[key], after[key]))
            .Where(key => key.ToLowerInvariant() is not ("kind" or "name"))
            .All(key => KeyCoverage.IsJudged($"config_entries.{kind}.{key.ToLowerInvariant()}", after[key]));

        static ListValue ListHttpIntentions(MapValue entry) =>
            new([.. new EntryFields(entry).Items("sources").Where(s => s.Has("permissions")).Select(s => s.Map)]);
    }

    /// <summary>The changed keys that Prometheus gets as they are.</summary>
    private IEnumerable<UncheckedChange> ForPrometheus()
    {
        const string Reason = "It can make Prometheus drop samples, or scrape other targets.";
        if (change.New.Monitoring is not { } monitoring)
            return [];
        var earlier = change.Old.Monitoring ?? new Monitoring();
        var oldJobs = earlier.Jobs.ToLookup(job => job.Name, job => job.Settings);
        var ofJobs = monitoring.Jobs.SelectMany(job =>
            Compare("jobs", $"jobs.{job.Name}", oldJobs[job.Name].FirstOrDefault(MapValue.Empty), job.Settings)
        );
        return Compare("global", "global", earlier.Global, monitoring.Global).Concat(ofJobs);

        IEnumerable<UncheckedChange> Compare(string row, string path, MapValue before, MapValue after) =>
            from key in before.Entries.Concat(after.Entries).Select(entry => entry.Key).Distinct()
            where !ValueComparison.AreEqual(before[key], after[key])
            where !KeyCoverage.IsJudged($"prometheus.{row}.{key}", after[key])
            let span = after.Find(key)?.KeySpan ?? SourceSpan.None
            select new UncheckedChange(text.Format($"prometheus.{path}.{key}"), Reason, span);
    }

    /// <summary>The keys that decide which cluster a deployment changes, and with which secrets.</summary>
    private IEnumerable<UncheckedChange> ForDeployment()
    {
        // The cluster's record lacks most of these keys, and `apply` has reached the cluster with the new ones.
        if (old is null || old.IsDeployedSource)
            return [];
        return from setting in ListDeploySettings(change.New).Except(ListDeploySettings(change.Old))
               select new UncheckedChange(
                   setting.Key,
                   "It changes how deployments find the cluster or its secrets. Try it with `consulgen apply --check`.",
                   SourceSpan.None
               );
    }

    private static (string Key, string? Value)[] ListDeploySettings(Topology topology) =>
        [
            ("deploy.allow_http", topology.Deploy.AllowsHttp ? "true" : null),
            ("deploy.ansible_inventory", topology.Deploy.AnsibleInventory?.Text),
            ("deploy.api", topology.Deploy.Api),
            ("deploy.hosts", topology.Deploy.HasExternalHosts ? "external" : null),
            ("deploy.secrets", topology.Deploy.Secrets?.Text),
            ("id", topology.Identity.Id),
            ("imported_from", string.Join(' ', topology.Identity.ImportedFrom)),
        ];

    /// <summary>A change could otherwise pass by weakening the rule that it breaks.</summary>
    private IEnumerable<UncheckedChange> ForCustomRules()
    {
        const string Reason = "The rule may no longer report what it did before.";
        string[] keys = ["assert", "for", "when"];
        // Rules are for the review, and do nothing to the cluster.
        if (old is null || old.IsDeployedSource)
            yield break;
        foreach (var before in old.LintSettings.CustomRules)
        {
            if (next.LintSettings.Rules.GetValueOrDefault(before.Name) is not CustomRule after)
                yield return new UncheckedChange($"the removed rule {before.Name}", Reason, SourceSpan.None);
            else if (
                next.LintSettings.SeverityOf(after) < old.LintSettings.SeverityOf(before)
                || keys.Any(key => before.Definition.Text(key) != after.Definition.Text(key))
            )
                yield return new UncheckedChange($"the changed rule {before.Name}", Reason, after.Span);
        }
    }

    /// <summary>The words of a newer Consul, and the findings that this change brings but the team ignores.</summary>
    private IEnumerable<UncheckedChange> ForFindings()
    {
        var unknown = next.Findings.Concat(next.Suppressed).Where(finding => finding.Rule == NewerConsul.Rule);
        foreach (var finding in NewWarnings.Subtract(unknown, old, next))
            yield return new UncheckedChange("a key or value of a newer Consul", finding.Message, finding.Span);

        // A team that already ignores a warning has decided that it doesn't matter.
        var hidden = next.Suppressed.Where(finding =>
            finding.Rule != NewerConsul.Rule
            && (finding.Severity == Severity.Error || (old is not null && !HasReported(old, finding.Rule)))
        );
        foreach (var finding in NewWarnings.Subtract(hidden, old, next).DistinctBy(finding => finding.Rule))
            yield return new UncheckedChange($"the ignored rule {finding.Rule}", finding.Message, finding.Span);

        static bool HasReported(Compilation inventory, string rule) =>
            inventory.Findings.Concat(inventory.Suppressed).Any(finding => finding.Rule == rule);
    }
}
