using ConsulGen.Core.Bundles;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Reports, in one warning, all look-ups whose instances are all down during a restart. With Consul 1.22.7, DNS
/// answered NXDOMAIN for 8 seconds.
/// </summary>
internal sealed class OnlyInstanceRestarts : RiskRule
{
    private const int MaxNames = 50;

    public override bool EndsWithDeployment => true;

    public override void Check(TopologyChange change, ImmutableArray<Stage> stages, Report report)
    {
        var restarting = change.Agents.Where(agent => agent is { Restarts: true, New.Pool: null }).ToList();
        if (restarting.Count == 0)
            return;
        var gaps = new Gaps(change, restarting);
        var hidden = LookupSimulator.ListAnswered(change).Where(lookup => gaps.FindHosts(lookup).Count > 0).ToList();
        if (hidden.Count == 0)
            return;

        var lookups = hidden.ConvertAll(lookup => lookup.New);
        var hosts = hidden.SelectMany(gaps.FindHosts).DistinctBy(host => host.BundlePath).ToList();
        var services = lookups.Select(NameService).Distinct().Order(StringComparer.Ordinal).ToList();
        var names = HostNames.Short(services.Select(name => $"`{name.Truncate()}`"), MaxNames);
        var place = PlanText.Describe(hosts, change);
        var cause = hosts.Count > 1 ? $"the agents on {place} restart" : $"the agent on {place} restarts";
        report(
            Severity.Warning,
            hosts[0].Span,
            $"Look-ups of {names} find nothing for some seconds, while {cause}. "
                + (services.Count > 1 ? "Each has its only instance there." : "Its only instance is there.")
                + LookupRisk.DescribeUsers(lookups, services.Count > 1 ? "them" : "it"),
            "Deploy at a time when these users can do without an answer. Or first add another instance.",
            hosts.Select(host => host.Name),
            users: lookups.Select(lookup => lookup.User)
        );
    }

    /// <summary>The service with what selects its instances, such as <c>primary.db</c>.</summary>
    private static string NameService(Lookup lookup)
    {
        var instance = lookup.Answer.Instances[0];
        var name = instance.SidecarFor ?? instance.Name;
        return lookup.Target.Kind == TargetKind.Service ? lookup.Target.FullName : name;
    }

    private sealed class Gaps(TopologyChange change, List<AgentChange> restarting)
    {
        private readonly HashSet<string> _restarting = [.. restarting.Select(agent => agent.Agent.BundlePath)];
        private readonly Dictionary<string, Dictionary<string, int>> _batches = [];
        private readonly Dictionary<(LookupResult, LookupResult), List<Agent>> _found = [];

        /// <summary>The hosts whose restart leaves a look-up without an answer. Empty if it always has one.</summary>
        public List<Agent> FindHosts(LookupChange lookup) =>
            _found.GetOrAdd((lookup.Old!.Answer, lookup.New.Answer), answers => Find(answers.Item1, answers.Item2));

        private List<Agent> Find(LookupResult old, LookupResult next)
        {
            var instances = LookupSimulator.ListInstances(next);
            if (instances is [{ IsElected: true } leader])
            {
                var members = change.New.Effects.Catalog.Find(leader.Agent.Datacenter, leader.Name);
                return [.. members.Select(member => member.Agent).Where(Restarts)];
            }

            // A removed client still answers, because it goes after all restarts.
            var hosts = instances.ConvertAll(instance => instance.Agent);
            var oldHosts = LookupSimulator.ListInstances(old).Select(instance => instance.Agent);
            if (!hosts.TrueForAll(Restarts) || oldHosts.Any(IsRemovedClient))
                return [];
            return hosts.Select(NameBatch).Distinct().Count() == 1 ? hosts : [];
        }

        private bool Restarts(Agent host) => _restarting.Contains(host.BundlePath);

        private bool IsRemovedClient(Agent old) =>
            !old.IsServer
            && change.Pairs.Hosts.FindSuccessor(old) is var successor
            && (successor is null || change.Pairs.Hosts.Find(successor).Relation != Relation.Same);

        /// <summary>Hosts with the same result restart at the same time.</summary>
        private string NameBatch(Agent host)
        {
            if (host.IsServer || !host.IsDeployed)
                return host.BundlePath;
            var datacenter = change.Datacenter(host.Datacenter)!.New!;
            var numbers = _batches.GetOrAdd(datacenter.Name, _ => RestartBatches.Assign(datacenter));
            return $"{host.Datacenter} {numbers[host.Name]}";
        }
    }
}
