using System.Net;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using NJsonSchema;

namespace ConsulGen.Core.Inventories;

/// <summary>Says where an unknown key belongs, or which other key does its job.</summary>
/// <param name="schema">That of the mapping with the key.</param>
/// <param name="mappingKey">The key of that mapping. Null at the top, and for an item of a list.</param>
internal sealed class MisplacedKeys(JsonSchema root, JsonSchema schema, YamlMapping mapping, string? mappingKey)
{
    /// <summary>
    /// Guesses that the search in the schema would send the wrong way. Each applies to mappings that allow the key
    /// <c>Beside</c>. <c>*</c> stands for all keys that are no typo.
    /// </summary>
    public static readonly ImmutableArray<(string Beside, string Keys, string Help)> Hints =
    [
        (
            "agent",
            "datacenter dc",
            "Remove it. List each host below its datacenter, as in `datacenters: { dc2: { clients: … } }`."
        ),
        (
            "agent",
            "server role node_role bootstrap bootstrap_expect",
            "Remove it. A host is a server if it is below `servers`, and a client if it is below `clients`."
        ),
        ("agent", "encrypt raw_key", "Set `gossip: true`. For your own key, set `gossip: { key: { secret: NAME } }`."),
        ("agent", "format", "For JSON instead of HCL, write `consul: { config_format: json }`."),
        ("agent", "ansible_user ansible_ssh_user remote_user", "Write `ssh: { user: … }`."),
        (
            "agent",
            "iface interface bind_interface",
            "Write `agent: { bind_addr: '{{ GetInterfaceIP \"eth0\" }}' }`, with your interface."
        ),
        (
            "agent",
            "ansible_port ansible_become ansible_connection ansible_password ansible_ssh_private_key_file",
            "Set it in your Ansible inventory, and name that in `deploy.ansible_inventory`."
        ),
        ("address", "meta", "For the node's metadata, write `agent: { node_meta: { rack: r1 } }`."),
        (
            "agent",
            "check checks",
            "Move it into its service, as in `services: { web: { checks: … } }`. For a check of the whole node, move "
                + "it below `agent`."
        ),
        ("agent", "loop with_items", "Only a service has a loop, as in `services: { web: { loop: [a, b] } }`."),
        ("agent", "port tags", "It belongs to a service, as in `services: { web: { port: 80, tags: [v1] } }`."),
        ("address", "name", "The host's key is its name. For another node name, write `agent: { node_name: … }`."),
        ("agent", "site", "Move it below `servers`, `clients` or `load_balancers` of a datacenter."),
        (
            "server_name",
            "add_header client_max_body_size error_page location proxy_set_header",
            "Put nginx's directives into your own file, and list its path in `include`."
        ),
        (
            "agent",
            "lint",
            "Move it to the top of the inventory. To accept a finding only here, add the comment "
                + "`# consulgen:ignore RULE reason` to the line that it shows."
        ),
        (
            "proxies",
            "*",
            "Use Consul's name of a port, such as `dns` or `https`, or `proxies` for the mesh. These rules neither "
                + "open nor close other ports, so leave those to your own firewall."
        ),
        (
            "every",
            "at time schedule cron calendar on_calendar",
            "Backups run at intervals of `every`. For a time of day, print `consulgen template backup.timer`, give it "
                + "an `OnCalendar=`, and name your copy in `templates`."
        ),
        ("agent", "pool", "Only `servers`, `clients` and their groups can be a pool."),
        (
            "config_dir",
            "groups extra_groups",
            "To add the agent to more groups, write `systemd: { Service: { SupplementaryGroups: docker } }`."
        ),
        (
            "config_dir",
            "uid gid user_id group_id manage_user manage_group",
            "Remove it. A deployment creates the user and the group only if they are missing, so create them before."
        ),
        (
            "config_dir",
            "args extra_args extra_options flags options",
            "Each option of `consul agent` has a key below `agent`, such as `ui_config` or `disable_host_node_id`."
        ),
        (
            "config_dir",
            "url download_url zip_url mirror archive archive_path",
            "For a mirror, add `--mirror URL` to `apply`. For your own binary, set `consul: { install: local }`, and "
                + "add `--binaries DIR`."
        ),
        (
            "config_dir",
            "package install_from_repo",
            "Write `consul: { install: external, binary: /usr/bin/consul }`."
        ),
        (
            "policies",
            "rules rule",
            "Write the rules as a policy in `acl.policies`. Then list its name in `policies` of a token, role or app."
        ),
        (
            "certificates",
            "validity lifetime days ttl",
            "Generated certificates last a year. For another lifetime, issue them yourself: `certificates: external`."
        ),
        ("for", "threshold", "To change a query, print `consulgen template alerts.yml`, and name it in `templates`."),
        ("certificates", "auto_encrypt", "Write `tls: { clients: auto_encrypt }`."),
        (
            "agent_recovery",
            "*",
            "These tokens are for agents. For an application's token, add it to `apps`. For a person or CI, add it to "
                + "`acl.api_tokens`."
        ),
        (
            "relabel_configs",
            "filter node_meta meta",
            "A job selects by `services` and `tags`. To select fewer, add a step to `relabel_configs`, such as "
                + "`{ action: keep, source_labels: [__meta_consul_metadata_rack], regex: r1 }` for node metadata."
        ),
        (
            "consul_labels",
            "sd_configs",
            "ConsulGen writes the discovery. Move its `services`, `tags`, `refresh_interval` and `allow_stale` to the "
                + "job, and remove the rest."
        ),
        ("consul_labels", "static_configs targets file_sd_configs dns_sd_configs", OwnPrometheusFiles.JobHelp),
        ("scrape_agents", "scrape_configs static_configs", OwnPrometheusFiles.JobHelp),
        ("scrape_agents", "rule_files alert_rules", OwnPrometheusFiles.AlertHelp),
        ("for", "alert annotations expr", OwnPrometheusFiles.AlertHelp),
        (
            "alert_relabel_configs",
            "sd_configs",
            "If Consul fails, Prometheus could find no Alertmanager to tell you. Use fixed addresses, as in "
                + "`alertmanagers: [10.0.9.1:9093]`."
        ),
    ];

