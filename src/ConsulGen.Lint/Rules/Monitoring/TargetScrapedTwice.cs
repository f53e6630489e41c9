using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Prometheus merges targets whose labels and URL are equal (scrape/target.go).</remarks>
internal sealed class TargetScrapedTwice : LintRule
{
    /// <summary>The labels that are equal for all services of a host.</summary>
    private static readonly string[] HostLabels = ["datacenter", "node", "role"];

    /// <summary>Nomad's servers and clients register these services, and one process can be both.</summary>
    private static readonly string[] NomadServices = ["nomad", "nomad-client"];

    public override void Check(Topology topology, Report report)
    {
        var lookups = topology.Effects.Lookups.Where(l => l.Kind == LookupKind.ScrapeJob).ToLookup(l => l.User.Name);
        foreach (var job in topology.Monitoring?.Jobs ?? [])
        {
            var declared = lookups[job.Name].SelectMany(lookup => lookup.Answer.Instances).ToList();
            var duplicates = FindDuplicates(job, declared);
            if (duplicates is [var first, ..])
            {
                var services = new NameSet(first.Select(target => target.Instance.Name)).Describe("service");
                Warn($"Prometheus scrapes the same address for {first.Count} instances of {services}.");
            }
            else if (CanShareAddress(job) && (declared.Count == 0 || job.Selector.SelectsAll))
            {
                duplicates = FindDuplicates(job, AssumeUndeclared(job, topology));
                if (duplicates.Count > 0)
                    Warn("If a host has several services of this job, Prometheus scrapes the same address for each.");
                else if ((duplicates = FindDuplicates(job, AssumeOnTwoHosts(job, topology))).Count > 0)
                    Warn("If several hosts register the same `meta`, Prometheus probes the same address for each.");
            }

            void Warn(string problem)
            {
                var labels = new NameSet(duplicates.SelectMany(targets => ListDifferentLabels(targets, job)));
                report(
                    job.Span,
                    $"{problem} Sums count each of them, because they differ in {labels.Describe("label")}.",
                    SuggestLabels(job, labels)
                );
            }
        }
    }

    private static bool CanShareAddress(ScrapeJob job) => job.SetsAddress || NomadServices.All(job.Selector.Names);

    /// <summary>The instance's port. Nomad's API has 4646 by default, and only equality matters here.</summary>
    private static int? FindPort(ServiceInstance instance) =>
        instance.Port ?? (NomadServices.Contains(instance.Name) ? 4646 : null);

    /// <summary>The groups of targets that Prometheus would merge without the labels from Consul.</summary>
    private static List<List<ScrapeTarget>> FindDuplicates(ScrapeJob job, IEnumerable<ServiceInstance> instances)
    {
        // Most jobs keep the address. Skip their instances early, because there can be thousands.
        if (!job.SetsAddress)
            instances =
                from instance in instances
                group instance by (instance.Agent.BundlePath, FindPort(instance)) into samePort
                where samePort.Count() > 1
                from instance in samePort
                select instance;
        var relabeler = new Relabeler(job);
        var kept = instances.Where(instance => relabeler.Keeps(instance) is not false);
        var targets = kept.Select((instance, index) => CreateTarget(instance, index, job)).ToList();
        targets.ForEach(relabeler.Relabel);
        return
        [
            .. from target in targets
            group target by Identify(target) into equal
            where equal.Key is not null && ListDifferentLabels([.. equal], job).Any()
            select equal.ToList(),
        ];
    }

    /// <summary>
    /// It only matters which addresses are equal. So a host's name stands for an unknown address, and a unique number
    /// for an unknown port.
    /// </summary>
    private static ScrapeTarget CreateTarget(ServiceInstance instance, int index, ScrapeJob job)
    {
        const string NodeAddress = TargetLabels.Prefix + "address";
        const int AboveAllPorts = 65536;
        var target = new ScrapeTarget(instance, job);
        var host = target[NodeAddress] ??= $"{instance.Agent.Name}.{instance.Agent.Datacenter}";
        target[TargetLabels.Endpoint] ??= Address.WithPort(
            instance.Definition.Text("address") ?? host,
            FindPort(instance) ?? AboveAllPorts + index
        );
        return target;
    }

    /// <summary>The address, and what else the author's rules set. Null if one of the values is unknown.</summary>
    private static string? Identify(ScrapeTarget target)
    {
        var labels = target.WrittenLabels.Where(IsKeptAfterRelabeling).Union([TargetLabels.Endpoint]);
        var values = labels.Select(label => (Label: label, Value: target[label])).ToList();
        return values.Exists(pair => pair.Value is null) ? null : string.Join('\n', values);
    }

    private static bool IsKeptAfterRelabeling(string label) =>
        label is not ['_', '_', ..] or "__metrics_path__" or "__scheme__"
        || label.StartsWith("__param_", StringComparison.Ordinal);

    private static IEnumerable<string> ListDifferentLabels(List<ScrapeTarget> targets, ScrapeJob job)
    {
        var labels = targets.SelectMany(target => TargetLabels.ListCopied(target.Instance, job)).Distinct();
        return labels.Where(label => targets.Select(target => target[label]).OfType<string>().Distinct().Count() > 1);
    }

    /// <summary>Two services on one host, if the job can select services that programs register themselves.</summary>
    private static IEnumerable<ServiceInstance> AssumeUndeclared(ScrapeJob job, Topology topology)
    {
        var catalog = topology.Effects.Catalog;
        if (topology.Agents is not [var agent, ..] || !catalog.MayHaveUndeclaredMatch(agent.Datacenter, job.Selector))
            return [];
        var names = job.Selector.Services.IsEmpty ? ["one", "other"] : job.Selector.Services.Items;
        var definition = MapValue.Derived(("tags", ListValue.From(job.Selector.Tags.Items)));
        return from name in names where !catalog.Declares(name) select new ServiceInstance(name, agent, definition);
    }

    /// <summary>One undeclared service on two hosts, if the job takes its targets only from services' meta.</summary>
    private static IEnumerable<ServiceInstance> AssumeOnTwoHosts(ScrapeJob job, Topology topology)
    {
        var written = job.RelabelRules.Select(rule => rule.Text("target_label")).OfType<string>();
        var read = job.RelabelRules.SelectMany(rule => rule["source_labels"]?.Texts() ?? []).ToList();
        var discovered = read.Except(written.Except([TargetLabels.Endpoint])).ToList();
        if (discovered.Count == 0 || !discovered.TrueForAll(IsMeta))
            return [];
        return from instance in AssumeUndeclared(job, topology).Take(1)
               from agent in topology.Agents.Where(agent => agent.Datacenter == instance.Agent.Datacenter).Take(2)
               select instance with { Agent = agent };

        static bool IsMeta(string label) => label.StartsWith(TargetLabels.ServiceMeta, StringComparison.Ordinal);
    }

    private static string SuggestLabels(ScrapeJob job, NameSet different)
    {
        var remaining = job.ConsulLabels.Items.Intersect(HostLabels).Except(different.Items);
        var meta = new NameSet(job.MetaLabels.Intersect(different.Items));
        return $"Set `consul_labels: [{string.Join(", ", remaining)}]`"
            + (meta.IsEmpty ? "" : $", and remove {meta.Describe("key")} from `meta_labels`")
            + ". Prometheus then merges these targets.";
    }
}
