using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>A configuration file of an agent, after decoding.</summary>
public sealed record ConfigFile(SourceText Source, MapValue Config)
{
    private static readonly ImmutableHashSet<string> DefinitionKeys = ["check", "checks", "service", "services"];

    /// <summary>Keys that an agent's main file usually has.</summary>
    private static readonly ImmutableHashSet<string> MainFileKeys =
    [
        "advertise_addr",
        "bind_addr",
        "bootstrap_expect",
        "client_addr",
        "data_dir",
        "datacenter",
        "node_id",
        "node_name",
        "retry_join",
        "server",
        "start_join",
    ];

    /// <summary>Keys that Nomad's configuration has too, or that other JSON files have.</summary>
    private static readonly ImmutableHashSet<string> AmbiguousKeys = ["data_dir", "datacenter", "bind_addr", "server"];

    /// <summary>Blocks in the configuration of Nomad, Vault, consul-template or Consul-Terraform-Sync.</summary>
    private static readonly ImmutableArray<string> OtherBlocks =
    [
        "advertise",
        "client",
        "driver",
        "listener",
        "plugin",
        "server",
        "storage",
        "task",
        "template",
        "vault",
    ];

    /// <summary>Keys of Consul ESM, whose other keys are also an agent's.</summary>
    private static readonly ImmutableArray<string> MonitorKeys =
    [
        "consul_kv_path",
        "consul_service",
        "external_node_meta",
        "http_addr",
        "node_probe_interval",
        "node_reconnect_timeout",
        "ping_type",
    ];

    private static readonly ImmutableArray<string> AclRules =
    [
        "agent_prefix",
        "key",
        "key_prefix",
        "node",
        "node_prefix",
        "operator",
        "service_prefix",
        "session_prefix",
    ];

    /// <summary>All that the file sets, also what Consul doesn't know.</summary>
    public IEnumerable<Setting> Settings => Setting.FindAll(Raw);

    /// <summary>Its content before decoding.</summary>
    private MapValue Raw { get; init; } = MapValue.Empty;

    /// <summary>Whether it is a service in the form that the API takes, and that no agent can read.</summary>
    public bool IsForApi { get; private init; }

    public string Path => Source.Path;

    /// <summary>The directory that contains the file. Empty for the current directory.</summary>
    public string DirectoryPath => ImportPath.ParentOf(Path);

    /// <summary>The file's name without its extension.</summary>
    public string Stem => Path[(Path.LastIndexOf('/') + 1)..Path.LastIndexOf('.')];

    public bool HasOnlyServices => Config.Entries.All(e => DefinitionKeys.Contains(e.Key));

    /// <summary>Whether it can be an agent's only file.</summary>
    public bool IsComplete => Config.Entries.Count(e => MainFileKeys.Contains(e.Key)) > 1;

    /// <summary>Parses an HCL or JSON file. Null if the file isn't for Consul agents, which is reported.</summary>
    /// <param name="isInConfigDirectory">Whether an agent reads it, whatever its name is.</param>
    public static ConfigFile? Read(SourceText source, bool isInConfigDirectory, FindingBag findings)
    {
        if (source.Text.AsSpan().TrimStart().StartsWith("["))
            return Other("contains a list, such as peers.json, and not an agent's configuration");
        var unread = new FindingBag();
        if (Parse(source, unread) is not { } raw)
        {
            if (!LooksLikeConfig(source))
                return Other("isn't valid HCL or JSON, and doesn't look like an agent's configuration");
            ReportSyntax(source, unread, findings);
            return null;
        }

        findings.Add(unread);
        if (raw.IsEmpty)
            return Other("is empty");
        if (isInConfigDirectory && raw.Entries.All(e => ConfigDecoder.KeyOf("", e.Key) is not null))
            return Decode(source, raw, findings);
        if (IsOfAnotherProgram(raw, source.Path) && !(isInConfigDirectory && IsOfMonitor(raw)))
            return Other("configures another program, not Consul");

        if (IsConfig(raw))
            return Decode(source, raw, findings);
        if (IsService(raw))
            return new ConfigFile(
                source,
                MapValue.Sorted(
                    [new Entry("services", raw.Span, new ListValue([DecodeForApi(raw, findings)]))],
                    raw.Origin
                )
            )
            {
                Raw = raw,
                IsForApi = true,
            };
        if (raw.Entries.Any(e => e.Key is "Kind" or "kind") && raw.Entries.Any(e => e.Key is "Name" or "name"))
            return NotImported("a configuration entry", "Add it to `config_entries`.");
        if (AclRules.Any(k => raw[k] is not null))
            return NotImported("an ACL policy", "To let ConsulGen manage it, add it to `acl.policies`.");
        // Consul reads this file, so its unknown keys are mistakes, and no sign of another format.
        if (isInConfigDirectory && raw.Entries.Any(e => ConfigDecoder.KeyOf("", e.Key.Trim()) is not null))
            return Decode(source, raw, findings);
        UnreadFiles.Report(source, findings);
        return null;

        ConfigFile? Other(string what)
        {
            findings.Add(ImportRules.OtherFile, new SourceSpan(source, 1, 1, 1), $"This file {what}.");
            return null;
        }

        ConfigFile? NotImported(string what, string help)
        {
            findings.Add(
                ImportRules.NotCarriedOver,
                new SourceSpan(source, 1, 1, 1),
                $"This file contains {what}, which isn't part of an agent's configuration.",
                help
            );
            return null;
        }
    }