    /// <summary>The prefix of ansible-consul's variables, which are often named like Consul's keys otherwise.</summary>
    private const string RolePrefix = "consul_";

    /// <returns>Null if the key is probably misspelled, or if it belongs nowhere.</returns>
    public string? Suggest(string written)
    {
        var key = written.StartsWith(RolePrefix, StringComparison.Ordinal) ? written[RolePrefix.Length..] : written;
        // A synonym is no good guess if the mapping already has the key that it means.
        if (KeySynonyms.Find(written, schema.Properties.Keys) is { } meant && mapping[meant] is null)
            return null;
        if (FindHint(key) is { } hint)
            return hint;
        if (mappingKey == "ui" && SuggestUiPlace(key) is { } place)
            return place;
        if (mappingKey == "listeners" && KeySynonyms.Suggest(written, schema.Properties.Keys) is null)
            return "List Consul's own ports below `servers` or `clients`, as in `servers: [https]`. To balance your "
                + "own service, write its nginx configuration as one of your `files`.";
        if (key != written && Allows(key))
            return $"Did you mean `{key}`?";
        if (Allows(key + "_file"))
            return $"Keep the value in a file, and set `{key}_file` to its path.";
        if ((SuggestDeeperLevel(written) ?? SuggestAclObject(key) ?? SuggestNearbyPlace(written, key)) is { } move)
            return move;
        var isMisspelled = KeySynonyms.Suggest(written, schema.Properties.Keys) is not null;
        return isMisspelled ? null : FindHint("*") ?? SuggestDistantPlace(written, key);
    }

