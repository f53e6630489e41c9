using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Reports apps that are removed from hosts. It skips apps that register a service, because the rules service-removed
/// and service-capacity-lost report those.
/// </summary>
internal sealed class AppRemoved : RiskRule
{
    /// <summary>With fewer members, a cluster of Vault, Nomad or Patroni may not survive the next failure.</summary>
    private const int MinMembers = 3;

    public override bool InterruptsServices => true;

    public override ImmutableArray<string> JudgedKeys => ["apps"];

    public override bool Judges(Difference difference, TopologyChange change)
    {
        if (difference.Key != "apps")
            return false;
        if (difference.Old is null)
            return true;
        var agent = (Agent)difference.OldHost!;
        var app = agent.Apps.First(candidate => $"apps.{candidate.Name}" == difference.Name);
        if (!app.Preset.HasState)
            return !app.Preset.RunsJobs;
        var datacenter = change.Datacenter(agent.Datacenter)!;
        var members = CountMembers(datacenter.New);
        return members == 0 || members >= Math.Min(MinMembers, CountMembers(datacenter.Old));

        int CountMembers(Datacenter? place) =>
            (place?.Agents ?? []).SelectMany(host => host.Apps).Count(other => other.Groups.SequenceEqual(app.Groups));
    }

    public override void Check(TopologyChange change, Report report)
    {
        foreach (var datacenter in change.Datacenters.Where(d => d is { Old: not null, New: not null }))
        {
            var services = change.OldOf(datacenter.Name).Effects.Catalog.ListServices(datacenter.Name);
            var registering = services.SelectMany(instances => instances).Select(i => i.App?.Name).ToHashSet();
            var apps = change.Pairs.Apps.Where(pair => pair.Old?.Agent.Datacenter == datacenter.Name);
            foreach (var pairs in apps.GroupBy(pair => pair.Old!.App.Name).Where(app => !registering.Contains(app.Key)))
            {
                var before = pairs.Count(pair => pair.Relation != Relation.Addition);
                var remaining = pairs.Select(pair => pair.New?.Agent).OfType<Agent>().ToList();
                var removed = pairs.Where(pair => pair.New is null).Select(pair => pair.Old!.Agent).ToList();
                var gone = removed.ConvertAll(agent => agent.Name);
                var losesMost = 2 * remaining.Count < before && remaining.TrueForAll(agent => agent.Pool is null);
                // On a host that stays, the program can still be running.
                var mayStillRun = removed.Exists(agent => change.Pairs.Hosts.FindSuccessor(agent) is not null);
                var app = pairs.First().Old!.App;
                if (!(losesMost || mayStillRun) || IsRetired(app, change))
                    continue;
                var user = new ConsulUser(UserKind.App, app.Name);
                report(
                    Severity.Warning,
                    app.Span,
                    $"{user.ToString().Capitalize()} loses its access to Consul on {HostNames.Short(gone)} "
                        + $"({before} -> {Quantity.Format(remaining.Count, "host")} in {datacenter.Name}).",
                    "Check that the application no longer needs to run there, and stop it first.",
                    gone,
                    users: [user],
                    datacenter: datacenter.Name
                );
            }
        }
    }

    /// <summary>Whether the change also removes a policy of the app. That shows that the removal is intended.</summary>
    private static bool IsRetired(App app, TopologyChange change)
    {
        var names = app.Grant.Policies.Select(policy => policy.Text);
        var remaining = change.New.AclDefinitions.Policies;
        return change
            .Old.AclDefinitions.Policies.Where(policy => names.Contains(policy.Name))
            .Any(policy => !remaining.Any(other => other.Name == policy.Name || other.Rules == policy.Rules));
    }
}
