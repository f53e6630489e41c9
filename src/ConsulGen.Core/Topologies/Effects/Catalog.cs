using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// The service instances that an inventory declares: those in <c>services</c> with their sidecars, external services,
/// those that apps register, and the servers. Like Consul, it ignores the case of service names. Immutable.
/// </summary>
public sealed class Catalog
{
    /// <summary>The service under which the leader registers all servers.</summary>
    public const string ServerService = "consul";

    private static readonly StringComparer IgnoreCase = StringComparer.OrdinalIgnoreCase;

    private readonly Topology _topology;
    private readonly Dictionary<string, List<ServiceInstance>> _all = new(IgnoreCase);
    private readonly Dictionary<string, ILookup<string, ServiceInstance>> _byName = new(IgnoreCase);
    private readonly Dictionary<string, ILookup<string, ServiceInstance>> _sidecars = new(IgnoreCase);

    /// <summary>The datacenters in which any service can appear.</summary>
    private readonly HashSet<string> _datacentersWithAnyService = new(IgnoreCase);

    internal Catalog(Topology topology)
    {
        _topology = topology;
        foreach (var datacenter in topology.Datacenters)
        {
            _all[datacenter.Name] = [.. ListDefined(datacenter), .. ListRegisteredByApps(datacenter)];
            var instances = _all[datacenter.Name].FindAll(instance => Tenancy.IsDefault(instance.Definition));
            var sidecars = instances.Where(instance => instance.SidecarFor is not null);
            _byName[datacenter.Name] = instances.ToLookup(instance => instance.Name, IgnoreCase);
            _sidecars[datacenter.Name] = sidecars.ToLookup(sidecar => sidecar.SidecarFor!, IgnoreCase);
            if (datacenter.Servers.IsEmpty || datacenter.Agents.Any(CanRunAnyService))
                _datacentersWithAnyService.Add(datacenter.Name);
        }
    }

    /// <summary>The names of the services in all datacenters.</summary>
    public IEnumerable<string> Names => _byName.Values.SelectMany(all => all, (_, service) => service.Key).Distinct();

    /// <summary>The definitions of an agent's services and of its apps' services, with all possible tags.</summary>
    public static IEnumerable<MapValue> ListDefinitions(Agent agent)
    {
        var ofApps = agent.Apps.SelectMany(AppService.FromApp).Select(service => service.DefineForAnyRole());
        return AgentDefinitions.FromAgent(agent).Services.Concat(ofApps);
    }

    /// <summary>Whether Nomad, or the owner of an unmanaged host, can register any service on the agent.</summary>
    public static bool CanRunAnyService(Agent agent) => !agent.IsManaged || agent.RunsJobs;

    /// <summary>All instances of a datacenter, also those in other namespaces and partitions.</summary>
    public IReadOnlyList<ServiceInstance> ListInstances(string datacenter) => _all.GetValueOrDefault(datacenter) ?? [];

    /// <summary>A datacenter's instances by service, without the sidecars and the servers.</summary>
    public IEnumerable<IGrouping<string, ServiceInstance>> ListServices(string datacenter) =>
        _byName.GetValueOrDefault(datacenter)?.Where(s => s.Key != ServerService && s.First().SidecarFor is null) ?? [];

    /// <summary>The instances of a service. Empty for an unknown service or datacenter.</summary>
    public IEnumerable<ServiceInstance> Find(string datacenter, string service) =>
        _byName.GetValueOrDefault(datacenter)?[service] ?? [];

    /// <summary>The sidecars and native instances that take a service's calls (<c>/v1/health/connect</c>).</summary>
    public IEnumerable<ServiceInstance> FindInMesh(string datacenter, string service)
    {
        var sidecars = _sidecars.GetValueOrDefault(datacenter)?[service] ?? [];
        var native = Find(datacenter, service).Where(s => s.Definition.Map("connect").Flag("native") is true);
        return sidecars.Concat(native);
    }

    /// <summary>Whether any datacenter has an instance of the service.</summary>
    public bool Declares(string service) => _byName.Values.Any(services => services.Contains(service));

