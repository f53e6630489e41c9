namespace ConsulGen.Tests.Support;

/// <summary>A small production cluster, which tests change with lines of YAML.</summary>
internal static class SecuredCluster
{
    private const string Base = """
        consul: { version: 2.1.1 }
        gossip: true
        tls: { https: true }
        acl:
          policies: { app: { key_prefix: { app/: read } } }
          api_tokens: { app: { policies: [app] } }
        agent: { client_addr: 0.0.0.0 }
        firewall: nftables
        prometheus: { scrape_agents: true, alerts: true, alertmanagers: [], address: 10.0.9.1 }
        datacenters:
          dc1:
            networks: [10.0.0.0/16]
            servers:
              backup: true
              hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } }
            load_balancers:
              listeners: { servers: [https] }
              hosts: { lb1: { address: 10.0.0.11 } }
            clients:
              services: { web: { port: 8080, checks: [{ tcp: "localhost:8080", interval: 10s }] } }
              hosts: { "web[1:4]": { address: "10.0.1.[1:4]" } }
        """;

    /// <summary>
    /// Each edit extends the inventory before it. One that starts with <c>clients:</c> or <c>servers:</c> is for dc1.
    /// The file <c>NAME.liquid</c> is the built-in template with one more comment.
    /// </summary>
    public static Compilation Compile(params string[] edits)
    {
        var files = new Dictionary<string, string> { ["0.yml"] = Base };
        foreach (var (index, edit) in edits.Index())
        {
            var yaml = edit.Split(':')[0] is "clients" or "servers" ? $"datacenters: {{ dc1: {{ {edit} }} }}" : edit;
            files[$"{index + 1}.yml"] = $"extends: {index}.yml\n{yaml}\n";
        }

        return Inputs.CompileFiles([Read($"{edits.Length}.yml")], "prod", read: (path, _) => new(Read(path)));

        SourceText Read(string path) => new(path, files.GetValueOrDefault(path) ?? EditTemplate(path));
    }

    private static string EditTemplate(string path) =>
        TemplateSet.BuiltInText(Path.GetFileNameWithoutExtension(path)) + "# our line\n";
}
