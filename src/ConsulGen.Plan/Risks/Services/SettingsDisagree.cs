using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Finds a name, a port or an address that two places must share, if a change leaves only one of them with it. It lists
/// the disagreements of both inventories, and reports the new ones.
/// </summary>
internal sealed partial class SettingsDisagree : RiskRule
{
    private const string Help = "Change both places together.";

    public override bool InterruptsServices => true;

    public override void Check(TopologyChange change, Report report)
    {
        var newOfTopology = ForStateOfApps(change.New)
            .ExceptBy(ForStateOfApps(change.Old).Select(old => old.Disagreement), next => next.Disagreement);
        IEnumerable<Occurrence> all =
        [
            .. change.Differences.SelectMany(ListAdded),
            .. newOfTopology,
            .. ForSessions(change),
            .. ForKeys(change),
        ];
        foreach (var occurrences in all.GroupBy(occurrence => occurrence.Disagreement))
        {
            var (user, text) = occurrences.Key;
            var hosts = occurrences.Select(occurrence => occurrence.Host ?? change.Datacenters[0].Name);
            var message = $"{user.ToString().Capitalize()} {text}.";
            report(Severity.Warning, occurrences.First().Span, message, Help, hosts, users: [user]);
        }
    }

    /// <summary>The disagreements that the owner of a changed value has only after the change.</summary>
    private static IEnumerable<Occurrence> ListAdded(Difference difference)
    {
        if (difference.NewOwner is null)
            return [];
        var before = List(difference, difference.OldOwner ?? MapValue.Empty, difference.OldHost);
        var after = List(difference, difference.NewOwner, difference.NewHost);
        return after.Except(before).Select(added => new Occurrence(added, difference.Span, difference.Host?.Name));
    }

    private static IEnumerable<Disagreement> List(Difference difference, MapValue owner, Host? host) =>
        difference.KeyPath.Names switch
        {
            // Any service of the host can name the old ID.
            ["services", "id"] when host is Agent agent =>
                agent.AllServices.SelectMany(service => ListForService(service.Definition, agent)),
            ["services", ..] => ListForService(owner, host as Agent),
            ["acl", "auth_methods", ..] => ForAuthMethod(owner)
                .Select(text => new Disagreement(new(UserKind.AuthMethod, difference.ObjectName), text)),
            _ => [],
        };

    /// <summary>The rules for sessions name nodes, so they must follow the hosts' names.</summary>
    private static IEnumerable<Occurrence> ForSessions(TopologyChange change)
    {
        const string Text = "may create sessions, but not on each of its own hosts";
        foreach (var (old, next, _) in change.Pairs.Holders)
            if (next is not null && LacksOwnSessions(next) && !LacksOwnSessions(old))
                yield return new Occurrence(new Disagreement(next.User, Text), next.Span);
    }

    private static bool LacksOwnSessions(TokenHolder? holder)
    {
        if (holder is not { Agent.Pool: null, HasUnknownRights: false })
            return false;
        var rights = holder.Rights;
        var createsSessions = rights.Resources.Any(r => r.Kind == "session" && rights.FindRule(r) == Access.Write);
        return createsSessions && rights.GetAccess(new AclResource("session", holder.Agent.NodeName)) < Access.Write;
    }

    private static IEnumerable<Occurrence> ForStateOfApps(Topology topology)
    {
        if (topology.KvPairs.IsEmpty)
            yield break;
        foreach (var agent in topology.Agents)
            foreach (var app in agent.Apps)
            {
                if (app.FindStatePrefix(agent) is not { Length: > 0 } prefix)
                    continue;
                var localKeys = topology.KvPairs.Where(pair => pair.Datacenter == agent.Datacenter);
                foreach (var pair in localKeys.Where(pair => pair.Key.StartsWith(prefix, StringComparison.Ordinal)))
                {
                    var text = $"keeps its own data in the key `{pair.Key.Truncate()}`, which the inventory now writes";
                    yield return new Occurrence(new Disagreement(new(UserKind.App, app.Name), text), pair.Span);
                }
            }
    }

    private static IEnumerable<Disagreement> ListForService(MapValue service, Agent? agent) =>
        ForService(service, agent).Select(text => new Disagreement(new(UserKind.Service, $"{service["name"]}"), text));

