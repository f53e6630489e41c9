using System.Diagnostics;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Import;

/// <summary>
/// Lints agents' own files. It gives the rules an inventory without inheritance, in which every value has the position
/// that it has in those files.
/// </summary>
public sealed class AgentLinter
{
    /// <summary>These rules are about inventories, or about files that ConsulGen writes.</summary>
    private static readonly ImmutableHashSet<string> InventoryRules =
    [
        "acl-undecided",
        "agent-uses-system-directory",
        "certificates-undecided",
        "external-binary-unset",
        "flag-configures-agent",
        "forbidden-character",
        "invalid-override",
        "invalid-path",
        "lookup-finds-nothing",
        "placeholder-in-key",
        "plaintext-secret",
        "public-address-without-firewall",
        "range-in-service-key",
        "remote-exec-without-token",
        "secret-in-bundle",
        "system-trust-store",
        "undeclared-service",
        "unused-secret",
    ];

    /// <summary>These rules need all servers of a cluster.</summary>
    private static readonly ImmutableHashSet<string> ClusterRules =
    [
        "auto-encrypt-refused",
        "bootstrap-expect-count",
        "bootstrap-missing",
        "even-server-count",
        "min-quorum-count",
        "no-servers",
        "single-server",
        "unknown-datacenter",
        "unknown-service",
    ];

    /// <summary>These rules need all servers, and the IP address of each host.</summary>
    private static readonly ImmutableHashSet<string> AddressRules = ["datacenter-not-joined", "retry-join-unreachable"];

    /// <summary>These rules need the tokens, which a committed bundle doesn't show.</summary>
    private static readonly ImmutableHashSet<string> TokenRules =
    [
        "agent-token-missing",
        "auto-encrypt-without-token",
        "dns-token-missing",
        "replication-token-missing",
        "service-token-missing",
        "watch-token-missing",
    ];

    private readonly ImportResult _import;

    private AgentLinter(ImportResult import) => _import = import;

    /// <summary>Runs the lint rules on imported agents. Findings have the positions in the agents' files.</summary>
    /// <returns>Null if the files have neither an agent nor a syntax error.</returns>
    public static Compilation? Run(ImportResult import, Profile profile)
    {
        var findings = FindingBag.ForAgentFiles();
        var all = import.Findings.Concat(ReadStrictly(import)).Distinct().ToList();
        foreach (var found in all)
            if (found.Rule is ConfigText.SyntaxRule or ConfigText.FormRule or ImportRules.IgnoredLine)
                findings.Add(found with { Rule = ConfigText.SyntaxRule });
            else if (found.Rule is ImportRules.UnknownKey or ImportRules.DuplicateServiceId or Limits.Rule)
                findings.Add(found);
            else if (found.Rule is ImportRules.InvalidDirective)
                findings.Add(found with { Severity = Severity.Error });
            else if (found.Rule is ImportRules.MisspelledDirective)
                findings.Add(found);
        foreach (var found in import.Unresolved.Where(f => f.Rule == ImportRules.Todo))
            findings.Add(ConfigText.SyntaxRule, found.Span, found.Message, "Render the template, and lint the result.");
        if (import.Hosts == 0 && findings.Findings.Count == 0)
            return null;

        // What a file with a syntax error sets is unknown, so nothing can be said about the agents that may read it.
        var broken = all.Where(f => f.Rule == ConfigText.SyntaxRule).Select(f => f.Span.Path).Distinct().ToList();
        var readable = import.Agents.RemoveAll(host => broken.Exists(path => MayRead(host.Found, path)));
        var hosts = Assumptions.AddReleases(readable, new FindingBag());
        StartConditions.Check(hosts, import, findings);
        CheckDataDirectories(hosts, import, findings);
        var skipped = InventoryRules;
        // A file with a syntax error can hide a server.
        if (!ShowsAllServers(hosts) || broken.Count > 0)
            skipped = skipped.Union(ClusterRules).Union(AddressRules);
        if (!hosts.All(h => Address.IsIP(h.Address)))
            skipped = skipped.Union(AddressRules);
        if (import.Agents.Any(h => h.Consul["version"] is null))
            skipped = skipped.Union(["known-bad-release", "server-can-lose-entries", "unmaintained-release"]);
        if (hosts.Any(host => host.Found.Host is { LacksSecrets: true }))
            skipped = skipped.Union(TokenRules);
        // The rules can't see a bundle's firewall, which decides who reaches the API.
        if (hosts.All(HasFirewall))
            skipped = skipped.Add("api-without-acl");
        var root = hosts.IsEmpty ? null : new AgentLinter(import).CreateInventory(hosts);
        return InventoryCompiler.CompileAgentFiles(root, import.Files, findings, Select, profile);

        ImmutableArray<Finding> Select(ImmutableArray<Finding> found)
        {
            found = found.RemoveAll(f => skipped.Contains(f.Rule));
            // A rule that finds the same mistake after the merge has the better advice.
            var explained = found
                .Where(f => f is { Severity: Severity.Error, Rule: not ConfigText.SyntaxRule })
                .Select(f => f.Span)
                .ToHashSet();
            return AgentFileFindings.Adapt(found.RemoveAll(IsExplained), hosts);

            bool IsExplained(Finding f) =>
                f is { Rule: ConfigText.SyntaxRule, Cause: ConfigDecoder.WrongType } && explained.Contains(f.Span);
        }
    }