    /// <summary>Reads a file that an agent is known to read. Null if its syntax is wrong, which is reported.</summary>
    public static ConfigFile? ReadKnown(SourceText source, FindingBag findings) =>
        Parse(source, findings) is { } raw ? Decode(source, raw, findings) : null;

    /// <summary>Decodes it again as an agent of this version does, and reports what that agent refuses.</summary>
    public ConfigFile DecodeAs(ConsulVersion version, FindingBag findings) => Decode(Source, Raw, findings, version);

    /// <summary>Whether it configures another program, such as Nomad, outside a directory of Consul.</summary>
    public static bool BelongsToAnotherProgram(SourceText source) =>
        !source.Path.Contains("consul.d/", StringComparison.Ordinal)
        && ConfigText.Read(source, new FindingBag()) is { } raw
        && IsOfAnotherProgram(raw, source.Path);

    /// <summary>Consul skips an empty file in any format.</summary>
    private static MapValue? Parse(SourceText source, FindingBag findings) =>
        source.Text.Length == 0 ? MapValue.Empty : ConfigText.Read(source, findings);

    /// <summary>Import reads such a file, but its program doesn't.</summary>
    internal static void ReportByteOrderMark(SourceText file, string program, FindingBag findings) =>
        findings.Add(
            ConfigText.FormRule,
            new SourceSpan(file, 1, 1, 1),
            file.MarkedEncoding is UTF8Encoding
                ? $"{program} rejects a file that starts with a byte order mark."
                : $"{program} rejects a file in {file.MarkedEncoding!.WebName.ToUpperInvariant()}.",
            "Save it as UTF-8 without a byte order mark."
        );

    private static ConfigFile Decode(SourceText file, MapValue raw, FindingBag findings, ConsulVersion? version = null)
    {
        if (file.MarkedEncoding is not null)
            ReportByteOrderMark(file, "Consul", findings);
        var decoder = new ConfigDecoder(findings, file.Path.EndsWith(".json", StringComparison.Ordinal), version);
        return new(file, decoder.Decode(raw, "")) { Raw = raw };
    }

    /// <summary>
    /// Decodes a service for the API. Findings about its form are dropped, because the API accepts spellings that files
    /// can't have.
    /// </summary>
    private static MapValue DecodeForApi(MapValue raw, FindingBag findings)
    {
        var all = new FindingBag();
        var service = new ConfigDecoder(all).Decode(raw, "service.");
        foreach (var finding in all.Findings.Where(f => f.Rule != ConfigText.FormRule))
            findings.Add(finding);
        return service;
    }

    private static bool LooksLikeConfig(SourceText source) =>
        source.Path.Contains("consul.d/", StringComparison.Ordinal)
        || MainFileKeys
            .Except(AmbiguousKeys)
            .Add("encrypt")
            .Any(k => source.Text.Contains(k, StringComparison.Ordinal));

