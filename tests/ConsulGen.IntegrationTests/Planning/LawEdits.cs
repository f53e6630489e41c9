namespace ConsulGen.Tests.Planning;

/// <summary>Edits of an inventory that must not weaken a verdict. An edit that doesn't apply changes nothing.</summary>
internal static class LawEdits
{
    /// <summary>Things that both inventories get.</summary>
    public static readonly Action<JsonObject>[] Unrelated =
        [AddAdminToken, AddUnmanagedHost, AddNomad, MarkAsImported, AddLaxHost, AddPool];

    /// <summary>Changes that only the new inventory gets.</summary>
    public static readonly Action<JsonObject>[] Harmless =
        [RenameClients, ReplaceClients, RenameServiceIds, RenameApps, RenamePolicies, DoChores];

    /// <summary>Other ways to write the same.</summary>
    public static readonly Action<JsonObject>[] Spellings =
        [SwapCheckAndChecks, MoveServicesToAgent, CapitalizeEntries, BootstrapEntries, MoveToTraits];

    /// <summary>Lists the edits that aren't harmless beside this change, because they alter what it does.</summary>
    public static List<Action<JsonObject>> ListHarmful(string old, string next, ChangePlan plan)
    {
        var change = plan.Change;
        var harmful = new List<Action<JsonObject>>();

        // New machines are deployed in another order than running ones, and no app on them loses its agent.
        var harmsOnlyDuringDeployment = plan.Risks.Any(Decision.IsCause) && !plan.Risks.Any(Decision.IsLastingCause);
        var restartsAgentOfApp = change.Agents.Any(agent => agent.Restarts && agent.New!.Apps.Length > 0);
        if (harmsOnlyDuringDeployment || restartsAgentOfApp)
            harmful.Add(ReplaceClients);

        // Only its name shows that a host gets another role or datacenter, or a DNS name as its address.
        var oldPlaces = change.Old.Agents.ToLookup(agent => agent.Name, DescribePlace);
        var keptNames = change.New.Agents.Where(agent => oldPlaces.Contains(agent.Name));
        if (keptNames.Any(agent => !oldPlaces[agent.Name].Contains(DescribePlace(agent))))
            harmful.AddRange(RenameClients, ReplaceClients);

        // Consul writes a bootstrap entry once, and never updates or deletes it.
        var oldEntries = InventoryJson.Parse(old)["config_entries"];
        if (!JsonNode.DeepEquals(oldEntries, InventoryJson.Parse(next)["config_entries"]))
            harmful.Add(BootstrapEntries);
        return harmful;

        static string DescribePlace(Agent agent) => $"{agent.Datacenter} {agent.Role} {Address.IsIP(agent.Address)}";
    }

    /// <summary>Takes away what the inventory says about its users, which must not make a verdict stricter.</summary>
    public static void RemoveUses(JsonObject inventory)
    {
        foreach (var level in ListLevels(inventory))
            foreach (var user in level.ListChildren("apps").Append(level))
                user.Remove("uses");
    }

    private static void AddAdminToken(JsonObject inventory)
    {
        if (inventory["acl"]?.GetValueKind() == JsonValueKind.True)
            inventory.Child("acl")["default_policy"] = "deny";
        if (inventory["acl"] is JsonObject)
            inventory.Child("acl", "api_tokens", "zz-admin")["policies"] = new JsonArray("global-management");
    }

    private static void AddUnmanagedHost(JsonObject inventory) => AddClient(inventory)["managed"] = false;

    private static void AddNomad(JsonObject inventory) => AddClient(inventory).Child("apps", "nomad-client");

    private static void MarkAsImported(JsonObject inventory)
    {
        inventory["imported"] = true;
        // In an imported inventory, objects alone don't turn on the preset.
        if (inventory["acl"] is JsonObject acl)
            acl["default_policy"] ??= "deny";
    }

    private static void AddLaxHost(JsonObject inventory)
    {
        var host = AddClient(inventory);
        host["agent"] = InventoryJson.Parse("{ enable_script_checks: true, disable_remote_exec: false }");
        host["firewall"] = null;
    }

    private static void AddPool(JsonObject inventory)
    {
        inventory.ListChildren("datacenters")[0]["networks"] ??= new JsonArray("10.0.0.0/8");
        AddGroup(inventory).Child("pool")["secrets_command"] = new JsonArray("/bin/fetch");
    }

    private static void RenameClients(JsonObject inventory)
    {
        foreach (var group in ListGroups(inventory, "clients"))
            RenameKeys(group["hosts"], name => "z" + name);
    }

    private static void ReplaceClients(JsonObject inventory)
    {
        RenameClients(inventory);
        foreach (var host in ListGroups(inventory, "clients").SelectMany(group => group.ListChildren("hosts")))
            if (host["address"] is { } address)
                host["address"] = Regex.Replace($"{address}", @"^(10\.\d+\.)(\d\.)", "${1}10$2");
    }

    private static void RenameServiceIds(JsonObject inventory)
    {
        foreach (var level in ListLevels(inventory))
        {
            foreach (var service in level.ListChildren("services"))
                service["name"] ??= service.GetPropertyName();
            RenameKeys(level["services"], id => id + "-1");
        }
    }

    private static void RenameApps(JsonObject inventory)
    {
        foreach (var level in ListLevels(inventory))
            RenameKeys(level["apps"], name => AppPreset.All.ContainsKey(name) ? name : name + "2");
    }

