using System.Diagnostics;
using System.Runtime.InteropServices;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli.Commands;

/// <summary><c>import --api</c> and <c>import --hosts</c>. They change nothing in the cluster.</summary>
internal sealed class ClusterImport(ImportOptions options, CliContext context)
{
    private const int IdLength = 13;
    private const string HasErrors = "The inventory has errors.";

    /// <summary>The name of the inventory, and of the directory beside it for long rules and values.</summary>
    private readonly string? _name = Path.GetFileNameWithoutExtension(options.Output);

    private string InventoryDirectory => Path.GetDirectoryName(Path.GetFullPath(options.Output!))!;

    public int ImportFromApi()
    {
        var settings = ConsulEnvironment.ReadSettings(context);
        var clientContext = new ClientContext(context.Clock, context.Progress);
        var cluster = ClusterReader.Read(settings, clientContext, isForAudit: false);
        using var client = ApiClient.ForAddress(settings, clientContext);
        var live = CreateReader(paths => Task.WhenAll(paths.Select(client.GetJson)).Result, []);
        var local = cluster.Datacenters[0];
        var primary = ClusterInventory.FindPrimary(cluster);
        var hasAcls = local.Agents[0].Settings.Value!["acl.enabled"] == "true";
        var unreached = cluster.Datacenters.Where(d => !WasReached(d));
        live.Problems.AddRange(unreached.Select(d => $"Can't read {d.Name}. {d.RaftPeers.Problem}"));
        var primaryFirst = cluster.Datacenters.Where(WasReached).Select(d => d.Name).OrderBy(name => name != primary);
        live.Read([.. primaryFirst], options.Kv, hasAcls);
        // Consul 1.7 silently hides the queries that the token can't read, so check the token's rights.
        if (hasAcls && !client.MayRead("query"))
            live.Problems.Add($"Prepared queries may be missing. {TokenRights.DescribeMissing("query")}");
        if (local.Services.Problem is { } problem)
            live.Problems.Add($"Configuration entries may be missing. {problem}");

        var url = settings.Socket is { } socket
            ? "unix://" + LocalPath.GetFullPath(socket)
            : $"{settings.Url}".TrimEnd('/');
        List<(string, Value)> deploy = [("api", ScalarValue.From(url))];
        if (settings.Url is { Scheme: "http", IsLoopback: false })
            deploy.Add(("allow_http", ScalarValue.From(true)));
        var hosts = ClusterInventory.DescribeMembers(cluster);
        // The socket of `consulgen exec` is gone when that command ends.
        if (settings.Socket?.Contains("/consulgen-exec-", StringComparison.Ordinal) is true)
            context.Note("To deploy this inventory, set `deploy.api` to the address of the cluster's API.");
        else
            hosts = ClusterInventory.AddDeploy(hosts, deploy);
        hosts = ClusterInventory.AddIdentity(hosts, new(InventoryId.Choose(options.Output), ReadIds(client, primary)));
        return Finish(ClusterInventory.Create(hosts, "Imported by consulgen.\n", live), live);

        static bool WasReached(ObservedDatacenter d) => (d.Members.Value?.Count ?? d.RaftPeers.Value?.Count) > 0;
    }

    /// <param name="use">Gets the collected files. They have secrets, and are deleted afterwards.</param>
    public int Collect(Func<ImportInput, string, int> use)
    {
        EngineProcess.RequireUnix("`import --hosts`");
        var directory = Directory.CreateTempSubdirectory("consulgen-");
        PosixSignal[] signals = [PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGHUP];
        var registrations = Array.ConvertAll(signals, signal => PosixSignalRegistration.Create(signal, _ => Delete()));
        try
        {
            var playbook = Path.Join(directory.FullName, "collect.yml");
            var collected = Path.Join(directory.FullName, "hosts");
            File.WriteAllText(playbook, CollectedHost.Playbook);
            var variables = new JsonObject { ["consulgen_collected"] = collected }.ToJsonString();
            string[] arguments = ["-i", options.Hosts!, playbook, "-e", variables, .. options.Rest];
            context.Note($"Reading how Consul runs on the hosts of {options.Hosts}.");
            var result = context.Progress.Pause(() =>
                ExternalProgram.Run(new ProcessStartInfo("ansible-playbook", arguments))
            );
            // With 2 and 4, Ansible has tried each host, and the facts of those that have failed say so.
            if (Directory.Exists(collected) && result.ExitCode is not (0 or 2 or 4))
                throw new DeployException($"Ansible has stopped before it read all of {options.Hosts}.", result.Error);
            if (Directory.Exists(collected))
                return use(ImportInput.FromDirectory(collected), directory.FullName);
            var details = AnsibleVersion.ExplainFailure("ansible-playbook", result.Error);
            throw new DeployException($"Ansible has reached no host of {options.Hosts}.", details);
        }
        finally
        {
            Array.ForEach(registrations, registration => registration.Dispose());
            Delete();
        }

        void Delete()
        {
            if (Directory.Exists(directory.FullName))
                directory.Delete(recursive: true);
        }
    }