    private static void ReportSyntax(SourceText source, FindingBag unread, FindingBag findings)
    {
        if (TemplateText.IsIn(source.Text))
        {
            findings.Add(
                ImportRules.Todo,
                new SourceSpan(source, 1, 1, 1),
                "Import doesn't run this template, so the agent's role and settings may be wrong.",
                "Import the rendered file from a host."
            );
            return;
        }

        findings.Add(unread);
    }

    /// <summary>
    /// Whether the file configures a program that isn't an agent. A block <c>server</c> shows that, because Consul's
    /// own <c>server</c> is true or false. A file with only keys that Consul and Nomad share is judged by its path.
    /// </summary>
    private static bool IsOfAnotherProgram(MapValue raw, string path)
    {
        // Beside a key that only an agent has, a strange one is a mistake.
        if (raw.Entries.Any(entry => IsOnlyInMainFile(entry.Key)))
            return false;
        if (OtherBlocks.Any(key => BlocksAt(key).Any()) || IsOfMonitor(raw))
            return true;
        // An agent accepts and ignores this block, so that Enterprise's snapshot agent can share its directory.
        if (raw.Entries is [{ Key: "snapshot_agent" }])
            return true;
        // Other programs describe their connection to Consul in a block `consul`.
        var consulsOwnKeys = AgentKeys.Instance.GetChildren("consul.");
        if (BlocksAt("consul").Any(block => consulsOwnKeys.All(key => block[key.Name] is null)))
            return true;
        return IsPathOfNomad(path) && !raw.Entries.Any(entry => DefinitionKeys.Contains(entry.Key));

        IEnumerable<MapValue> BlocksAt(string key) => raw[key] is { } value ? Maps(value) : [];

        static bool IsOnlyInMainFile(string key) => MainFileKeys.Contains(key) && !AmbiguousKeys.Contains(key);
    }

    private static bool IsOfMonitor(MapValue raw) => MonitorKeys.Any(key => raw[key] is not null);

    private static bool IsPathOfNomad(string path)
    {
        var names = path.Split('/');
        var directories = names[..^1];
        return names[^1].StartsWith("nomad", StringComparison.OrdinalIgnoreCase)
            || directories.Contains("nomad.d")
            || directories is [.., "etc", "nomad"];
    }

    /// <summary>
    /// Whether most keys are an agent's. ACL policies also have <c>service</c> and <c>acl</c>, with another meaning.
    /// </summary>
    private static bool IsConfig(MapValue raw) => raw.Entries.Count(IsAgentKey) * 2 >= raw.Entries.Length;

    /// <summary>Whether Consul has the key. A block must also be empty, or have a key that Consul knows.</summary>
    private static bool IsAgentKey(Entry entry)
    {
        if (ConfigDecoder.KeyOf("", entry.Key) is not { } key)
            return false;
        if (key.ChildPrefix is not { } prefix || key.Children.IsEmpty)
            return true;
        var hasFreeNames = key.Type == "map<string,object>";
        return Maps(entry.Value).Any(block => hasFreeNames || block.IsEmpty || block.Entries.Any(IsKnown));

        bool IsKnown(Entry inner) => ConfigDecoder.KeyOf(prefix, inner.Key) is not null;
    }

    /// <summary>Whether it is a service for the API, as people send it with <c>curl</c>.</summary>
    private static bool IsService(MapValue raw) =>
        raw.Entries.Any(e => ConfigDecoder.KeyOf("service.", e.Key) is { Name: "name" or "id" })
        && raw.Entries.Any(e =>
            ConfigDecoder.KeyOf("service.", e.Key) is { Name: "port" or "address" or "check" or "checks" or "tags" }
        )
        && raw.Entries.All(e => ConfigDecoder.KeyOf("service.", e.Key) is not null);

    private static IEnumerable<MapValue> Maps(Value value) =>
        value switch
        {
            MapValue map => [map],
            ListValue { Items.IsEmpty: true } => [MapValue.Empty],
            ListValue list => list.Items.OfType<MapValue>(),
            ScalarValue or SecretValue or PendingMerge => [],
        };
}
