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
        var added =
            from difference in change.Differences
            where difference.NewOwner is not null
            let earlier = List(difference, difference.OldOwner ?? MapValue.Empty, difference.OldHost)
            from disagreement in List(difference, difference.NewOwner!, difference.NewHost).Except(earlier)
            select (Disagreement: disagreement, difference.Span, Host: difference.Host?.Name);
        var everywhere = List(change.New)
            .ExceptBy(List(change.Old).Select(old => old.Disagreement), next => next.Disagreement)
            .Concat(ForSessions(change))
            .Concat(ForKeys(change))
            .Select(one => (one.Disagreement, one.Span, Host: (string?)null));
        foreach (var same in added.Concat(everywhere).GroupBy(one => one.Disagreement))
        {
            var (user, text) = same.Key;
            var hosts = same.Select(one => one.Host ?? change.Datacenters[0].Name);
            var message = $"{user.ToString().Capitalize()} {text}.";
            report(Severity.Warning, same.First().Span, message, Help, hosts, users: [user]);
        }
    }

    private static IEnumerable<Disagreement> List(Difference difference, MapValue owner, Host? host) =>
        difference.Key.Split('.') switch
        {
            // Any service of the host can name the old ID.
            ["services", "id"] when host is Agent agent =>
                agent.AllServices.SelectMany(service => ListForService(service.Definition, agent)),
            ["services", ..] => ListForService(owner, host as Agent),
            ["acl", "auth_methods", ..] => ForAuthMethod(owner)
                .Select(text => new Disagreement(new(UserKind.AuthMethod, difference.ObjectName), text)),
            _ => [],
        };

    private static IEnumerable<(Disagreement Disagreement, SourceSpan Span)> List(Topology topology) =>
        [.. ForScrapeJobs(topology), .. ForStateOfApps(topology)];

    /// <summary>The rules for sessions name nodes, so they must follow the hosts' names.</summary>
    private static IEnumerable<(Disagreement Disagreement, SourceSpan Span)> ForSessions(TopologyChange change) =>
        from pair in change.Pairs.Holders
        where LacksOwnSessions(pair.New) && !LacksOwnSessions(pair.Old)
        let holder = pair.New!
        select (new Disagreement(holder.User, "may create sessions, but not on each of its own hosts"), holder.Span);

    private static bool LacksOwnSessions(TokenHolder? holder) =>
        holder is { Agent.Pool: null, HasUnknownRights: false, Rights: var rights }
        && rights.Resources.Any(resource => resource.Kind == "session" && rights.FindRule(resource) == Access.Write)
        && rights.GetAccess(new AclResource("session", holder.Agent.NodeName)) < Access.Write;

    private static IEnumerable<(Disagreement Disagreement, SourceSpan Span)> ForStateOfApps(Topology topology) =>
        from agent in topology.KvPairs.IsEmpty ? [] : topology.Agents
        from app in agent.Apps
        let prefix = app.FindStatePrefix(agent)
        where !string.IsNullOrEmpty(prefix)
        from pair in topology.KvPairs
        where pair.Datacenter == agent.Datacenter && pair.Key.StartsWith(prefix, StringComparison.Ordinal)
        let text = $"keeps its own data in the key `{pair.Key.Truncate()}`, which the inventory now writes"
        select (new Disagreement(new(UserKind.App, app.Name), text), pair.Span);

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

        if (agent is null || Catalog.CanRunAnyService(agent) || !agent.Apps.All(app => app.Preset == AppPreset.Envoy))
            yield break;
        var ids = agent.AllServices.SelectMany(one => new[] { one.Id, one.Id + "-sidecar-proxy" });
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

    /// <summary>It understands only steps that name services without any pattern.</summary>
    private static IEnumerable<(Disagreement Disagreement, SourceSpan Span)> ForScrapeJobs(Topology topology)
    {
        var jobs = topology.Effects.Lookups.Where(lookup => lookup.Kind == LookupKind.ScrapeJob);
        foreach (var job in jobs.GroupBy(lookup => lookup.User))
        {
            var services = job.SelectMany(lookup => lookup.Answer.Instances, (_, instance) => instance.Name);
            var steps = topology.Monitoring?.Source.At("jobs", job.Key.Name, "relabel_configs");
            foreach (var step in steps.ListItems<MapValue>())
                if (services.Any() && services.Distinct().All(service => Drops(step, service)))
                    yield return (new(job.Key, "has a relabeling step that drops all its services"), step.Span);
        }

        static bool Drops(MapValue step, string service)
        {
            if (step["source_labels"]?.Texts().ToList() is not ["__meta_consul_service"])
                return false;
            if (step.Text("regex") is not { } names || !PlainNames().IsMatch(names))
                return false;
            return step.Text("action") == (names.Split('|').Contains(service) ? "drop" : "keep");
        }
    }

    private static IEnumerable<(Disagreement Disagreement, SourceSpan Span)> ForKeys(TopologyChange change)
    {
        var vacated = ListVacatedAddresses(change).ToLookup(one => one.Address);
        return from pair in vacated.Count == 0 ? [] : change.Pairs.Keys
               where pair.New is { IsCreatedOnce: false }
               from match in AddressAndPort().Matches(pair.New!.Value)
               let address = match.Groups["address"].Value
               from former in vacated[address].Where(one => one.AnswersOn(match.Groups["port"].Value)).Take(1)
               where pair.Old?.Value.Contains(address, StringComparison.Ordinal) is true || !IsInUse(address)
               let text = $"names {address}, which {former.Owner} no longer has"
               select (new Disagreement(new(UserKind.Key, pair.New!.Key), text), pair.New!.Span);

        // A key that gets an address in the same change means its new owner, if there is one.
        bool IsInUse(string address) => change.New.Hosts.Any(host => host.Address == address);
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

        static string GetAddress(ServiceInstance one) => one.Definition.Text("address") ?? one.Agent.Address;
    }

    [GeneratedRegex(@"(?<=^traefik\..*\.loadbalancer\.server\.port=)[0-9]{1,5}$", RegexOptions.RightToLeft)]
    private static partial Regex TraefikPort();

    [GeneratedRegex(@"(?<![\w""./@-])(value|list)\.\w+")]
    private static partial Regex Claim();

    [GeneratedRegex(@"^[\w|-]+$")]
    private static partial Regex PlainNames();

    [GeneratedRegex("(?<address>[0-9.]+)(:(?<port>[0-9]+))?")]
    private static partial Regex AddressAndPort();

    /// <param name="Port">Null for all ports.</param>
    private sealed record VacatedAddress(string Address, int? Port, string Owner)
    {
        public bool AnswersOn(string port) => port == "" || Port is null || port == $"{Port}";
    }

    /// <param name="Text">Continues a sentence that starts with the user.</param>
    private sealed record Disagreement(ConsulUser User, string Text);
}
