using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>A program that uses the agent of its host: an entry of <c>apps</c>, or an Envoy.</summary>
/// <param name="Settings">With the preset's defaults, after placeholders are expanded.</param>
public sealed record App(string Name, SourceSpan Span, AppPreset Preset, MapValue Settings)
{
    /// <summary>Stands for the app's token in its files. <c>install.sh</c> replaces it.</summary>
    public const string TokenMark = "@token@";

    internal const string CaFileName = "ca.pem";

    /// <summary>The only user who can read its token.</summary>
    public string User => Settings.Text("user") ?? "root";

    /// <summary>
    /// The files of its preset, merged with its own, by name. Each has a built-in <c>template</c> or a <c>text</c>, and
    /// maybe an <c>action</c>.
    /// </summary>
    internal MapValue Files => Merge.Maps(Preset.Files, Settings.Map("files"));

    /// <summary>The <c>text</c> of its own files, by their names.</summary>
    internal ImmutableDictionary<string, AppTemplate> OwnFiles { get; init; } =
        ImmutableDictionary<string, AppTemplate>.Empty;

    public bool HasOwnFiles => !OwnFiles.IsEmpty;

    internal AppTemplate? OwnPolicy { get; init; }

    public AclGrant Grant => new(Name, Span, Settings);

    /// <summary>The name of its token among a host's secrets. No secret of the inventory has a colon.</summary>
    public string SecretName => "app:" + Name;

    /// <summary>Hosts that must not all restart together: those with this app, and those of its cluster.</summary>
    public IEnumerable<string> Groups =>
        Preset.GroupBy is { } key ? [$"app:{Name}", $"app:{Name}:{Settings.Text(key)}"] : [$"app:{Name}"];

    /// <summary>The services that it registers itself.</summary>
    public IEnumerable<string> ServiceNames => AppService.FromApp(this).Select(service => service.Name);

    /// <summary>Whether its <c>uses</c> or its preset says that it reads keys.</summary>
    public bool ReadsKeys => Preset.ReadsKeys || Settings.At("uses", "keys") is ListValue { Items.IsEmpty: false };

    /// <summary>The key prefix of its data. Null if its preset has none, and empty for another storage.</summary>
    public string? FindStatePrefix(Agent agent) =>
        Preset.StatePrefix?.Render(Variables(agent, false), Escapes.ForPath(".hcl"), null).Text;

    /// <summary>Whether it has a lock in Consul. An app with another storage has its lock there too.</summary>
    public bool HoldsLock(Agent agent) => Preset.HoldsLock && FindStatePrefix(agent) is not "";

    /// <summary>Its settings, with a checksum in place of the text of each file, which may contain a secret.</summary>
    public MapValue HideTexts()
    {
        var settings = Settings;
        foreach (var (name, file) in OwnFiles)
        {
            var text = $"checksum {new Content(file.Source.Text).Hash[..16]}";
            var checksum = new ScalarValue(ScalarKind.String, text) { Origin = file.Source.Origin };
            settings = Merge.Maps(settings, MapValue.Nest(["files", name, "text"], checksum));
        }

        return settings;
    }

    public string DirectoryOn(Agent agent) => $"/etc/{agent.Install.Unit}-apps/{Name}";

    /// <summary>
    /// The app's copy of the CA, because it can't read the agent's directory. Null if the API has no TLS, or if
    /// ConsulGen doesn't have the CA.
    /// </summary>
    public string? CaCopyOn(Agent agent) =>
        HttpApi.FromAgent(agent) is { Ca: not null, CaIsDirectory: false } && !agent.HasExternalCertificates
            ? $"{DirectoryOn(agent)}/{CaFileName}"
            : null;

    /// <summary>Whether a program that uses the API over HTTPS expects gRPC on <c>ports.grpc_tls</c>.</summary>
    /// <remarks>client/fingerprint/consul.go of Nomad chooses the port by the API's scheme.</remarks>
    public static bool NeedsGrpcTlsPort(Agent agent) =>
        agent.Version.Has(Feature.GrpcTlsPort) && HttpApi.FromAgent(agent) is { HasTls: true, Socket: null };

    /// <summary>The CA file for gRPC. Without one, <c>consul connect envoy</c> uses no TLS on Nomad's socket.</summary>
    public string? FindGrpcCa(Agent agent) =>
        CaCopyOn(agent) ?? (agent.Tls.Find(TlsSettings.Grpc, "ca_file") is { IsSet: true } ca ? $"{ca.Value}" : null);

