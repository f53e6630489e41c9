using ConsulGen.Core.Consul;

namespace ConsulGen.Lint;

/// <summary>A service that an ingress or API gateway calls.</summary>
/// <param name="Gateway">The name of the gateway's service, which is also its identity in the mesh.</param>
/// <param name="Service">The item of the entry that names the service.</param>
internal sealed record GatewayLink(string Gateway, EntryFields Service)
{
    public string Name => Service.Text("name");

    public static IEnumerable<GatewayLink> In(EntrySet set)
    {
        var ofIngress =
            from entry in set.FindAll("ingress-gateway")
            from service in entry.Items("listeners").SelectMany(l => l.Items("services"))
            select new GatewayLink(entry.Text("name"), service);
        var ofRoutes =
            from route in set.FindAll("http-route", "tcp-route")
            from parent in route.Items("parents")
            from service in ServicesOf(route)
            select new GatewayLink(parent.Text("name"), service);
        return ofIngress.Concat(ofRoutes).Where(l => l.Name is not ("" or "*") && !EntrySet.IsElsewhere(l.Service));
    }

    /// <summary>The services of an http-route or tcp-route.</summary>
    public static IEnumerable<EntryFields> ServicesOf(EntryFields route) =>
        route.Items("rules").Append(route).SelectMany(r => r.Items("services"));
}
