using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// The order in which the deployment applies a change, as in the engine's list of phases. Each change of a server runs
/// on a <see cref="RaftCluster"/>. Pools and unmanaged hosts count for the quorum, but are in no stage.
/// </summary>
internal sealed class Schedule(TopologyChange change, ClusterObjects objects)
{
    private static readonly (HostUpdate Update, StageAction Action)[] InPlace =
    [
        (HostUpdate.Files, StageAction.UpdateFiles),
        (HostUpdate.Reload, StageAction.Reload),
    ];

    private readonly List<Stage> _stages = [];

    public static ImmutableArray<Stage> Create(TopologyChange change, ClusterObjects objects) =>
        new Schedule(change, objects).Create();

    private ImmutableArray<Stage> Create()
    {
        var kept = PrimaryDatacenter.First(change.New).Select(d => change.Datacenter(d.Name)!).ToList();
        var writesAcl = ClusterObjects.AclTypes.Any(objects.Writes);
        var hasAclApi = !change.Old.RequiredSecrets.Acl.IsEmpty;
        var opensFirewalls = OpensFirewalls();
        AddIf(opensFirewalls, StageAction.OpenFirewalls);
        AddIf(change.Agents.Any(change.RotatesGossipKey), StageAction.RotateGossipKey);
        AddIf(writesAcl && hasAclApi, StageAction.WriteAcl);
        AddIf(kept.Exists(d => d.IsLive && d.Agents.Any(NeedsSnapshot)), StageAction.Snapshot);
        foreach (var datacenter in kept)
        {
            if (datacenter.IsLive)
                ChangeServers(datacenter);
            else
                Add(StageAction.Bootstrap, datacenter.AddedServers);
            AddIf(writesAcl && !hasAclApi && datacenter == kept[0], StageAction.WriteAcl);
            if (!HadTokens(datacenter))
                foreach (var server in datacenter.New!.Servers.Where(RestartsForProxies))
                    Add(new Stage(StageAction.Restart, [server]));
            ChangeInBatches([.. ListAgents(datacenter, primaryGateways: true)]);
        }

        // The servers of a promoted datacenter must forget the token that has closed its ACL bootstrap.
        foreach (var datacenter in kept.Where(d => d.KeptServers.Any(IsPromotedWithAcls)))
        {
            _stages.Add(new Stage(StageAction.Snapshot, []));
            foreach (var server in datacenter.KeptServers)
                Add(new Stage(StageAction.Restart, [server.Agent]));
        }

        AddIf(objects.Writes(ClusterObjects.Entry), StageAction.WriteEntries);
        AddIf(objects.Writes(ClusterObjects.Key) || objects.Writes(ClusterObjects.Query), StageAction.WriteKeys);
        ChangeInBatches([.. kept.SelectMany(d => ListAgents(d, primaryGateways: false))]);
        foreach (var (update, action) in InPlace)
            AddBalancers(action, update);
        AddBalancers(StageAction.Restart, HostUpdate.Restart);
        AddBalancers(StageAction.Replace, HostUpdate.Replace);
        AddBalancers(StageAction.Add, HostUpdate.Add);
        AddIf(objects.Writes(ClusterObjects.ExternalService), StageAction.RegisterServices);
        AddIf(objects.Writes(ClusterObjects.Peer), StageAction.EstablishPeerings);

        var removed = change.Agents.Where(a => a.New is null && !change.IsAbandoned(a.Agent.Datacenter)).ToList();
        Add(StageAction.Remove, removed.Where(a => !a.Agent.IsServer));
        AddBalancers(StageAction.Remove, HostUpdate.Remove);
        Add(
            StageAction.Remove,
            removed.Where(a => a.Agent.IsServer && change.Datacenter(a.Agent.Datacenter)?.New is null)
        );
        AddIf(objects.Changes.Any(o => o.New is null), StageAction.Prune);
        if (!opensFirewalls)
        {
            var hosts = change.Hosts.Where(h => IsFirewallOnly(h.Keys)).Select(h => h.Host);
            Add(new Stage(StageAction.UpdateFirewalls, [.. hosts]));
        }

        return [.. _stages];
    }