    /// <summary>Lists a few valid keys, or says how to list many.</summary>
    /// <param name="role">The key of the role that the mapping is in, such as <c>clients</c>. Null for none.</param>
    public string DescribeValidKeys(string? role)
    {
        const int MaxKeys = 8;
        var place = SchemaPlace.ListFrom(root).FirstOrDefault(place => place.Schema == schema);
        if (place is null || schema.Properties.Count <= MaxKeys)
            return $"Use one of these keys: {SchemaFindings.Choices(schema.Properties.Keys, "and")}.";
        // The roles share their parts of the schema, and the search finds those of the servers first.
        var path = place.PathInLevel;
        if (role is not null && path is ["datacenters", _, _, ..])
            path = path.SetItem(2, role);
        var name = path.IsEmpty ? "inventory" : string.Join('.', path);
        return $"To list the valid keys, run `consulgen explain {name}`.";
    }

    public static bool IsAddress(YamlNode? node) =>
        node is YamlScalar scalar
        && scalar.Text.AsSpan().ContainsAny('.', ':')
        && IPAddress.TryParse(scalar.Text, out _);

    private bool Allows(string key) => schema.Properties.ContainsKey(key);

    private string? FindHint(string key) =>
        Hints.FirstOrDefault(hint => Allows(hint.Beside) && hint.Keys.Split(' ').Contains(key)).Help;

    /// <summary>The web UI has no listener of its own.</summary>
    private static string? SuggestUiPlace(string key) =>
        key switch
        {
            "port" or "ports" or "http_port" or "https_port" or "listen" =>
                "The web UI uses the port of the HTTP API. Write `agent: { ports: { https: … } }`, or `http` without "
                    + "TLS. For a port of its own, add a `site` with `listen`.",
            "enabled" or "enable" => "Remove it. `ui: true` turns the web UI on, and so does a block below `ui`.",
            "address" or "addr" or "bind" or "bind_addr" =>
                "The web UI uses the address of the HTTP API. Write `agent: { client_addr: … }`.",
            _ => null,
        };

    /// <summary>For the keys of datacenters, roles and hosts that lack some indentation.</summary>
    private string? SuggestDeeperLevel(string key)
    {
        var isTop = Allows("datacenters");
        var isDatacenter = Allows("servers");
        // Beside the datacenters, a role counts as one more datacenter, in which its own keys are unknown.
        var role = isDatacenter ? mappingKey : key;
        if ((isTop || isDatacenter) && Role.All.Any(r => r.Key == role))
            return $"`{role}` probably belongs deeper, inside a datacenter. Indent it and the lines below it.";
        if (isDatacenter && key is "hosts" or "groups")
            return $"`{key}` probably belongs one level deeper, below `servers` or `clients`.";
        if (isTop && key is "hosts" or "groups")
            return "Move it below the `servers` or `clients` of a datacenter. For settings that hosts of several "
                + "groups share, use `traits`.";
        if (Allows("address") && key is "group" or "groups")
            return "Move the host below `groups.NAME.hosts` of its role. To put it into several groups, use `traits`.";
        var isAboveHosts = Allows("zone") && !Allows("hosts") && !Allows("address");
        if (isAboveHosts && key != "addresses" && Suggestion.For(key, ["address"]) is not null)
            return "Set `address` on each host instead.";
        if (isTop && mapping[key] is YamlMapping keys && (keys["servers"] ?? keys["clients"]) is not null)
            return "If it is a datacenter, move it below `datacenters`.";
        var isAgentKey = Allows("agent") && schema.Properties["agent"].ActualSchema.Properties.ContainsKey(key);
        var isHost = Allows("hosts") && !isAgentKey && LooksLikeHost(mapping[key]);
        return isHost ? "If it is a host, move it below `hosts`." : null;
    }

    /// <summary>Each level has <c>acl</c>, but only the top can define its objects.</summary>
    private string? SuggestAclObject(string key)
    {
        var name = key.Replace('.', '_').Replace("acl_", "", StringComparison.Ordinal);
        var isLowerLevel = Allows("agent") && !Allows("datacenters");
        return isLowerLevel && Inventory.AclObjectKeys.Contains(name)
            ? $"Write `{Nest(["acl", name])}` at the top instead."
            : null;
    }

