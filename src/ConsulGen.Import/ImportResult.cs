using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Import;

/// <summary>
/// Creates an inventory from the configuration files of agents. It reads them as Consul does, and writes short text
/// with inheritance, ranges and derived values.
/// </summary>
public sealed class ImportResult
{
    /// <summary>Only <c>import</c> needs the inventory, and shortening it takes long.</summary>
    private readonly Lazy<MapValue> _root;

    private ImportResult(
        IReadOnlyCollection<SourceText> files,
        ImmutableArray<ImportedHost> agents,
        Func<MapValue> createRoot,
        ImmutableArray<ImportNote> notes,
        ImportCount count
    )
    {
        Files = files;
        Agents = agents;
        _root = new(createRoot);
        Notes = notes;
        Count = count;
    }

    public IReadOnlyCollection<SourceText> Files { get; }

    /// <summary>The agents as their files describe them, without what was assumed.</summary>
    public ImmutableArray<ImportedHost> Agents { get; }

    /// <summary>The inventory as YAML. Empty if no agent was found.</summary>
    public string Inventory => Root.IsEmpty ? "" : YamlWriter.Write(Root, Comment, forEditing: true);

    /// <summary>The content of <see cref="Inventory"/>.</summary>
    public MapValue Root => _root.Value;

    /// <summary>The first lines of <see cref="Inventory"/>, with the to-dos.</summary>
    public string Comment => ImportNote.Comment(Notes);

    /// <summary>What couldn't be imported, and what was assumed.</summary>
    public ImmutableArray<ImportNote> Notes { get; }

    public ImportCount Count { get; }

    /// <summary>The secrets that the files contain.</summary>
    public IReadOnlySet<string> Secrets { get; private init; } = ImmutableHashSet<string>.Empty;

    /// <inheritdoc cref="SecretReferences.Values"/>
    internal Dictionary<SecretValue, string> Values { get; private init; } = [];

    /// <inheritdoc cref="SecretReferences.Sources"/>
    internal MapValue Sources { get; private init; } = MapValue.Empty;

    /// <summary>The notes, one for each position.</summary>
    internal IReadOnlyList<Finding> Findings { get; private init; } = [];

    /// <inheritdoc cref="HostReader.Unresolved"/>
    internal IReadOnlyList<Finding> Unresolved { get; private init; } = [];

    public int Hosts => Agents.Length;

    /// <inheritdoc cref="InventoryWriter.LacksManagementToken"/>
    public bool LacksManagementToken => InventoryWriter.LacksManagementToken(Agents);

    /// <summary>Whether a file in any format has settings or a command of an agent.</summary>
    public static bool MentionsAgent(string text) => UnreadFiles.MentionsAgent(text);

    /// <summary>
    /// Finds the agents in configuration files and units. What can't be read or converted becomes a note.
    /// </summary>
    /// <param name="files">In ordinal order of their paths.</param>
    /// <param name="version">Overrides the version that the files show.</param>
    /// <param name="unread">A sentence about each file that couldn't be read. Each becomes a to-do.</param>
    public static ImportResult FromFiles(
        IReadOnlyCollection<SourceText> files,
        ConsulVersion? version = null,
        IEnumerable<string>? unread = null
    )
    {
        var findings = FindingBag.ForAgentFiles();
        foreach (var reason in unread ?? [])
            findings.Add(ImportRules.Todo, SourceSpan.None, reason, "If an agent reads it, add its settings.");
        // Git on Windows adds carriage returns, which would end a continued line.
        files = [.. files.Select(f => f.WithText(f.Text.Replace("\r\n", "\n", StringComparison.Ordinal)))];
        var (collected, others) = CollectedHost.Read(files, findings);
        var found = FoundFiles.Read(others, findings);
        var reader = new HostReader(findings);
        var agents = collected.Concat(AgentFinder.Find(found, findings));
        var hosts = reader.Read([.. agents.Select(agent => agent with { GivenVersion = version })]);
        if (hosts.Length > Limits.Hosts || hosts.Count(h => h.IsServer) > Limits.Servers)
        {
            Limits.Report(
                findings,
                hosts[0].Span,
                $"{Limits.Count(Limits.Hosts)} hosts, or {Limits.Count(Limits.Servers)} servers",
                "Import one cluster at a time."
            );
            hosts = [];
        }

        var count = ImportCount.Create(
            [.. found.Configs, .. collected.SelectMany(a => a.Files)],
            [.. found.Launches, .. collected.Select(a => a.Launch!)],
            hosts,
            findings
        );
        if (hosts.IsEmpty)
            return new ImportResult(files, hosts, () => MapValue.Empty, ImportNote.FromFindings(findings), count)
            {
                Findings = findings.Findings,
            };

        // The result keeps the hosts without assumed versions, so that assumptions don't count as differences to
        // another inventory.
        var known = hosts;
        hosts = Assumptions.AddReleases(hosts, findings);
        var notes = ImportNote.FromFindings(findings);
        var sources = reader.Secrets.Sources;
        return new ImportResult(files, known, CreateRoot, notes, count)
        {
            Secrets = reader.Secrets.Texts,
            Unresolved = reader.Unresolved.Findings,
            Values = reader.Secrets.Values,
            Sources = sources,
            Findings = findings.Findings,
        };

        MapValue CreateRoot() => InventoryWriter.Create(hosts, Assumptions.InferFederation(hosts), sources);
    }

    /// <summary>
    /// The values that the files have where an inventory refers to secrets. The names of these secrets don't matter.
    /// </summary>
    public IEnumerable<(Agent Agent, SecretValue Secret, string Value)> FindSecrets(Topology topology) =>
        from agent in topology.Agents
        join host in Agents on (agent.Datacenter, agent.Name) equals (host.Datacenter, host.Name)
        from found in Pair(agent.Config, host.Agent)
            .Concat(agent.Services.SelectMany(s => Pair(s.Definition, host.Services[s.Id])))
        select (agent, found.Secret, found.Value);

    private IEnumerable<(SecretValue Secret, string Value)> Pair(Value wanted, Value? imported) =>
        (wanted, imported) switch
        {
            (SecretValue secret, SecretValue old) when Values.TryGetValue(old, out var value) => [(secret, value)],
            (MapValue a, MapValue b) => a.Entries.SelectMany(e => Pair(e.Value, b[e.Key])),
            (ListValue a, ListValue b) => a.Items.Zip(b.Items).SelectMany(i => Pair(i.First, i.Second)),
            _ => [],
        };
}