    /// <summary>Takes over the secrets, reads the objects through a server, and writes the inventory.</summary>
    /// <param name="directory">From <see cref="Collect"/>.</param>
    public int ImportFromHosts(ImportResult import, string directory)
    {
        var reading = PrepareReading(import, directory, secrets: null);
        var live = reading is null ? Fail(HasErrors) : ReadObjects(reading, import.Secrets);
        var hosts = Path.GetFullPath(options.Hosts!);
        var relative = LocalPath.GetRelativePath(InventoryDirectory, hosts);
        var root = ClusterInventory.AddDeploy(import.Root, ("ansible_inventory", ScalarValue.From(relative)));
        root = ClusterInventory.AddIdentity(root, new(InventoryId.Choose(options.Output), []));
        return Finish(ClusterInventory.Create(root, import.Comment, live), live);
    }

    /// <summary>Asks each running agent for its settings. It writes only below the directory.</summary>
    /// <param name="directory">From <see cref="Collect"/>.</param>
    public Dictionary<ImportedHost, Observation<JsonNode>> AskAgents(ImportResult import, string directory)
    {
        var hosts = import.Agents.Where(host => host.Found.IsRunning).ToList();
        var answers = new Dictionary<ImportedHost, Observation<JsonNode>>();
        var problem = HasErrors;
        try
        {
            if (PrepareReading(import, directory, Path.Join(directory, "secrets")) is { } reading)
            {
                using var workspace = Workspace.Open(reading, context);
                var paths = hosts.ConvertAll(host => $"@{host.Datacenter}/{host.Name}");
                var launcher = new Launcher(workspace, reading, context)
                {
                    Read = read => answers = hosts.Zip(read(paths)).ToDictionary(),
                };
                problem = launcher.Run("read").Errors.FirstOrDefault()?.Text;
            }
        }
        catch (DeployException e)
        {
            problem = e.Message;
        }

        return hosts.ToDictionary(host => host, host => answers.GetValueOrDefault(host, new(Problem: problem)));
    }

    /// <summary>Writes an inventory and secrets with which the engine can read the cluster.</summary>
    /// <param name="secrets">Their directory. Null for the default.</param>
    /// <returns>Null if that inventory has errors.</returns>
    private ImportOptions.Reading? PrepareReading(ImportResult import, string directory, string? secrets)
    {
        // Neither a to-do nor a mistake of the running cluster matters for reading it.
        var draft = Path.Join(directory, _name + ".yml");
        var hosts = Path.GetFullPath(options.Hosts!);
        var root = ClusterInventory.AddDeploy(import.Root, ("ansible_inventory", ScalarValue.From(hosts)));
        root = ClusterInventory.IgnoreRules(root, "only to read the cluster", f => f.Severity == Severity.Error);
        File.WriteAllText(draft, YamlWriter.Write(root));
        var compilation = InventoryCompiler.Compile(InventoryInput.Read(draft, context));
        if (compilation is CompiledInventory { Topology: var topology })
            TakeOverSecrets(topology, Path.Join(directory, "hosts"), secrets);
        if (compilation.HasErrors)
            return null;
        return new ImportOptions.Reading
        {
            Inventory = draft,
            Output = Path.Join(directory, "output"),
            Secrets = secrets,
            Rest = options.Rest,
        };
    }

    private LiveObjects ReadObjects(ImportOptions.Reading reading, IEnumerable<string> secrets)
    {
        using var workspace = Workspace.Open(reading, context);
        var topology = workspace.Topology;
        var launcher = new Launcher(workspace, reading, context);
        if (topology.RequiredSecrets.Clusters.Length > 1)
            return Fail("The hosts belong to several clusters.");
        LiveObjects? live = null;
        launcher.Read = read =>
        {
            live = CreateReader(read, secrets);
            live.Read(
                [.. PrimaryDatacenter.First(topology).Select(d => d.Name)],
                options.Kv,
                !topology.RequiredSecrets.Acl.IsEmpty
            );
        };
        var result = launcher.Run("read");
        return result.Errors is [var error, ..] ? Fail(error.Text) : live!;
    }