    /// <summary>
    /// Whether a service can exist in a datacenter where the inventory has no instance of it: because of Nomad, an
    /// unmanaged host, or a token that may register it. An imported cluster can have such tokens too.
    /// </summary>
    /// <param name="service">Null for any service.</param>
    public bool MayHaveUndeclared(string datacenter, string? service)
    {
        if (service is not null && Declares(service))
            return _datacentersWithAnyService.Contains(datacenter);
        return _datacentersWithAnyService.Count > 0
            || _topology.IsImported
            || _topology.Effects.Rights.CanRegister(service);
    }

    /// <summary>
    /// Whether a selector can find an instance that the inventory lacks. An author who selects all services, or a name
    /// that the inventory doesn't declare, expects that programs register their own.
    /// </summary>
    public bool MayHaveUndeclaredMatch(string datacenter, ServiceSelector selector)
    {
        if (selector.Services.IsEmpty)
            return selector.SelectsAll || MayHaveUndeclared(datacenter, service: null);
        return selector.Services.Items.Any(name =>
            !Names.Contains(name, selector.NameComparer) || MayHaveUndeclared(datacenter, name)
        );
    }

    private static IEnumerable<ServiceInstance> ListDefined(Datacenter datacenter)
    {
        foreach (var server in datacenter.Servers)
            yield return new ServiceInstance(ServerService, server, MapValue.Empty) { IsDerived = true };

        var external = datacenter.External.ToLookup(s => s.Agent.Name, s => s.Service.Definition);
        foreach (var defined in AgentDefinitions.FromAgent(datacenter.Agents))
        {
            var agent = defined.Agent;
            // Union avoids duplicates, because the agents of Topology.AsRegistered already have their external
            // services.
            foreach (var service in defined.Services.Union(external[agent.Name]))
            {
                if (service.Text("name") is not { } name)
                    continue;
                var destination = service.Map("proxy").Text("destination_service_name");
                var instance = new ServiceInstance(name, agent, service)
                {
                    SidecarFor = destination,
                    IsExternal = external[agent.Name].Contains(service),
                };
                yield return instance;
                if (service.At("connect", "sidecar_service") is MapValue or ListValue && Tenancy.IsDefault(service))
                    yield return CreateSidecar(instance);
            }
        }
    }

    /// <summary>A sidecar without tags or metadata gets those of its service (agent/sidecar_service.go).</summary>
    private static ServiceInstance CreateSidecar(ServiceInstance service)
    {
        var sidecar = service.Definition.Map("connect").Map("sidecar_service");
        var definition = MapValue.Derived(
            ("id", service.Id + "-sidecar-proxy"),
            ("meta", Inherit("meta")),
            ("tags", Inherit("tags"))
        );
        var name = sidecar.Text("name") ?? service.Name + "-sidecar-proxy";
        return new ServiceInstance(name, service.Agent, definition) { SidecarFor = service.Name, IsDerived = true };

        Value Inherit(string key) =>
            (DefinitionKeys.IsSet(sidecar, key) ? sidecar : service.Definition)[key] ?? MapValue.Empty;
    }

    /// <summary>
    /// Lists the instances that apps register. Any instance can become the leader, so the first one gets the leader's
    /// tags.
    /// </summary>
    private static IEnumerable<ServiceInstance> ListRegisteredByApps(Datacenter datacenter)
    {
        var servicesWithLeader = new HashSet<string>();
        foreach (var agent in datacenter.Agents)
            foreach (var app in agent.Apps)
                foreach (var service in AppService.FromApp(app))
                {
                    var isLeader = servicesWithLeader.Add(service.Name);
                    yield return new ServiceInstance(service.Name, agent, service.Define(isLeader))
                    {
                        App = app,
                        IsElected = isLeader && service.ElectsLeader,
                    };
                    // A pool stands for several machines, so it has followers too.
                    if (isLeader && agent.Pool is not null && service.ElectsLeader)
                        yield return new(service.Name, agent, service.Define(isLeader: false)) { App = app };
                }
    }
}