    /// <summary>The rules of its preset, and then its own valid ones, as HCL. Empty if it has none.</summary>
    public string RenderPolicy(Agent agent) =>
        RenderPresetPolicy(agent) + string.Concat(ReadOwnRules(agent, new FindingBag()).Select(rule => rule.ToHcl()));

    /// <summary>Renders its own <c>policy</c>, and reports mistakes at their positions in the inventory.</summary>
    /// <returns>Without the rules that its preset has too.</returns>
    internal List<AclRule> ReadOwnRules(Agent agent, FindingBag findings)
    {
        if (OwnPolicy is not { } policy)
            return [];
        var variables = Variables(agent, hasToken: false).Without("token");
        var (text, problems) = policy.Render(variables, Escapes.ForPath(".hcl"));
        foreach (var problem in problems)
            AppTemplate.Report(policy.Source, problem, findings);
        if (string.IsNullOrWhiteSpace(text))
            return [];

        var rendered = new SourceText("policy.hcl", text);
        var mistakes = new FindingBag();
        var inherited = AclRuleReader.ReadFile(new SourceText("preset", RenderPresetPolicy(agent)), new FindingBag());
        var rules = AclRuleReader
            .ReadFile(rendered, mistakes, agent.Version.IsEnterprise)
            .ExceptBy(inherited.Select(rule => rule.ToHcl()), rule => rule.ToHcl())
            .ToList();
        AclRuleReader.ReportContradictions([.. inherited.Where(rule => rule.Label is null), .. rules], mistakes);
        foreach (var mistake in mistakes.Findings)
            findings.Add(mistake with { Span = policy.Locate(mistake.Span.Text) });
        return rules;
    }

    private string RenderPresetPolicy(Agent agent) =>
        Preset.Policy?.Render(Variables(agent, hasToken: true), Escapes.ForPath(".hcl"), null).Text ?? "";

    /// <summary>The ACL objects of its preset, in the keys of the inventory's <c>acl</c>.</summary>
    public MapValue RenderAcl(Agent agent) =>
        Preset.Acl?.Render(Variables(agent, hasToken: true), Escapes.Yaml, null).Text is { } text
            ? (MapValue)AppPreset.MoveTo(AppPreset.ReadYaml(text), new Origin(Span, new(LevelKind.App, Name)))
            : MapValue.Empty;

    /// <summary>What its templates can use: the app's settings, and facts about its agent.</summary>
    internal MapValue Variables(Agent agent, bool hasToken)
    {
        var api = HttpApi.FromAgent(agent);
        var grpc = agent.Ports.Grpc.IsOpen ? Listening.LocalAddressOf(agent, "grpc") ?? agent.Address : null;
        var grpcCa = NeedsGrpcTlsPort(agent) && agent.Ports.GrpcTls.IsOpen ? FindGrpcCa(agent) : null;
        var grpcTls = grpcCa is null ? null : Listening.LocalAddressOf(agent, "grpc_tls") ?? agent.Address;
        (string Name, string? Text)[] facts =
        [
            ("name", Name),
            ("directory", DirectoryOn(agent)),
            ("token", hasToken ? TokenMark : null),
            ("node_name", agent.NodeName),
            ("host", agent.Address.Contains(':', StringComparison.Ordinal) ? $"[{agent.Address}]" : agent.Address),
            ("consul_version", agent.Version.ToString()),
            ("api_url", api?.Address),
            ("api_scheme", api?.Address.Split("://")[0]),
            ("api_address", api?.Address.Split("://")[^1]),
            ("ca_file", CaCopyOn(agent) ?? api?.Ca),
            ("grpc_address", grpc is null ? null : Address.WithPort(grpc, agent.Ports.Grpc)),
            ("grpc_tls_address", grpcTls is null ? null : Address.WithPort(grpcTls, agent.Ports.GrpcTls)),
            ("grpc_ca_file", grpcCa),
        ];
        var values = facts.Select(f =>
            (f.Name, (Value)(f.Text is null ? new ScalarValue(ScalarKind.Null, "null") : ScalarValue.From(f.Text)))
        );
        return Merge.Maps(Settings.Without("files", "policy"), MapValue.Derived(values));
    }
}