    /// <param name="secrets">Those in the agents' files.</param>
    private LiveObjects CreateReader(ApiReader read, IEnumerable<string> secrets)
    {
        var password = context.Variable("CONSUL_HTTP_AUTH")?.Split(':', 2).ElementAtOrDefault(1);
        string?[] own = [ConsulEnvironment.ReadToken(context.Variable), password];
        var earlier = File.Exists(options.Output)
            ? InventoryCompiler.Compile(InventoryInput.Read(options.Output, context), new() { Lint = false })
            : null;
        if (earlier is UnreadableInput && options.Kv.Any())
            throw new DeployException($"Can't read which keys {options.Output} has.", "Fix it, or delete it.");
        return new LiveObjects(read, NameDirectory())
        {
            EarlierKeys = (earlier as CompiledInventory)?.Topology.KvPairs ?? [],
            Secrets = new SecretGuess(secrets.Concat(own.OfType<string>())),
            SkipsValues = options.NamesOnly,
        };
    }

    /// <summary>Returns a result without objects, whose only problem has this cause.</summary>
    private static LiveObjects Fail(string cause) =>
        new(_ => [], null) { Problems = { $"Can't read the cluster's objects. {cause}" } };

    private void TakeOverSecrets(Topology topology, string collected, string? output)
    {
        if (topology.RequiredSecrets.IsEmpty)
            return;
        var arguments = new SecretsArguments(topology, options.Output!, output);
        arguments.RequireOwn(context);
        var request = arguments.CreateRequest(context) with { From = new LocalDirectory(collected) };
        using var transaction = new SecretsTransaction(arguments, context);
        var problems = transaction.Save(transaction.Prepare(request)).Select(problem => problem.Message).ToList();
        if (problems.Count > 0)
            throw new DeployException(
                "Can't take over the cluster's secrets. Nothing was written.",
                string.Join('\n', problems).Replace(collected, "the hosts", StringComparison.Ordinal)
            );
        if (output is null)
            context.Note($"The cluster's secrets are in {arguments.Directory}. Back it up.");
    }

    /// <summary>
    /// Names the directory for long rules and values. The name is a slug, because an inventory can't name hidden files.
    /// </summary>
    private string? NameDirectory() => _name is null ? null : Slug.Create(_name) + "-files";

    private int Finish(ClusterInventory inventory, LiveObjects live)
    {
        var isSecondImport = File.Exists(options.Output);
        // Keep the earlier inventory, because the next deployment would delete the objects that this one lacks.
        if (isSecondImport && live.Problems.Count > 0)
            throw new DeployException(
                $"The import is incomplete, so {options.Output} stays as it is.",
                string.Join('\n', live.Problems.Select(SafeText.Sanitize))
            );
        foreach (var (name, text) in inventory.Files)
        {
            var path = LocalPath.Join(InventoryDirectory, name);
            LinkPolicy.Check(path);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            ImportCommand.Write(path, text, options.Force);
        }

        ImportCommand.Write(options, inventory.Text, context);
        foreach (var note in inventory.Notes)
            context.Note(note);
        if (isSecondImport && inventory.Notes.Count > 0)
            context.Note("If ConsulGen manages an object that is left out now, keep it with `apply --release NAME`.");
        foreach (var problem in live.Problems)
            context.Error.WriteLine("consulgen: " + SafeText.Sanitize(problem));
        context.Note($"Imported {Quantity.Format(inventory.Objects, "object")}.");
        var files = inventory.Files.Count > 0 ? $" and the files in {NameDirectory()}" : "";
        if (inventory.Objects > 0)
            context.Note(
                $"ConsulGen can only guess which values are secret. Read {options.Output ?? "the inventory"}{files} "
                    + "before you commit."
                    + (options.Kv.Any() && !options.NamesOnly ? " To import no values of keys, add --names-only." : "")
            );
        if (options.Output is { } file)
            ImportCommand.NoteNextStep($"run: {Shell.Line("consulgen", "apply", file)}", inventory.Text, file, context);
        return live.Problems.Count > 0 ? ExitCode.GateFails : ExitCode.Ok;
    }

    /// <summary>Reads the start of the IDs of the mesh CA and of the servers. One of them usually lasts.</summary>
    private static ImmutableArray<string> ReadIds(ApiClient client, string datacenter)
    {
        var query = "?dc=" + Uri.EscapeDataString(datacenter);
        var roots = client.GetJson("connect/ca/roots" + query).Result.Value as JsonObject;
        var servers = client.GetJson("catalog/service/consul" + query).Result.Value as JsonArray ?? [];
        string[] ids = [$"{roots?["TrustDomain"]}", .. servers.OfType<JsonObject>().Select(s => $"{s["ID"]}")];
        return [.. ids.Where(id => id.Length >= IdLength).Select(id => id[..IdLength])];
    }
}