    /// <summary>Searches the levels above, and the keys directly below the mapping's own.</summary>
    private string? SuggestNearbyPlace(string written, string key)
    {
        var isLevel = Allows("agent");
        if (isLevel && FitsAtTop(written, key) && key is not ("name" or "id"))
            return "Move it to the top of the inventory.";
        var places = SchemaPlace
            .ListFrom(schema)
            .TakeWhile(place => place.Path.Length <= 2)
            .Where(place => place.Path is [_, var name] && name == key && Fits(written, place.Schema))
            .ToList();
        if (places.Count == 0)
            return null;
        var parents = places.Exists(place => place.Path[0] == "agent") ? ["agent"] : places.Select(p => p.Path[0]);
        var rename = written == key ? "Move it" : $"Rename it to `{key}`, and move it";
        return $"{rename} below {SchemaFindings.Choices(parents, "or")}.";
    }

    /// <summary>Also finds a key that is joined with its parents, such as <c>ports_dns</c>.</summary>
    private string? SuggestDistantPlace(string written, string key)
    {
        var words = key.Replace('.', '_');
        // One word, such as `name` or `timeout`, means something else in each section.
        if (words.Contains('_', StringComparison.Ordinal) && Find(schema) is { } below)
            return $"Write it as `{Nest(below.Path)}`.";
        // The settings of Consul are a natural guess below `consul`. In other sections, the key means something else.
        if (mappingKey == "consul" && FitsAtTop(written, key))
            return "Move it out of `consul`, and put it beside it.";
        if (mappingKey == "consul")
            return new MisplacedKeys(root, root, mapping, mappingKey: null).Suggest(written);
        var isSpecific = Allows("agent") && words.Contains('_', StringComparison.Ordinal);
        if (isSpecific && Find(root) is { Path: not ["traits", ..] } place)
            return $"Write `{Nest(place.Path)}` at the top instead.";
        return KeyOwners.Suggest(key);

        SchemaPlace? Find(JsonSchema start) =>
            SchemaPlace
                .ListFrom(start)
                .FirstOrDefault(at => EndsWithWords(at.Path) && Fits(written, at.Schema) && !NeedsEnterprise(at));

        static bool NeedsEnterprise(SchemaPlace at) =>
            at.Path is ["agent", var name, ..] && AgentKeys.Instance.Find(name) is { Since.General.IsEnterprise: true };

        bool EndsWithWords(ImmutableArray<string> path) =>
            Enumerable.Range(0, path.Length).Any(skipped => string.Join('_', path.Skip(skipped)) == words);
    }

    private bool FitsAtTop(string written, string key) =>
        root.Properties.TryGetValue(key, out var place) && Fits(written, place.ActualSchema);

    /// <summary>Whether a key's value has the shape for another place. If not, that key only has its name.</summary>
    private bool Fits(string written, JsonSchema place) => !place.IsDeprecated && HasShape(mapping[written], place);

    private static bool HasShape(YamlNode? value, JsonSchema place)
    {
        if (value is YamlSequence { Items: [var first, ..] } && place.Item is { } item)
            return HasShape(first, item.ActualSchema);
        var shapes = value switch
        {
            YamlMapping => JsonObjectType.Object,
            YamlSequence => JsonObjectType.Array,
            YamlScalar { Plain: true, Text: "true" or "false" } => JsonObjectType.Boolean,
            YamlScalar { IsNull: false } => ~(JsonObjectType.Object | JsonObjectType.Array | JsonObjectType.Null),
            null or YamlScalar => place.Type,
        };
        return place.Type == JsonObjectType.None || (place.Type & shapes) != 0;
    }

    /// <summary>Such as <c>agent: { ports: { dns: … } }</c>.</summary>
    private static string Nest(ImmutableArray<string> path) =>
        string.Join(": { ", path) + ": …" + string.Concat(Enumerable.Repeat(" }", path.Length - 1));

    private static bool LooksLikeHost(YamlNode? value) =>
        value is YamlMapping keys
            ? keys.Entries.Any(entry => KeySynonyms.Suggest(entry.Key.Text, ["address"]) is not null)
            : IsAddress(value);
}