    private static IEnumerable<AgentChange> ListAgents(DatacenterChange datacenter, bool primaryGateways) =>
        from agent in datacenter.Agents
        where agent.New?.Datacenter == datacenter.Name
        where MeshGateways.IsPrimaryGateway(agent.Agent, datacenter.New!) == primaryGateways
        select agent;

    /// <summary>A reload can't cost the quorum, so servers reload together with the clients.</summary>
    private void ChangeInBatches(List<AgentChange> agents)
    {
        foreach (var (update, action) in InPlace)
            Add(action, agents.Where(a => a.Update == update && !IsFirewallOnly(a.Keys)));
        ChangeClients(agents.Where(a => !a.Agent.IsServer));
    }

    private bool OpensFirewalls() =>
        change.Hosts.Any(h => h.Update is HostUpdate.Add or HostUpdate.Replace)
        && change.Hosts.Any(h => h.Keys.Any(ChangesRules));

    private static bool IsFirewallOnly(ImmutableArray<KeyChange> keys) => keys is [var key] && ChangesRules(key);

    /// <summary>Whether the host keeps its kind of firewall, but gets other rules.</summary>
    private static bool ChangesRules(KeyChange key) =>
        key.Path == "firewall" && ValueComparison.AreEqual(key.Old, key.New);

    private static bool NeedsSnapshot(AgentChange agent) =>
        agent is { Update: >= HostUpdate.Restart, Agent.IsDeployed: true }
        && (agent.Old is { IsServer: true } || agent.New is { IsServer: true });

    private static bool IsPromotedWithAcls(AgentChange server) =>
        server is { Old.Acl.IsInPrimary: false, New.Acl: { IsInPrimary: true, IsOn: true } };

    private static bool HadTokens(DatacenterChange datacenter) =>
        datacenter.IsLive && datacenter.Old!.Servers.Any(server => server.Acl.IsOn);

    /// <summary>
    /// Whether the engine restarts the server after a start without tokens. Until then, an API gateway on it would get
    /// no configuration (run with 1.21.4 and 1.22.7).
    /// </summary>
    private bool RestartsForProxies(Agent server) =>
        !change.New.Deploy.HasExternalHosts
        && change.New.RequiredSecrets.TakesManagementToken(server)
        && server.Apps.Any(app => app.Preset == AppPreset.Envoy);

    private void ChangeServers(DatacenterChange datacenter)
    {
        var old = datacenter.Old!.Servers;
        var zoneTag = old.Select(Autopilot.ZoneTagOf).FirstOrDefault(t => t is not null);
        // An old and a new server can have the same name.
        var cluster = RaftCluster.WithVoters(old, s => "old " + s.Name);
        var kept = datacenter.KeptServers.ToLookup(a => a.Update);
        foreach (var server in datacenter.AddedServers)
            Run(server.Old is null ? StageAction.Add : StageAction.Replace, server.Agent, cluster);
        foreach (var server in kept[HostUpdate.Restart])
            Run(StageAction.Restart, server.Agent, cluster.Stop("old " + server.Old!.Name));
        foreach (var server in kept[HostUpdate.Replace])
            Run(StageAction.Replace, server.Agent, cluster.Leave("old " + server.Old!.Name));
        var joined = datacenter.AddedServers.Concat(kept[HostUpdate.Replace]).Select(server => server.Agent);
        if (HadTokens(datacenter))
            foreach (var server in joined.Where(RestartsForProxies))
                Run(StageAction.Restart, server, cluster.Stop("new " + server.Name));
        foreach (var server in datacenter.RemovedServers)
            Run(StageAction.Remove, server.Old!, cluster.Leave("old " + server.Old!.Name));

        // `without` is the cluster while the server is away, which is the worst moment of a step.
        void Run(StageAction action, Agent server, RaftCluster without)
        {
            var stopsWrites = cluster.HasQuorum && !without.HasQuorum;
            if (action != StageAction.Restart)
                cluster = action == StageAction.Remove ? without : Join(without, server);
            var voters = action == StageAction.Restart ? (int?)null : cluster.Voters;
            Add(new Stage(action, [server]) { Voters = voters, StopsWrites = stopsWrites });
        }

        RaftCluster Join(RaftCluster others, Agent server)
        {
            var id = "new " + server.Name;
            var zone = server.Version.IsEnterprise ? Autopilot.ZoneOf(server, zoneTag) : null;
            return Voters.MayVote(server) ? others.Join(id, zone).Promote(id) : others.Join(id);
        }
    }