    private static bool HasFirewall(ImportedHost host) =>
        host.Found.Host?.ExtraUnits.Any(unit => unit.EndsWith("-firewall.service", StringComparison.Ordinal)) is true;

    /// <summary>
    /// Reports agents without a data directory. This needs the agent's command and all of its files, because a flag or
    /// an unread file could set it.
    /// </summary>
    private static void CheckDataDirectories(IEnumerable<ImportedHost> hosts, ImportResult import, FindingBag findings)
    {
        if (import.Findings.Any(f => f is { Rule: ImportRules.Todo, Span.Exists: true }))
            return;
        foreach (var host in hosts.Where(h => h.Found.Launch?.Command.IsDev is false && h.Agent["data_dir"] is null))
            findings.Add(ConfigText.SyntaxRule, host.Span, "The agent has no data directory.", "Set `data_dir`.");
    }

    /// <summary>Reads each file as its agent's version does, also one that doesn't look like an agent's.</summary>
    private static IReadOnlyList<Finding> ReadStrictly(ImportResult import)
    {
        var findings = FindingBag.ForAgentFiles();
        var files =
            from agent in import.Agents.Select(host => host.Found)
            from file in agent.Files.Concat(agent.Launch?.Command.Fragments ?? [])
            where !file.IsForApi || agent.Files.Any(f => !f.IsForApi && f.DirectoryPath == file.DirectoryPath)
            select (File: file, Version: agent.Version ?? ConsulVersion.Newest);
        var distinct = files.DistinctBy(read => (read.File.Source, read.Version)).ToList();
        findings.ReadAll(distinct, (read, own) => read.File.DecodeAs(read.Version, own));
        foreach (var file in FindSkippedFiles(import))
            ConfigFile.ReadKnown(file, findings);
        return findings.Findings;
    }

    /// <summary>Tells whether a file is beside the agent's files, or elsewhere on its machine.</summary>
    private static bool MayRead(FoundAgent agent, string path) =>
        agent.Files.Any(f => f.DirectoryPath == ImportPath.ParentOf(path))
        || agent.Location.Host == ImportPath.FromPath(ImportPath.ParentOf(path)).Host;

    /// <summary>
    /// Whether the files describe all servers. They may not, because servers can share a file that has no address, and
    /// a directory can lack some servers.
    /// </summary>
    private static bool ShowsAllServers(ImmutableArray<ImportedHost> hosts)
    {
        var servers = hosts.Where(host => host.IsServer).ToList();
        return hosts.Length > 1 && servers.Count > 0 && servers.GroupBy(server => server.Datacenter).All(AreComplete);

        static bool AreComplete(IEnumerable<ImportedHost> servers) =>
            servers.Max(server => server.Agent.PositiveNumber("bootstrap_expect")) is { } expected
                ? expected <= servers.Count()
                : servers.All(server => Address.IsIP(server.Address));
    }

    /// <summary>
    /// The files that import skipped, but that Consul would read. Import skips what doesn't look like an agent's file,
    /// but Consul reads all files in its directory.
    /// </summary>
    internal static IEnumerable<SourceText> FindSkippedFiles(ImportResult import)
    {
        var read = import.Agents.SelectMany(h => h.Found.Files).Select(f => f.Path).ToHashSet(StringComparer.Ordinal);
        var directories = import.Agents.SelectMany(h => h.Found.Files.Select(f => f.DirectoryPath).Distinct());
        var own = directories.CountBy(d => d).Where(d => d.Value == 1).Select(d => d.Key).ToHashSet();
        // Files with a to-do count too, because a syntax error beside a dollar sign looks like a template.
        var todos = import.Findings.Where(f => f.Rule == ImportRules.Todo).Select(f => f.Span.Path).ToHashSet();
        var named = import.Agents.SelectMany(h => h.Found.Launch?.Command.Paths ?? []).ToHashSet();
        return import.Files
            .Where(f => AgentCommand.IsConfigFile(f.Path) && Path.GetFileName(f.Path) != CollectedHost.FactsFile)
            .Where(f => !read.Contains(f.Path))
            .Where(f => own.Contains(ImportPath.ParentOf(f.Path)) || todos.Contains(f.Path))
            .Where(f => IsInNamedDirectory(f) || !ConfigFile.BelongsToAnotherProgram(f));

        bool IsInNamedDirectory(SourceText file) =>
            ImportPath.FromPath(ImportPath.ParentOf(file.Path)).OnHost is { } directory && named.Contains(directory);
    }

    private static YamlMapping Map(SourceSpan span, params IEnumerable<(string Key, YamlNode Value)> entries) =>
        new(span, [.. entries.Select(e => new YamlEntry(Text(e.Value.Span, e.Key), e.Value))]);

