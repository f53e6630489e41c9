using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class PoolSettingUnsupported() : LintRule(isConfigurable: false, reportsList: true)
{
    private const string AllVote = "`consul-ready` and `consul-retire` require that each server is a voter";

    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
            foreach (var agent in datacenter.Agents.Where(a => a.Pool is not null))
            {
                CheckSettings(agent, agent.Pool!, report);
                CheckStandIns(agent, agent.Pool!, report);
                CheckOtherHosts(agent, datacenter, topology, report);
            }
    }

    private static void CheckSettings(Agent agent, Pool pool, Report report)
    {
        if (!agent.Version.Has(Feature.TransferLeaderCommand))
            report(
                PinnedVersion.SpanOf(agent),
                $"A pool needs Consul {Feature.TransferLeaderCommand.Since} or later.",
                "Upgrade Consul, or list the machines in `hosts`.",
                condition: "version"
            );
        if (agent.NodeName != pool.NodeName)
            Reject(agent.Config["node_name"], "node_name", "each machine picks its name, or has it in `values`");
        if (agent.NodeId is not null)
            Reject(agent.Config["node_id"], "node_id", "each machine needs its own ID");
        if (agent.Gossip.HasKey && !agent.KeepsKeyring)
            Reject(agent.Config["disable_keyring_file"], "disable_keyring_file", "a rotation needs both keys at boot");
        if (agent is { IsServer: true, Acl: { IsOn: true, FirstToken: { } token } })
            Reject(token, "initial_management", "its servers get a management token of their own");
        if (agent.IsServer && Autopilot.ZoneTagOf(agent) is not null)
            Reject(agent.Config.At("autopilot", "redundancy_zone_tag"), "redundancy_zone_tag", AllVote);
        if (agent.IsServer && !Voters.MayVote(agent))
            Reject(agent.Config["read_replica"] ?? agent.Config["non_voting_server"], "read_replica", AllVote);
        if (!agent.IsServer && pool.Source["size"] is { } size)
            Reject(size, "size", "a pool of clients can have any number of machines");
        if (!agent.IsServer && StopBehavior.FindLeaveSignal(agent) is null)
            Reject(agent.Config["skip_leave_on_interrupt"], "skip_leave_on_interrupt", "its clients could never leave");
        if (!agent.IsManaged)
            Reject(agent.Sources.Managed, "managed: false", "ConsulGen writes its files");
        if (agent.Site is { } site)
            Reject(site.Source, "site", "nothing checks on its machines that the site harms no other one");
        if (!agent.Install.Systemd)
            Reject(agent.Install.Source["service_manager"], "service_manager", "its machines boot with systemd");
        if (pool.Source["secrets_command"] is not null && pool.Source["secrets_file"] is { } file)
            Reject(file, "secrets_file", "it also has a `secrets_command`");
        if (pool.FindStandIn(agent.Systemd) is { } directive)
            Reject(directive, "systemd", "systemd reads this directive before a machine has its values");
        if (pool.FindStandIn(agent.Settings.Map("environment")) is { } variable)
            Reject(variable, "environment", "systemd reads this variable before a machine has its values");
        if (pool.FindStandIn(pool.Source.Without("secrets_command")) is { } early)
            Reject(early, "${…}", "a machine reads this setting before it has its values");
        if (agent.DnsForward is { } resolver && DnsService.FromAgent(agent) is { Address: Pool.Address })
            Reject(resolver.Source, "dns_forward", "its DNS doesn't listen on 127.0.0.1");

        void Reject(Value? value, string setting, string reason) =>
            report(
                agent.SpanOf(value),
                $"The pool {pool.Name} can't use `{setting}`, because {reason}.",
                "Remove it.",
                condition: "setting"
            );
    }

    /// <summary>
    /// Reports ACL objects and service names with a stand-in, which is a placeholder for a value that each machine gets
    /// only at boot. Objects that are stored in Consul can't contain such a value.
    /// </summary>
    private static void CheckStandIns(Agent agent, Pool pool, Report report)
    {
        if (!agent.Acl.IsOn)
            return;
        foreach (var app in agent.Apps)
            if (pool.FindStandIn(app.RenderAcl(agent)) is not null || HasStandIns(app.RenderPolicy(agent)))
                report(
                    app.Span,
                    $"The ACL objects of {app.Name} need a value that each machine of {pool.Name} gets only at boot.",
                    app.Settings["url"] is null
                        ? "Give the app's options the same values on all machines."
                        : "Set the app's `url` to an address that doesn't change, such as a load balancer's.",
                    condition: "acl-value"
                );
        foreach (var name in agent.Services.Select(s => s.Definition["name"]).OfType<ScalarValue>())
            // The name is quoted as in an ACL rule, because `HasStandIns` takes the text of rules.
            if (HasStandIns($" \"{name.Text}\" "))
                report(
                    agent.SpanOf(name),
                    $"The token of {pool.Name} can't register a service whose name a machine gets only at boot.",
                    "Use the same name on all machines, and put the value into `tags` or `meta`.",
                    condition: "service-name"
                );

        bool HasStandIns(string rules) => pool.HasStandIns(pool.ApplyToPrefix(rules));
    }

    private static void CheckOtherHosts(Agent agent, Datacenter datacenter, Topology topology, Report report)
    {
        if (agent.IsServer && (datacenter.Servers.Length > 1 || topology.Datacenters.Length > 1))
            report(
                agent.Span,
                $"A pool must have all servers of the inventory, but {agent.Name} in {datacenter.Name} doesn't.",
                "Use an inventory with one datacenter and one pool of servers, or list all servers in `hosts`.",
                condition: "other-servers"
            );
        foreach (var listener in datacenter.LoadBalancers.SelectMany(b => b.Routes).Where(l => l.Role == agent.Role))
            report(
                listener.Span,
                $"A load balancer can't forward to the pool {agent.Name}, because it needs a list of addresses.",
                "Remove this listener, and use a load balancer of your cloud.",
                condition: "load-balancer"
            );
        if (datacenter.External.FirstOrDefault(s => s.Agent.Name == agent.Name) is { } external)
            report(
                agent.Span,
                $"The pool {agent.Name} can't register the external service {external.Service.Id}.",
                "Set `registered_by` to one of the `hosts`.",
                condition: "external-service"
            );
    }
}