    private static IEnumerable<string> ForService(MapValue service, Agent? agent)
    {
        var port = service.Number("port");
        var proxy = service.Map("connect").Map("sidecar_service").Map("proxy");
        if (proxy.Number("local_service_port") is { } local && port is not null && local != port)
            yield return $"has the port {port}, but its sidecar sends calls to port {local}";

        foreach (var tag in service["tags"]?.Texts() ?? [])
            if (TraefikPort().Match(tag) is { Success: true, Value: var routed } && port > 0 && routed != $"{port}")
                yield return $"has the port {port}, but its tag sends Traefik to port {routed}";

        // The remaining checks need all service IDs of the host, which are unknown if an app can register more.
        if (agent is null || Catalog.CanRunAnyService(agent) || !agent.Apps.All(app => app.Preset == AppPreset.Envoy))
            yield break;
        var ids = agent.AllServices.SelectMany(other => new[] { other.Id, other.Id + "-sidecar-proxy" });
        if (DefinitionKeys.SidecarOf(service)?.Proxy.Text("destination_service_id") is { } id && !ids.Contains(id))
            yield return $"has a proxy for the ID `{id.Truncate()}`, but its host has no such service";
        foreach (var check in AgentDefinitions.ChecksOf(service).Where(check => check["alias_node"] is null))
            if (check.Text("alias_service") is { } alias && !ids.Contains(alias))
                yield return $"has a check that follows `{alias.Truncate()}`, but its host has no such service";
    }

    /// <summary>A rule sees only mapped claims (Consul's documentation "JSON Web Token auth method").</summary>
    private static IEnumerable<string> ForAuthMethod(MapValue method)
    {
        var config = method.Map("config");
        var mapped = config.Map("ClaimMappings").Entries.Select(claim => $"value.{claim.Value}")
            .Concat(config.Map("ListClaimMappings").Entries.Select(claim => $"list.{claim.Value}"));
        return from rule in method.Map("binding_rules").Entries.Select(entry => entry.Value).OfType<MapValue>()
               from claim in Claim().Matches($"{rule["selector"]} {rule["bind_name"]}").Select(match => match.Value)
               where !mapped.Contains(claim)
               select $"needs `{claim.Truncate()}` for a binding rule, but no claim is mapped to it";
    }

    /// <summary>Finds keys whose values name an address that its host or service has left.</summary>
    private static IEnumerable<Occurrence> ForKeys(TopologyChange change)
    {
        var vacated = ListVacatedAddresses(change).ToLookup(former => former.Address);
        if (vacated.Count == 0)
            yield break;
        foreach (var (old, key, _) in change.Pairs.Keys)
        {
            if (key is null || key.IsCreatedOnce)
                continue;
            foreach (Match match in AddressAndPort().Matches(key.Value))
            {
                var address = match.Groups["address"].Value;
                if (vacated[address].FirstOrDefault(v => v.AnswersOn(match.Groups["port"].Value)) is not { } former)
                    continue;
                // A key that gets an address in the same change means its new owner, if there is one.
                var hadAddress = old?.Value.Contains(address, StringComparison.Ordinal) is true;
                if (!hadAddress && change.New.Hosts.Any(host => host.Address == address))
                    continue;
                var text = $"names {address}, which {former.Owner} no longer has";
                yield return new Occurrence(new Disagreement(new(UserKind.Key, key.Key), text), key.Span);
            }
        }
    }

    /// <summary>The addresses that a host or a service leaves, also if another host gets them.</summary>
    private static IEnumerable<VacatedAddress> ListVacatedAddresses(TopologyChange change)
    {
        var addresses = change.New.Hosts.Select(host => host.Address).ToHashSet();
        foreach (var host in change.Old.Hosts)
        {
            var moves = change.Pairs.Hosts.FindSuccessor(host) is { } next && next.Address != host.Address;
            if (moves || !addresses.Contains(host.Address))
                yield return new VacatedAddress(host.Address, Port: null, host.Name);
        }

        foreach (var pair in change.Pairs.Instances)
            if (pair.IsSuccession && GetAddress(pair.Old) != GetAddress(pair.New))
                yield return new VacatedAddress(GetAddress(pair.Old), pair.Old.Port, $"`{pair.Old.Name.Truncate()}`");

        static string GetAddress(ServiceInstance instance) =>
            instance.Definition.Text("address") ?? instance.Agent.Address;
    }

    [GeneratedRegex(@"(?<=^traefik\..*\.loadbalancer\.server\.port=)[0-9]{1,5}$", RegexOptions.RightToLeft)]
    private static partial Regex TraefikPort();

    [GeneratedRegex(@"(?<![\w""./@-])(value|list)\.\w+")]
    private static partial Regex Claim();

    [GeneratedRegex("(?<address>[0-9.]+)(:(?<port>[0-9]+))?")]
    private static partial Regex AddressAndPort();

    /// <param name="Port">Null for all ports.</param>
    private sealed record VacatedAddress(string Address, int? Port, string Owner)
    {
        public bool AnswersOn(string port) => port == "" || Port is null || port == $"{Port}";
    }

    /// <param name="Text">Continues a sentence that starts with the user.</param>
    private sealed record Disagreement(ConsulUser User, string Text);

    /// <param name="Host">Null if the disagreement belongs to no host.</param>
    private sealed record Occurrence(Disagreement Disagreement, SourceSpan Span, string? Host = null);
}
