using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <summary>
/// An inventory with the files that belong to it: its exported hosts, its secrets and its bundle. It reads the
/// inventory once, decides what changes, and writes nothing before <see cref="Save"/>.
/// </summary>
internal sealed class Workspace : IDisposable
{
    private readonly WorkspaceOptions _options;
    private readonly CliContext _context;
    private readonly List<SourceText> _exports;
    private readonly Bundle _bundle;

    /// <summary>Whether the bundle differs from its directory, or null before they are compared.</summary>
    private bool? _bundleDiffers;

    /// <summary>The file that <see cref="RecordExport"/> has changed, if it has.</summary>
    private string? _sumFile;

    /// <summary>Null if the inventory needs no secrets, or if they are used as they are.</summary>
    private SecretsTransaction? _transaction;

    private Workspace(WorkspaceOptions options, CompiledInventory inventory, Bundle bundle, CliContext context)
    {
        _options = options;
        _context = context;
        _bundle = bundle;
        _exports = [.. inventory.HostExports.Where(export => !IsOnDisk(export))];
        Inventory = inventory;
    }

    public CompiledInventory Inventory { get; }

    public Topology Topology => Inventory.Topology;

    public GitSession Git => _context.Git;

    public string BundleDirectory => LocalPath.Join(_options.Output, Topology.Name);

    public SecretsArguments Secrets =>
        new(Topology, _options.Inventory, _options.Secrets, _options.VaultPasswordFile)
        {
            IsSameCluster = _options.SameCluster,
        };

    public string SecretsDirectory => Secrets.Directory;

    /// <summary>What <see cref="Save"/> changes in the secrets. Empty if they are used as they are.</summary>
    public SecretsUpdate SecretsUpdate { get; private set; } = new();

    /// <summary>The vault of that update, which has already asked for its password. Null if it has none.</summary>
    public AnsibleVault? Vault => _transaction?.Vault;

    public bool IsSaved { get; private set; }

    /// <summary>The files and directories that <see cref="Save"/> changes.</summary>
    /// <remarks>Before that, the bundle is among them only after <see cref="CompareBundle"/>.</remarks>
    public IEnumerable<string> ChangedPaths
    {
        get
        {
            foreach (var export in _exports)
                yield return export.Path;
            if (_sumFile is not null)
                yield return _sumFile;
            if (_bundleDiffers is true)
                yield return BundleDirectory;
            if (SecretsUpdate.Files.Count > 0 && !DeletesOnlyKeptSecrets)
                yield return SecretsDirectory;
        }
    }

    /// <summary>Whether the update only finishes what <c>prepare</c> has left for the deployment.</summary>
    private bool DeletesOnlyKeptSecrets =>
        _options.DeploysRemovals
        && SecretsUpdate.Changes is [_, ..] changes
        && changes.All(change => change.Action == SecretAction.Deleted)
        && Secrets.KeepsUnused(_context.Git);

    /// <summary>Exports the hosts again, and updates the secrets in memory.</summary>
    /// <param name="mayCreateSecrets">Whether the topology may get its first secrets.</param>
    /// <exception cref="DeployException">The inventory or the secrets have a problem.</exception>
    public static Workspace Prepare(WorkspaceOptions options, Func<Topology, bool> mayCreateSecrets, CliContext context)
    {
        var workspace = Compile(options, exportsHosts: true, context);
        VersionPin.Check(workspace.BundleDirectory, options.AllowDowngrade);
        workspace.RequireOwnBundle();
        try
        {
            workspace.UpdateSecrets(mayCreateSecrets(workspace.Topology));
            return workspace;
        }
        catch
        {
            workspace.Dispose();
            throw;
        }
    }

    /// <summary>Uses the hosts and the secrets as they are on disk, and the bundle as the inventory says.</summary>
    /// <exception cref="DeployException">The inventory has errors.</exception>
    public static Workspace Open(WorkspaceOptions options, CliContext context) =>
        Compile(options, exportsHosts: false, context);

    /// <param name="what">A command or an option.</param>
    /// <param name="advice">What to do instead, as sentences.</param>
    /// <exception cref="InputException">The team's own tools install the hosts.</exception>
    public void RequireSsh(string what, string advice)
    {
        if (Topology.Deploy.HasExternalHosts)
            throw new InputException($"{what} needs SSH, but the inventory has `deploy.hosts: external`. {advice}");
    }

    /// <summary>Compares the bundle with its directory, for a command that asks before it saves.</summary>
    /// <exception cref="DeployException">The directory has foreign files.</exception>
    public void CompareBundle()
    {
        _context.Progress.Begin("Comparing file");
        NoteChanges(new BundleWriter(_options.Output, _context.Git, _ => _context.Progress.Count()).Compare(_bundle));
    }

    /// <summary>Writes a vendored bundle below a private directory, for the engine. Returns its path.</summary>
    public string StageBundle(string directory)
    {
        var bundle = Inventory.Build(new DeployEmitter(), vendor: true)!;
        new BundleWriter(directory, _context.Git).Write(bundle, force: false);
        return Path.Join(directory, Topology.Name);
    }

    /// <summary>The text of each file of secrets that <see cref="Save"/> writes. Null deletes it.</summary>
    public JsonObject ListUnsavedSecrets() =>
        new(SecretsUpdate.Files.Select(file => KeyValuePair.Create(file.Key, (JsonNode?)file.Value)));

