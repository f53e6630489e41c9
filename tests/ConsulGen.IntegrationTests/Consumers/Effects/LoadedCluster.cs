namespace ConsulGen.Tests.Consumers;

/// <summary>Two real datacenters that hold the services and objects of one inventory at a time.</summary>
internal sealed class LoadedCluster : IDisposable
{
    /// <summary>An agent without servers, which turns definitions into instances and their sidecars.</summary>
    private const string Registrar = "registrar";

    private const string ManagementPolicy = "acl/policy/00000000-0000-0000-0000-000000000001";
    private const string AnonymousToken = "acl/token/00000000-0000-0000-0000-000000000002";
    private const string ReadAgent = """agent "dc1" { policy = "read" }""";

    private readonly Stack<Action> _undo = [];

    public LoadedCluster(string version)
    {
        Agents = new LoopbackAgents(version);
        // dc2 replicates and caches nothing, so it sees each new token and policy at once.
        var server = $$"""
            server = true, bootstrap = true, primary_datacenter = "dc1"
            acl {
              enabled = true, default_policy = "deny", token_ttl = "1ns", policy_ttl = "1ns", role_ttl = "1ns"
              tokens { master = "{{LoopbackAgents.Root}}", agent = "{{LoopbackAgents.Root}}" }
            }

            """;
        Agents.Start("dc1", server + "connect { enabled = true }");
        var join = $"retry_join_wan = [\"{Agents.AddressOf("dc1")}\"], retry_interval_wan = \"1s\"";
        Agents.Start("dc2", server + $"datacenter = \"dc2\", connect {{ enabled = false }}, {join}");
        Agents.Start(Registrar, "enable_central_service_config = false");
        Agents.Call("dc1", "kv/ready?dc=dc2", "yes");
    }

    public LoopbackAgents Agents { get; }

    /// <summary>The secret of each token, by its name.</summary>
    public Dictionary<string, string> Secrets { get; } = [];

    /// <summary>The rights of the anonymous token, and to read the agent, as <c>consul watch</c> of 1.7 does.</summary>
    public string WatchToken { get; private set; } = "";

    /// <summary>Replaces all that the inventory before has loaded.</summary>
    public void Load(Topology topology)
    {
        while (_undo.TryPop(out var undo))
            undo();
        foreach (var client in topology.Agents.Where(agent => !agent.IsServer))
            Register(client);
        foreach (var pair in topology.KvPairs.Where(pair => pair.Datacenter == "dc1"))
            Agents.Call("dc1", "kv/" + pair.Key, pair.Value);
        foreach (var query in topology.PreparedQueries)
            Create(query.Datacenter, "POST", "query", JsonWriter.Write(query.ToApi()));
        foreach (var entry in topology.ConfigEntries)
            WriteEntry(entry);
        WriteAcl(topology.RequiredSecrets.Acl.Single());
    }

    /// <summary>Registers a service with the server of dc1, as an app would. False if its token is refused.</summary>
    public bool TryRegister(ServiceInstance instance, string token)
    {
        var body = Json(new { instance.Name, instance.Tags });
        var (status, answer) = Agents.Send("dc1", "PUT", "/v1/agent/service/register", body, token);
        Assert.True(status is 200 or 403, answer);
        if (status == 403)
            return false;

        // The server has another name and address than the inventory's, so the instance moves to such a node.
        Agents.Call("dc1", "agent/service/deregister/" + instance.Name, "");
        var node = instance.Agent.Name;
        var service = new { Service = instance.Name, instance.Tags };
        Agents.Call("dc1", "catalog/register", Json(new { Node = node, instance.Agent.Address, Service = service }));
        _undo.Push(() => Agents.Call("dc1", "catalog/deregister", Json(new { Node = node })));
        return true;
    }

    public void Dispose() => Agents.Dispose();

