using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

/// <summary>
/// Follows requests for a service through its router, splitters and resolvers, and finds mistakes that Consul rejects.
/// The source is agent/consul/discoverychain/compile.go. Tested with 1.6.5, 1.8.4, 1.10.11, 1.18.2 and 1.21.
/// </summary>
internal sealed class DiscoveryChain
{
    /// <summary>The search ends after this number of services. Real chains have a few.</summary>
    private const int MaxServices = 100;

    private readonly EntrySet _entries;
    private readonly string _service;
    private readonly HashSet<(string Service, string Subset)> _resolved = [];
    /// <summary>The services whose splitters lead to the current one. Meeting one of them again shows a loop.</summary>
    private readonly HashSet<string> _splittersOnPath = [];
    /// <summary>The service from which <see cref="Protocol"/> was taken.</summary>
    private string? _firstService;
    private bool _needsHttp;

    private DiscoveryChain(EntrySet entries, string service)
    {
        _entries = entries;
        _service = service;
    }

    /// <summary>The protocol of all services in the chain; null if it is unknown.</summary>
    public string? Protocol { get; private set; }

    /// <summary>Why Consul rejects it, as a part of a sentence; null if it is valid.</summary>
    public string? Problem { get; private set; }

    public string Help { get; private set; } = "";

    public static DiscoveryChain Resolve(EntrySet entries, string service)
    {
        var chain = new DiscoveryChain(entries, service);
        chain.Route();
        if (chain._needsHttp && chain.Protocol is { } protocol && !IsHttp(protocol))
            chain.Refuse(
                $"the service {service.Truncate()} uses the protocol {protocol.Truncate()}. "
                    + $"Routers and splitters need http, http2 or grpc",
                entries.ProtocolHelp(service, "http")
            );
        return chain;
    }

    public static bool IsHttp(string protocol) => protocol is "http" or "http2" or "grpc";

    private void Route()
    {
        if (_entries.Find("service-router", _service) is { } router)
        {
            _needsHttp = true;
            CheckProtocol(_service);
            foreach (var route in router.Items("routes"))
            {
                var destination = route.In("destination");
                if (EntrySet.IsElsewhere(destination))
                    continue;
                var to = destination.Text("service") is { Length: > 0 } named ? named : _service;
                if (destination.Text("service_subset") is { Length: > 0 } subset)
                    Resolve(to, subset, isFailover: false);
                else
                    SplitOrResolve(to);
            }
        }

        SplitOrResolve(_service);
    }

    private void SplitOrResolve(string service)
    {
        if (_entries.Find("service-splitter", service) is not { } splitter)
        {
            Resolve(service, "", isFailover: false);
            return;
        }

        _needsHttp = true;
        if (_splittersOnPath.Count > MaxServices)
            return;
        if (!_splittersOnPath.Add(service))
        {
            Refuse($"the splits of {service.Truncate()} form a loop", "Change one of the splits.");
            return;
        }

        foreach (var split in splitter.Items("splits"))
        {
            if (EntrySet.IsElsewhere(split))
                continue;
            var to = split.Text("service") is { Length: > 0 } named ? named : service;
            if (to != service && split.Text("service_subset").Length == 0)
                SplitOrResolve(to);
            else
                Resolve(to, split.Text("service_subset"), isFailover: false);
        }

        _splittersOnPath.Remove(service);
    }

    private void Resolve(string service, string subset, bool isFailover)
    {
        var passed = new HashSet<(string, string)>();
        while (_resolved.Count <= MaxServices && !_resolved.Contains((service, subset)))
        {
            CheckProtocol(service);
            if (!passed.Add((service, subset)))
            {
                Refuse($"the redirects of {service.Truncate()} form a loop", "Change one of the redirects.");
                return;
            }

            var resolver = _entries.Find("service-resolver", service) ?? new EntryFields(MapValue.Empty);
            if (EntrySet.IsElsewhere(resolver.In("redirect")))
                return;
            var to = Redirected(resolver.In("redirect"), service, subset);
            var staysWithoutSubset = to == (service, subset) && subset.Length == 0;
            if (staysWithoutSubset)
                to = (service, resolver.Text("default_subset"));
            if (to != (service, subset))
            {
                (service, subset) = to;
                continue;
            }

            if (subset.Length > 0 && !_entries.HasSubset(service, subset))
                Refuse(
                    $"the service {service.Truncate()} has no subset `{subset.Truncate()}`",
                    $"Add the subset to `subsets` in the service-resolver entry for {service.Truncate()}."
                );
            var hasExternalSni = _entries.Find("service-defaults", service)?.Has("external_sni") is true;
            if (hasExternalSni && resolver.Count("redirect", "subsets", "failover") > 0)
                Refuse(
                    $"{service.Truncate()} has an `external_sni`, which doesn't work with redirects, "
                        + $"subsets or failover",
                    "Remove these settings from the service-resolver, or remove `external_sni` from its "
                        + "service-defaults."
                );
            if (isFailover)
                return;
            _resolved.Add((service, subset));
            FailOver(resolver, service, subset);
            return;
        }
    }

    private static (string Service, string Subset) Redirected(EntryFields redirect, string service, string subset)
    {
        if (redirect.Text("service") is { Length: > 0 } other && other != service)
        {
            service = other;
            subset = "";
        }
        return (service, redirect.Text("service_subset") is { Length: > 0 } part ? part : subset);
    }

    private void FailOver(EntryFields resolver, string service, string subset)
    {
        var all = resolver.In("failover");
        var failover = all.Map[subset] is MapValue own ? new EntryFields(own) : all.In("*");
        foreach (var target in failover.Items("targets").Append(failover))
        {
            if (EntrySet.IsElsewhere(target) || target.Count("service", "service_subset") == 0)
                continue;
            var (to, part) = Redirected(target, service, subset);
            Resolve(to, part, isFailover: true);
        }
    }

    /// <summary>All services in a chain need the same protocol as the first one.</summary>
    private void CheckProtocol(string service)
    {
        if (_entries.ProtocolOf(service) is not { } protocol)
            return;
        if (Protocol is null)
        {
            Protocol = protocol;
            _firstService = service;
        }
        else if (Protocol != protocol)
            Refuse(
                $"{service.Truncate()} uses {protocol.Truncate()}, but "
                    + $"{_firstService!.Truncate()} uses {Protocol.Truncate()}",
                _entries.ProtocolHelp(service, Protocol)
            );
    }

    /// <summary>Records a problem, unless the chain already has one.</summary>
    private void Refuse(string problem, string help)
    {
        if (Problem is null)
        {
            Problem = problem;
            Help = help;
        }
    }
}