    /// <summary>Writes the secrets first, because nothing could create them again.</summary>
    public void Save()
    {
        RequireOwnBundle();
        if (_transaction is not null)
            ThrowIfAny(_transaction.Save(SecretsUpdate));
        Dispose();
        foreach (var export in _exports)
        {
            LinkPolicy.CheckToWrite(export.Path);
            FileContent.WriteText(export.Path, export.Text);
        }

        if (_bundleDiffers is not false)
            NoteChanges(new BundleWriter(_options.Output, _context.Git).Write(_bundle, force: false));
        IsSaved = true;
    }

    /// <summary>Lets the gate know that the saved exports fit Ansible's files, also if they haven't changed.</summary>
    public void RecordExport()
    {
        if (AnsibleSources.Find(Inventory, _options.Output, _context.Git) is { } sources && sources.RecordExport())
            _sumFile = sources.SumFile;
    }

    /// <summary>What to do with the saved files, as sentences. Empty if none were saved.</summary>
    public string DescribeSaved(bool mayCommit)
    {
        if (!IsSaved)
            return "";
        // Secrets without encryption must stay out of Git.
        var hasPlainSecrets = _transaction is { IsEncrypted: false } && ChangedPaths.Contains(SecretsDirectory);
        var forGit = ChangedPaths.Where(path => !hasPlainSecrets || path != SecretsDirectory).ToList();
        var sentences = new List<string>();
        if (forGit.Count > 0)
            sentences.Add($"{(mayCommit ? "Commit" : "This run has updated")} {string.Join(", ", forGit)}.");
        if (hasPlainSecrets)
            sentences.Add($"Back up {SecretsDirectory}.");
        return string.Join(' ', sentences);
    }

    /// <summary>Releases the lock of the secrets.</summary>
    public void Dispose() => _transaction?.Dispose();

    /// <param name="exportsHosts">False to use the exported hosts as they are.</param>
    private static Workspace Compile(WorkspaceOptions options, bool exportsHosts, CliContext context)
    {
        if (options.Inventory == "-")
            throw new InputException("This command can't read the inventory from standard input. Name its file.");
        LinkPolicy.Check(options.Output);
        context.Progress.Begin("Checking the inventory");
        _ = Task.Run(BundleBuilder.LoadTemplates);
        var input = InventoryInput.Read(options.Inventory, context);
        var origins = new SecretOrigins(context.Git, options.Output, options.Secrets);
        AnsibleExporter? export = exportsHosts ? Export : null;
        var result = InventoryCompiler.Compile(input, new() { ExportHosts = export, SecretOrigins = origins });
        if (result is CompiledInventory { HasErrors: false } inventory)
        {
            var bundle = BundleLocation.Build(inventory, options.Inventory, options.Output)!;
            var workspace = new Workspace(options, inventory, bundle, context);
            workspace.Secrets.RequireOwn(context);
            return workspace;
        }

        new TextFormat(context.UseColor(options.Color)).Write([result], context.Out);
        context.Out.Flush();
        const string Message = "The inventory has errors. Nothing was changed.";
        throw result is UnreadableInput ? new InputException(Message) : new DeployException(Message);

        string Export(AnsibleInput ansible)
        {
            var hosts = AnsibleExport.Run(ansible, options.VaultPasswordFile, context);
            AnsiblePlaybookVariables.RequireDecision(input, ansible, hosts, options.VaultPasswordFile, context);
            return hosts;
        }
    }

    /// <summary>Whether the file has this text. Git can have converted its line ends.</summary>
    private static bool IsOnDisk(SourceText file) =>
        new FileInfo(file.Path) is { Exists: true, Length: <= Limits.Bytes }
        && File.ReadAllText(file.Path).ReplaceLineEndings() == file.Text.ReplaceLineEndings();

    private void RequireOwnBundle() => Secrets.RequireOwnBundle(_options.Output, _context);

    private void NoteChanges(BundleChanges changes)
    {
        _bundleDiffers = !changes.IsUpToDate;
        var foreign = changes.ListForeignFiles();
        if (foreign.Count == 0)
            return;
        var build = Shell.Line("consulgen", "build", _options.Inventory, "-o", _options.Output, "--force");
        throw new DeployException(
            $"{BundleDirectory} has files that no build wrote: {HostNames.Short(foreign)}. Move them to `files` in the "
                + $"inventory, or delete them with `{build}`."
        );
    }

    private void UpdateSecrets(bool mayCreate)
    {
        if (Topology.RequiredSecrets.IsEmpty || _options.NoSecrets)
            return;
        var request = Secrets.CreateRequest(_context) with
        {
            NewCluster = mayCreate,
            RepairCommand = Secrets.FormatPrepareCommand(_options.Output),
        };
        if (!_options.RenewsEarly)
            request = request with { RenewBefore = TimeSpan.Zero };
        if (_options.DeploysRemovals)
            request = request with { KeepsUnused = false };
        _transaction = new SecretsTransaction(Secrets, _context);
        SecretsUpdate = _transaction.Prepare(request);
        ThrowIfAny(SecretsUpdate.Problems);
    }

    private static void ThrowIfAny(IReadOnlyList<SecretsProblem> problems)
    {
        if (problems.Count == 0)
            return;
        var lines = SecretsReport.DescribeProblems(problems).ToList();
        throw new DeployException(lines[0], string.Join('\n', [.. lines[1..], "Nothing was changed."]));
    }
}
