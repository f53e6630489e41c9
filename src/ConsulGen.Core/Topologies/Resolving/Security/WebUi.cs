using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>The inventory's <c>ui</c> block. The web UI has no port of its own: the HTTP API serves it.</summary>
public static class WebUi
{
    /// <summary>The name of the port that browsers use, which is also the scheme of the URL.</summary>
    public static string PortOf(Agent agent) => agent.Ports.Https.IsOpen ? "https" : "http";

    /// <summary>The web UI of each datacenter that has one: at a site, a load balancer, or the first agent.</summary>
    public static IEnumerable<string> ListUrls(Topology topology) =>
        topology.Datacenters.Select(FindUrl).OfType<string>();

    private static string? FindUrl(Datacenter datacenter) =>
        datacenter.Hosts.Select(FindSiteUrl).FirstOrDefault(url => url is not null)
        ?? datacenter.LoadBalancers.SelectMany(ListUrls).FirstOrDefault()
        ?? datacenter.Agents.Select(UrlOf).FirstOrDefault(url => url is not null);

    private static string? FindSiteUrl(Host host)
    {
        if (host.Site is not { } site || SiteUpstream.Find(host) is not { } upstream)
            return null;
        return upstream.Agents.All(HasUi) && !site.Denies("/ui/") ? site.ListUrls(host).First() : null;

        static bool HasUi(Agent agent) =>
            (agent.Config.Map("ui_config").Flag("enabled") ?? agent.Config.Flag("ui")) is true;
    }

    /// <summary>HTTPS comes first.</summary>
    private static IEnumerable<string> ListUrls(LoadBalancer balancer) =>
        from listener in balancer.Listeners
        let port = listener.Name.Name
        where port is "http" or "https"
        where listener.Backends.Any() && listener.Backends.All(a => a.Security.Ui is not null)
        orderby port descending
        select $"{port}://{Address.WithPort(balancer.PublicAddress, listener.Port)}";

    /// <summary>The URL of the agent's web UI, or null without <c>ui</c>, or if other machines can't connect.</summary>
    public static string? UrlOf(Agent agent)
    {
        if (agent.Security.Ui is null)
            return null;
        var port = PortOf(agent);
        if (!Listening.IsOpen(agent, port))
            return null;
        if (agent.Pool is { } pool)
            return pool.Api?.OriginalString;
        return $"{port}://{Listening.EndpointFromOutside(agent, port)}";
    }

    /// <summary>Turns the UI on, without opening a port.</summary>
    /// <param name="block">The <c>ui</c> or the <c>site</c> that asks for it.</param>
    internal static SecurityKeys Enable(MapValue block, AgentSecurity agent)
    {
        var keys = new SecurityKeys(block, agent);
        keys.Add("ui_config.enabled", keys.DerivedFrom(null, ScalarValue.From(true)));
        return keys;
    }

    internal static MapValue Resolve(MapValue block, MapValue? tls, AgentSecurity agent)
    {
        var keys = Enable(block, agent);
        var isEncrypted = tls is null
            ? keys.IsSet("tls.defaults.cert_file") || keys.IsSet("tls.https.cert_file")
            : tls.Flag("https") is not false;
        NetworkApi.Open(keys, block, tls, agent, isEncrypted);
        return keys.Generated;
    }

    /// <summary>The host's firewall, with the sources in <c>ui.allow</c> added to those of the UI's port.</summary>
    internal static Firewall? OpenFirewall(Agent agent, FindingBag findings)
    {
        if (agent.Firewall is not { } firewall || agent.Security.Ui?.Find("allow") is not { } allow)
            return agent.Firewall;
        var port = PortOf(agent);
        var sources = new NetworkListReader(findings).Read("ui.allow", allow.Value, AllowedSources.Anyone);
        var written = firewall.Allowed.Where(a => a.Port == port).SelectMany(a => a.Sources);
        var allowed = firewall
            .Allowed.Where(a => a.Port != port)
            .Append(new AllowedSources(port, [.. written.Union(sources)], allow.KeySpan));
        return firewall with { Allowed = [.. allowed.OrderBy(a => a.Port, StringComparer.Ordinal)] };
    }
}