    private void ChangeClients(IEnumerable<AgentChange> changes)
    {
        // A server that becomes a client has already left with the removed servers, so it is only added here.
        var clients = changes.ToLookup(a =>
            a is { Update: HostUpdate.Replace, Old.IsServer: true } ? HostUpdate.Add : a.Update
        );
        // New hosts come first, so that they can answer meanwhile. But some need what a replaced agent still has.
        var taken = clients[HostUpdate.Replace].SelectMany(client => ListClaims(client.Old!)).ToHashSet();
        var waits = clients[HostUpdate.Add].ToLookup(client => taken.Overlaps(ListClaims(client.Agent)));
        Add(StageAction.Add, waits[false]);
        Add(StageAction.Replace, clients[HostUpdate.Replace]);
        Add(StageAction.Add, waits[true]);
        var deployed = clients[HostUpdate.Restart].Select(a => a.Agent).Where(agent => agent.IsDeployed);
        foreach (var restarting in deployed.GroupBy(agent => agent.Datacenter))
        {
            var numbers = RestartBatches.Assign(change.Datacenter(restarting.Key)!.New!);
            var batches = restarting.GroupBy(client => numbers[client.Name]).OrderBy(batch => batch.Key).ToList();
            Add(new Stage(StageAction.Restart, [.. batches.SelectMany(b => b)]) { Batches = batches.Count });
        }
    }

    private static string[] ListClaims(Agent agent) =>
        [$"{agent.Datacenter} address {agent.Address}", $"{agent.Datacenter} node {agent.NodeName}"];

    private void AddBalancers(StageAction action, HostUpdate update)
    {
        foreach (var balancer in change.LoadBalancers.Where(b => b.Update == update))
            if (!IsFirewallOnly(balancer.Keys) && !change.IsAbandoned(balancer.Balancer.Datacenter))
                Add(new Stage(action, [balancer.Balancer]));
    }

    private void AddIf(bool isNeeded, StageAction action)
    {
        if (isNeeded)
            _stages.Add(new Stage(action, []));
    }

    private void Add(StageAction action, IEnumerable<AgentChange> agents) =>
        Add(new Stage(action, [.. agents.Select(a => a.Agent)]));

    /// <summary>Hosts that follow each other with the same role and action share a stage.</summary>
    private void Add(Stage stage)
    {
        stage = stage with { Hosts = stage.Hosts.RemoveAll(h => !h.IsDeployed) };
        if (stage.Hosts.IsEmpty)
            return;
        if (_stages.Count == 0 || !Continues(stage, _stages[^1]))
        {
            _stages.Add(stage);
            return;
        }

        var last = _stages[^1];
        _stages[^1] = stage with
        {
            Hosts = [.. last.Hosts, .. stage.Hosts],
            Batches = last.Batches + stage.Batches,
            StopsWrites = last.StopsWrites || stage.StopsWrites,
        };
    }

    private static bool Continues(Stage stage, Stage previous)
    {
        if (previous.Hosts.IsEmpty || previous.Action != stage.Action)
            return false;
        var host = stage.Hosts[0];
        var previousHost = previous.Hosts[0];
        if (HostChange.RoleOf(host) != HostChange.RoleOf(previousHost))
            return false;
        // A number of voters belongs to one datacenter.
        return stage.Voters is null || host.Datacenter == previousHost.Datacenter;
    }
}
