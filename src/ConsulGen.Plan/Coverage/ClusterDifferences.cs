using ConsulGen.Core.Formats;

namespace ConsulGen.Plan;

/// <summary>Lists the differences that belong to no host: objects in Consul, networks, and Prometheus.</summary>
internal sealed class ClusterDifferences(TopologyChange change, ClusterObjects objects)
{
    /// <summary>The key of an ACL object whose rules change where the plan can't compute their effect.</summary>
    public const string UnmodeledRulesKey = "unmodeled_rules";

    public IEnumerable<Difference> List() =>
        [.. ForObjects(), .. ForEntries(), .. ForNetworks(), .. ForTemplates(), .. ForPrometheus()];

    /// <summary>
    /// Lists the changed objects in Consul. A new cluster has none, because nothing depends on them yet.
    /// </summary>
    private IEnumerable<Difference> ForObjects() =>
        from pair in change.Old.Datacenters.IsEmpty ? [] : objects.Changes
        let item = (pair.New ?? pair.Old)!
        from difference in ClusterObjects.ChangesUnmodeledRules(pair.Old, pair.New)
            ? [Create(UnmodeledRulesKey, null, null)]
            : Compare(item, pair.Old?.Body, pair.New?.Body)
        select difference with
        {
            Type = item.Type,
            Name = item.Name,
            OldOwner = pair.Old?.Body,
            NewOwner = pair.New?.Body,
        };

    private IEnumerable<Difference> Compare(ClusterObject item, MapValue? old, MapValue? next)
    {
        return item.Type switch
        {
            // These have several spellings. ForEntries and ServiceDifferences compare their normal forms instead.
            ClusterObjects.Entry or ClusterObjects.ExternalService => [],
            ClusterObjects.Query => Split("prepared_queries"),
            ClusterObjects.AuthMethod => Split("acl.auth_methods"),
            ClusterObjects.Key =>
                [Create("kv", old?["value"], next?["value"]) with { KvPair = item.KvPair, Span = item.KvPair!.Span }],
            ClusterObjects.Peer => [Create("federation", old, next)],
            ClusterObjects.Role => [Create("acl.roles", old, next)],
            ClusterObjects.Policy when !item.IsDerived => [Create("acl.policies", old, next)],
            ClusterObjects.Token when IsApiToken(item.Name) => [Create("acl.api_tokens", old, next)],
            // The other tokens and policies follow from hosts, services and apps.
            ClusterObjects.Policy or ClusterObjects.Token => [],
            _ => [Create(item.Type, old, next)],
        };

        IEnumerable<Difference> Split(string key) =>
            Difference.Split(key, old, next).Select(value => Create(value.Path, value.Old, value.New));
    }

    private bool IsApiToken(string name) =>
        change.Old.AclDefinitions.ApiTokens.Concat(change.New.AclDefinitions.ApiTokens).Any(t => t.Name == name);

    private IEnumerable<Difference> ForEntries()
    {
        return from pair in change.Pairs.Entries
               let entry = (pair.New ?? pair.Old)!
               let old = pair.Old?.Normalize()
               let next = pair.New?.Normalize()
               from field in Difference.CompareFields(old?.Without("kind", "name"), next?.Without("kind", "name"))
               select Create($"config_entries.{entry.Kind}.{field.Key}", field.Old, field.New) with
               {
                   Type = ClusterObjects.Entry,
                   Name = ClusterObjects.Describe(entry),
                   OldOwner = old,
                   NewOwner = next,
               };
    }

    private IEnumerable<Difference> ForNetworks()
    {
        var old = ListValue.From(change.Old.Datacenters.SelectMany(datacenter => datacenter.Networks));
        var next = ListValue.From(change.New.Datacenters.SelectMany(datacenter => datacenter.Networks));
        if (!ValueComparison.AreEqual(old, next))
            yield return Create("networks", old, next);
    }

    /// <summary>The changed templates that no running host shows: those of new hosts, and of Prometheus.</summary>
    private IEnumerable<Difference> ForTemplates() =>
        from key in TopologyDifference.CompareTemplates(change.Old, change.New)
        where !change.Hosts.Any(host => host.Keys.Any(own => own.Path == key.Path))
        select Create(key.Path, key.Old, key.New);

    private IEnumerable<Difference> ForPrometheus()
    {
        var old = change.Old.Monitoring?.Source;
        var next = change.New.Monitoring?.Source;
        var settings = Difference.Split("prometheus", Shorten(old), Shorten(next));
        if (change is { Old.Monitoring: { Alerts: true } oldOne, New.Monitoring: { Alerts: true } newOne })
            settings = settings.Concat(CompareAlerts(oldOne.AlertTuning.Source, newOne.AlertTuning.Source));
        foreach (var (path, before, after) in settings)
            yield return Create(path, before, after) with { OldOwner = old, NewOwner = next };

        foreach (var job in Difference.CompareFields(old?.Map("jobs"), next?.Map("jobs")))
            foreach (var (key, before, after) in Difference.CompareFields(job.Old as MapValue, job.New as MapValue))
                yield return new Difference($"prometheus.jobs.{key}", $"prometheus.jobs.{job.Key}.{key}", before, after)
                {
                    OldOwner = job.Old as MapValue,
                    NewOwner = job.New as MapValue,
                };

        // A mapping below `alerts` also stands for `true`.
        static MapValue? Shorten(MapValue? prometheus) =>
            prometheus?["alerts"] is MapValue alerts
                ? prometheus.Without("jobs").With("alerts", new ScalarValue(ScalarKind.Boolean, "true")
                {
                    Origin = alerts.Origin,
                })
                : prometheus?.Without("jobs");

        static IEnumerable<(string Path, Value? Old, Value? New)> CompareAlerts(MapValue old, MapValue next) =>
            Difference.Split("prometheus.alerts", old, next);
    }

    private static Difference Create(string key, Value? old, Value? next) => new(key, key, old, next);
}