    private static void RenamePolicies(JsonObject inventory)
    {
        if (inventory["acl"] is not JsonObject acl || acl["policies"] is not JsonObject policies)
            return;
        var apps = ListLevels(inventory).SelectMany(level => level.ListChildren("apps"));
        var users = acl.ListChildren("roles").Concat(acl.ListChildren("api_tokens")).Concat(apps);
        foreach (var links in users.Append(acl["anonymous"]).Select(user => user?["policies"]).OfType<JsonArray>())
            for (var i = 0; i < links.Count; i++)
                if (policies.ContainsKey($"{links[i]}"))
                    links[i] = $"z{links[i]}";
        RenameKeys(policies, name => "z" + name);
    }

    /// <summary>Another log level, a new key, and a new client.</summary>
    private static void DoChores(JsonObject inventory)
    {
        inventory.Child("agent")["log_level"] = "WARN";
        inventory.Child("kv")["zz/note"] = "hello";
        AddClient(inventory);
    }

    private static void SwapCheckAndChecks(JsonObject inventory)
    {
        foreach (var service in ListLevels(inventory).SelectMany(level => level.ListChildren("services")))
        {
            if (service["check"] is JsonObject && service["checks"] is null)
                service["checks"] = new JsonArray(service.Take("check"));
            else if (service["checks"] is JsonArray { Count: 1 } && service["check"] is null)
                service["check"] = service.Take("checks")![0]!.DeepClone();
        }
    }

    /// <summary>A list replaces an inherited one, so it applies only if no level inherits services.</summary>
    private static void MoveServicesToAgent(JsonObject inventory)
    {
        var levels = ListLevels(inventory).FindAll(level => level["services"] is JsonObject);
        var paths = levels.ConvertAll(level => level.GetPath());
        var isNested = paths.Exists(outer => paths.Count(path => path.StartsWith(outer, StringComparison.Ordinal)) > 1);
        if (isNested || inventory["traits"] is not null)
            return;
        foreach (var level in levels)
        {
            var services = level.ListChildren("services");
            foreach (var service in services)
            {
                service["id"] ??= service.GetPropertyName();
                service["name"] ??= service.GetPropertyName();
            }

            level.Remove("services");
            level.Child("agent")["services"] = new JsonArray([.. services.Select(service => service.DeepClone())]);
        }
    }

    private static void CapitalizeEntries(JsonObject inventory) => CapitalizeItems(inventory["config_entries"]);

    private static void CapitalizeItems(JsonNode? list)
    {
        foreach (var item in (list as JsonArray ?? []).OfType<JsonObject>())
        {
            RenameKeys(item, key => string.Concat(key.Split('_').Select(word => word.Capitalize())));
            foreach (var field in item)
                CapitalizeItems(field.Value);
        }
    }

    private static void BootstrapEntries(JsonObject inventory)
    {
        if (inventory.Take("config_entries") is not { } entries)
            return;
        foreach (var datacenter in inventory.ListChildren("datacenters"))
            datacenter.Child("servers", "agent", "config_entries")["bootstrap"] = entries.DeepClone();
    }

    private static void MoveToTraits(JsonObject inventory)
    {
        string[] keys = ["agent", "apps", "services", "uses"];
        var levels = ListLevels(inventory).Where(level => level["address"] is not null || level["hosts"] is not null);
        foreach (var (number, level) in levels.Where(level => keys.Any(level.ContainsKey)).Index())
        {
            foreach (var key in keys.Where(level.ContainsKey))
                inventory.Child("traits", $"moved{number}")[key] = level.Take(key);
            level["traits"] ??= new JsonArray();
            level["traits"]!.AsArray().Add($"moved{number}");
        }
    }

    /// <summary>Returns the new host. It isn't added if it would be one more backend of a load balancer.</summary>
    private static JsonObject AddClient(JsonObject inventory)
    {
        if (inventory.ListChildren("datacenters")[0]["load_balancers"]?["listeners"]?["clients"] is not null)
            return [];
        var network = $"{inventory.ListChildren("datacenters")[0]["networks"]?[0] ?? "10.0.99.0"}";
        var host = AddGroup(inventory).Child("hosts", "zz1");
        host["address"] = network[..network.LastIndexOf('.')] + ".249";
        return host;
    }

    /// <summary>Settings of all clients move into a group with them, so that the new one inherits none.</summary>
    private static JsonObject AddGroup(JsonObject inventory)
    {
        var datacenter = inventory.ListChildren("datacenters")[0];
        if (datacenter.Child("clients").Any(entry => entry.Key is not ("groups" or "hosts")))
        {
            var former = datacenter.Take("clients");
            datacenter.Child("clients", "groups")["clients"] = former;
        }

        return datacenter.Child("clients", "groups", "zz");
    }

    private static void RenameKeys(JsonNode? node, Func<string, string> rename)
    {
        if (node is not JsonObject map)
            return;
        foreach (var key in map.Select(entry => entry.Key).ToList())
            map[rename(key)] = map.Take(key);
    }

    private static List<JsonObject> ListLevels(JsonObject inventory)
    {
        List<JsonObject> groups = [.. ListGroups(inventory, "servers"), .. ListGroups(inventory, "clients")];
        var hosts = groups.SelectMany(group => group.ListChildren("hosts"));
        var datacenters = inventory.ListChildren("datacenters");
        return [inventory, .. inventory.ListChildren("traits"), .. datacenters, .. groups, .. hosts];
    }

    private static List<JsonObject> ListGroups(JsonObject inventory, string role)
    {
        var groups = inventory.ListChildren("datacenters").Select(one => one[role]).OfType<JsonObject>().ToList();
        for (var i = 0; i < groups.Count; i++)
            groups.AddRange(groups[i].ListChildren("groups"));
        return groups;
    }
}