    private void Register(Agent client)
    {
        var node = JsonSerializer.SerializeToNode(new { Node = client.Name, client.Address })!;
        node["NodeMeta"] = JsonNode.Parse(JsonWriter.Write(client.Config.Map("node_meta")));
        foreach (var body in client.Services.Select(service => RegistrationKeys.Rename(service.Definition)))
            Agents.Call(Registrar, "agent/service/register", JsonWriter.Write(body));
        foreach (var (_, instance) in Agents.Call(Registrar, "agent/services")!.AsObject())
        {
            // The catalog refuses this field of the agent's answer.
            instance!.AsObject().Remove("Datacenter");
            node["Service"] = instance.DeepClone();
            Agents.Call(client.Datacenter, "catalog/register", node.ToJsonString());
        }

        foreach (var service in client.Services)
            Agents.Call(Registrar, "agent/service/deregister/" + service.Id, "");
        _undo.Push(() => Agents.Call(client.Datacenter, "catalog/deregister", Json(new { Node = client.Name })));
    }

    private void WriteEntry(ConfigEntry entry)
    {
        if (AllowedValues.ConfigEntryKinds.KnownTo(Agents.Version).Contains(entry.Kind))
        {
            Agents.Call("dc1", "config", JsonWriter.Write(entry.Body));
            _undo.Push(() => Agents.Call("dc1", $"config/{entry.Kind}/{entry.Name}", method: "DELETE"));
            return;
        }

        // Before Consul 1.9, intentions have an API of their own.
        foreach (var source in new EntryFields(entry.Body).Items("sources"))
        {
            var action = source.Text("action");
            var intention = new { SourceName = source.Text("name"), DestinationName = entry.Name, Action = action };
            Create("dc1", "POST", "connect/intentions", Json(intention));
        }
    }

    /// <summary>Each token gets its own objects, so that the comparisons are independent.</summary>
    private void WriteAcl(AclObjects acl)
    {
        var rules = acl.Policies.ToDictionary(policy => policy.Name, policy => policy.Rules);
        rules["global-management"] = $"{Agents.Call("dc1", ManagementPolicy)!["Rules"]}";
        foreach (var token in acl.Tokens)
        {
            var roles = token.Roles.Select(name => CreateRole($"{name}")).ToList();
            var links = Json(new { Policies = CreatePolicies(token.Policies), Roles = roles });
            Secrets[token.Name] = $"{Create("dc1", "PUT", "acl/token", links)["SecretID"]}";
        }

        var anonymous = CreatePolicies(acl.Definitions.Anonymous!.Policies);
        Agents.Call("dc1", AnonymousToken, Json(new { Policies = anonymous }));
        var readsAgent = CreateLink("policy", new { Name = Guid.NewGuid(), Rules = ReadAgent });
        var watcher = Json(new { Policies = anonymous.Append(readsAgent) });
        WatchToken = $"{Create("dc1", "PUT", "acl/token", watcher)["SecretID"]}";

        List<object> CreatePolicies(IEnumerable<object> names) =>
            [.. names.Select(name => CreateLink("policy", new { Name = Guid.NewGuid(), Rules = rules[$"{name}"] }))];

        object CreateRole(string name)
        {
            var role = acl.Definitions.Roles.Single(one => one.Name == name);
            return CreateLink("role", new { Name = Guid.NewGuid(), Policies = CreatePolicies(role.Policies) });
        }

        object CreateLink(string kind, object body) =>
            new { ID = $"{Create("dc1", "PUT", "acl/" + kind, Json(body))["ID"]}" };
    }

    private JsonNode Create(string datacenter, string method, string path, string body)
    {
        var created = Agents.Call(datacenter, path, body, method)!;
        _undo.Push(() => Agents.Call(datacenter, $"{path}/{created["AccessorID"] ?? created["ID"]}", method: "DELETE"));
        return created;
    }

    private static string Json(object value) => JsonSerializer.Serialize(value);
}
