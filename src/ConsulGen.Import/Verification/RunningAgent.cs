using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Import;

/// <summary>Compares what an agent says about itself in <c>DebugConfig</c> with an agent of an inventory.</summary>
internal static class RunningAgent
{
    /// <summary>Most fields are named after their key, behind a prefix for its block (runtime.go).</summary>
    private static readonly (string Block, string Prefix)[] Blocks =
    [
        ("", ""),
        ("", "Logging."),
        ("autopilot.", "Autopilot"),
        ("dns_config.", "DNS"),
        ("gossip_lan.", "GossipLAN"),
        ("gossip_wan.", "GossipWAN"),
        ("limits.", ""),
        ("performance.", ""),
        ("telemetry.", "Telemetry."),
        ("ui_config.", "UIConfig."),
    ];

    /// <summary>Consul computes these from other settings, or from its machine.</summary>
    private static readonly string[] Computed =
    [
        "advertise_addr",
        "advertise_addr_wan",
        "bootstrap",
        "bootstrap_expect",
        "data_dir",
        "node_id",
        "raft_logstore.backend",
        "retry_join",
        "ui_config.content_path",
    ];

    /// <param name="self">The answer to <c>/v1/agent/self</c>.</param>
    /// <returns>Null if the answer has an unknown form.</returns>
    public static List<ImportDifference>? Compare(JsonNode self, Agent agent)
    {
        using var document = JsonDocument.Parse(self.ToJsonString());
        if (AgentSettings.FromSelf(document.RootElement) is not { } settings)
            return null;
        var config = document.RootElement.GetProperty("DebugConfig");
        var differences = new List<ImportDifference>();
        foreach (var (path, running) in settings.Values.UnionBy(ReadOtherKeys(config), setting => setting.Key))
        {
            var key = AgentKeys.Instance.Find(path);
            if (key is null || !key.IsKnownTo(agent.Version.ClampedToNewest) || Computed.Contains(path))
                continue;
            if (FindWanted(key, agent) is { } wanted && !IsSame(key, running, wanted, agent))
                Add("agent." + path, running, wanted);
        }

        if (settings.EncryptsGossip != agent.Gossip.HasKey)
            Add("gossip encryption", Word(settings.EncryptsGossip), Word(agent.Gossip.HasKey));
        var services = (self["DebugConfig"]!["Services"] as JsonArray ?? []).OfType<JsonObject>();
        var ids = services.Select(service => $"{service["ID"]}" is { Length: > 0 } id ? id : $"{service["Name"]}");
        foreach (var id in ids.Except(agent.Services.Select(service => service.Id)))
            Add("services." + id, "defined", "");
        return differences;

        void Add(string name, string running, string wanted)
        {
            var after = wanted == "" ? null : ScalarValue.From(wanted);
            var before = ScalarValue.From(running);
            differences.Add(new ImportDifference(agent.Datacenter, [agent.Name], name, before, after, IsRunning: true));
        }
    }

    private static IEnumerable<KeyValuePair<string, string>> ReadOtherKeys(JsonElement config)
    {
        var fields = ListFields(config, "").ToLookup(path => path, StringComparer.OrdinalIgnoreCase);
        return from block in Blocks
               from key in AgentKeys.Instance.GetChildren(block.Block)
               where key is { IsSecret: false, IsInternal: false, IsEnterprise: false, Deprecated: null }
               from path in fields[block.Prefix + key.Name.Replace("_", "", StringComparison.Ordinal)]
               let text = AgentSettings.TextAt(config, path)
               where text is not (null or "hidden")
               select KeyValuePair.Create(key.Path, text);

        static IEnumerable<string> ListFields(JsonElement json, string path) =>
            json.ValueKind == JsonValueKind.Object
                ? json.EnumerateObject().SelectMany(field => ListFields(field.Value, $"{path}.{field.Name}"))
                : [path[1..]];
    }

    /// <summary>The value that the agent would report. Empty if it would have none, and null if unknown.</summary>
    private static string? FindWanted(AgentKey key, Agent agent)
    {
        var tls = agent.Tls;
        var side = key.Names[0] == "tls" ? key.Names[1] : null;
        if (key.Name == "verify_outgoing")
            return Word(tls.VerifyServerHostname is not null || tls.Find(TlsSettings.Rpc, key.Name) is { IsOn: true });
        if (key.Name == "verify_incoming" && side is not null)
            return Word(tls.VerifyIncoming(side) is not null);
        // The ports of servers are looked up like other keys below, because a client reports them too, although it
        // doesn't open them.
        if (key.Names[0] == "ports" && key.Name is not ("server" or "serf_wan"))
            return Math.Max(agent.Ports[key.Name].Number, 0).ToString(CultureInfo.InvariantCulture);
        switch (key.Path)
        {
            case "acl.enabled":
                return Word(agent.Acl.IsOn);
            case "acl.enable_token_replication":
                return Word(agent.Acl.ReplicatesTokens);
            case "connect.enabled" when agent.Automatic.IssuesCertificates || agent.Automatic.RequestsConfiguration:
                return Word(true);
            case "verify_incoming_https" or "verify_incoming_rpc":
                return Word(agent.Config.Flag(key.Path) is true);
        }

        var value = side is null
            ? KeySpellings.Find(key.Path).Select(k => agent.Config.At(k.Names.AsSpan())).FirstOrDefault(v => v != null)
            : tls.Find(side, key.Name)?.Value;
        if (value is not null)
            return value.HoldsSecret ? null : TextOf(value);
        return EffectiveDefault.Find(key, agent) ?? (key.Type is "string" or "list<string>" ? "" : null);

        static string TextOf(Value value) =>
            value is ListValue list ? string.Join(' ', list.Items.Select(TextOf).Distinct()) : $"{value}";
    }

    private static bool IsSame(AgentKey key, string running, string wanted, Agent agent)
    {
        // Only the agent can evaluate an address template.
        if (wanted.Contains("{{", StringComparison.Ordinal))
            return true;
        if (key.Names[0] == "ports" && running.StartsWith('-'))
            return wanted == "0" || wanted.StartsWith('-');
        // An empty or zero value equals the default, because Consul applies some defaults only later.
        if (running is "" or "0" or "0s" && Normalize(wanted) == Normalize(EffectiveDefault.Find(key, agent) ?? ""))
            return true;
        return Normalize(running) == Normalize(wanted);

        string Normalize(string text) =>
            NormalizedValue
                .Normalize(key.Path, text)
                .ToLowerInvariant()
                .Replace("tlsv1_", "tls1", StringComparison.Ordinal);
    }

    private static string Word(bool value) => value ? "true" : "false";
}