    private static YamlScalar Text(SourceSpan span, string text) => new(span, text, plain: false);

    private YamlMapping CreateInventory(ImmutableArray<ImportedHost> hosts)
    {
        var span = hosts[0].Span;
        var federation = Assumptions.InferFederation(hosts);
        var shortened = hosts.Zip(DerivedValues.Without(hosts, federation)).ToList();
        var datacenters = ParallelWork
            .Select(shortened, pair => (Host: pair.First, Node: CreateHost(pair.First, pair.Second)))
            .GroupBy(h => h.Host.Datacenter)
            .Select(datacenter => (datacenter.Key, Nest(datacenter.GroupBy(h => h.Host.IsServer).Select(CreateRole))));
        return Map(
            span,
            ("federation", Text(span, InventoryWriter.NameOf(federation))),
            ("secrets", Convert(_import.Sources, span)),
            ("datacenters", Nest(datacenters))
        );

        static (string, YamlNode) CreateRole(IGrouping<bool, (ImportedHost Host, YamlMapping Node)> role) =>
            (
                role.Key ? "servers" : "clients",
                Nest(("hosts", Nest(role.Select(h => (h.Host.Name, (YamlNode)h.Node)))))
            );

        static YamlNode Nest(params IEnumerable<(string Key, YamlNode Value)> entries) =>
            Map(entries.First().Value.Span, entries);
    }

    /// <param name="shortened">Has a null for each derived key that the host's files lack.</param>
    private YamlMapping CreateHost(ImportedHost host, MapValue shortened)
    {
        // Files without an address can be only a part of the agent's settings.
        if (!Address.IsIP(host.Address))
            shortened = shortened.Without("bind_addr");
        var agent = MapValue.Sorted(host.Agent.Entries.Concat(shortened.Entries.Where(e => host.Agent[e.Key] is null)));
        // Turn off the derived `primary_datacenter`. The first datacenter would otherwise get a value that its files
        // don't have.
        agent = Merge.Maps(MapValue.Derived(("primary_datacenter", new ScalarValue(ScalarKind.Null, "null"))), agent);
        // Nothing is derived for a client whose servers the files don't show. Without a data directory, the files are
        // only a part of its settings, and another part can have the join list.
        if (!host.IsServer && agent["retry_join"] is null && agent["data_dir"] is not null)
            agent = Merge.Maps(MapValue.Derived(("retry_join", new ScalarValue(ScalarKind.Null, "null"))), agent);
        var address = host.Agent["advertise_addr"] ?? host.Agent["bind_addr"];
        return Map(
            host.Span,
            ("address", Text(address?.Span ?? host.Span, host.Address)),
            ("wan_address", new YamlScalar(host.Span, host.WanAddress ?? "null", plain: true)),
            ("managed", new YamlScalar(host.Span, host.IsWindows ? "false" : "true", plain: true)),
            ("consul", Convert(host.Consul, host.Span)),
            ("agent", Convert(agent, host.Span)),
            ("services", Convert(host.Services, host.Span)),
            ("systemd", Convert(MapValue.Derived(("Service", ReadUnit(host))), host.Span)),
            ("supervisor", Convert(StopSignal.ReadOption(host), host.Span))
        );
    }

    /// <summary>
    /// The unit's directives for the rules. <c>Type=notify</c> is left out for an agent that joins others, because
    /// Consul's packages have it, and it works there.
    /// </summary>
    private static MapValue ReadUnit(ImportedHost host)
    {
        var service = UnitReader.ReadService(host.Found.Launch?.UnitFiles ?? []);
        var joins = DefinitionKeys.IsSet(host.Agent, "retry_join") || DefinitionKeys.IsSet(host.Agent, "start_join");
        return joins && service.Text("Type") is "notify" ? service.Without("Type") : service;
    }

    /// <param name="around">The position for values that have none.</param>
    private YamlNode Convert(Value value, SourceSpan around)
    {
        var span = value.Span.Exists ? value.Span : around;
        return value switch
        {
            // Secrets get their real values back, because rules compare gossip keys and check the form of tokens.
            SecretValue secret => _import.Values.TryGetValue(secret, out var text)
                ? Text(span, text.Replace("${", "$${", StringComparison.Ordinal))
                : Map(span, ("secret", Text(span, secret.Name))),
            ScalarValue scalar => new YamlScalar(
                span,
                $"{EscapedPlaceholders.Escape(scalar)}",
                plain: scalar.Kind != ScalarKind.String
            ),
            ListValue list => new YamlSequence(span, [.. list.Items.Select(item => Convert(item, span))]),
            PendingMerge => throw new UnreachableException("An agent's files have no placeholders."),
            MapValue map => new YamlMapping(
                span,
                [
                    .. map.Entries.Select(e => new YamlEntry(
                        Text(e.KeySpan.Exists ? e.KeySpan : span, e.Key),
                        Convert(e.Value, span)
                    )),
                ]
            ),
        };
    }
}
