using ConsulGen.Core.Consul;

namespace ConsulGen.Cli;

/// <summary>The page that <c>explain</c> prints for <c>null</c>, for <c>+</c>, and for a key that ends so.</summary>
internal static class InheritancePage
{
    private static string Text => $$"""
        # + and null

        A host inherits values from the top of the inventory, its datacenter, its role and its group. The level nearest
        to the host wins. Mappings are merged, but lists and other values are replaced.

        - A key that ends with `+` adds to an inherited list.
        - `null` removes an inherited value, such as a key of the agent or a service.

        ```yaml
        consul: { version: {{ConsulVersion.Recommended}} }
        datacenters:
          dc1:
            servers:
              hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } }
            clients:
              services: { web: { port: 80, tags: [http] } }
              hosts:
                web1: { address: 10.0.1.1, services: { web: { tags+: [canary] } } }  # http and canary
                db1: { address: 10.0.1.2, services: { web: null } }  # no service
        ```

        """;

    /// <returns>Null for other words.</returns>
    public static string? Find(string word) => word is "null" or [.., '+'] ? Text : null;
}
