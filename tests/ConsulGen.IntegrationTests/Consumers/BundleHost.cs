using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Security.Cryptography;

namespace ConsulGen.Tests.Consumers;

/// <summary>A host of an example's bundle: <c>BUNDLE/hosts/DATACENTER/NAME</c>.</summary>
internal sealed partial record BundleHost(string Bundle, string Datacenter, string Name)
{
    private static readonly Lazy<FrozenDictionary<string, Agent>> AgentsByKey = new(() =>
        (
            from inventory in ExampleBundles.Names
            let topology = ExampleBundles.Compile(inventory).Topology
            from agent in topology?.Agents ?? []
            select ($"{topology.Name}/{agent.Datacenter}/{agent.Name}", agent)
        ).ToFrozenDictionary(a => a.Item1, a => a.agent, StringComparer.Ordinal)
    );

    private static readonly ConcurrentDictionary<
        string,
        Lazy<(ScratchDirectory DirectoryPath, ProgramResult Ran)>
    > Installations = new(StringComparer.Ordinal);

    private static readonly Lazy<string> VendoredScript = new(() =>
    {
        var bundle = Inputs.Build(
            "{ deploy: { vendor: true }, datacenters: { dc1: { servers: { hosts: { s1: { address: 10.0.0.1 } } } } } }"
        );
        var path = Path.Join(AppContext.BaseDirectory, "install.sh");
        // Another test process can be running the script.
        File.WriteAllText($"{path}.{Environment.ProcessId}", bundle.Text("install.sh"));
        File.Move($"{path}.{Environment.ProcessId}", path, overwrite: true);
        return path;
    });

    /// <summary>The path of <c>install.sh</c>. It is the same for all bundles, and the examples leave it out.</summary>
    public static string Script => VendoredScript.Value;

    /// <summary>Gives a bundle the script that only <c>deploy.vendor</c> would add.</summary>
    public static void AddScript(string bundle)
    {
        var path = Path.Join(bundle, "install.sh");
        File.Copy(Script, path, overwrite: true);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(path, (UnixFileMode)0b111_101_101);
    }

    public static IReadOnlyList<string> Bundles { get; } = [.. ExampleBundles.Names];

    public static IReadOnlyList<BundleHost> All { get; } =
    [
        .. from bundle in Bundles
        let hosts = ExampleBundles.PathOf($"{bundle}/hosts")
        from datacenter in Children(hosts)
        from name in Children(Path.Join(hosts, datacenter))
        select new BundleHost(bundle, datacenter, name),
    ];

    /// <summary>One host for each different list of files.</summary>
    public static IReadOnlyList<BundleHost> Samples { get; } = [.. All.DistinctBy(h => (h.Bundle, h.Shape))];

    /// <summary>Such as <c>BUNDLE/DATACENTER/NAME</c>, for theories.</summary>
    public string Key => $"{Bundle}/{Datacenter}/{Name}";

    public string Conf => Path.Join(DirectoryPath, "install.conf");

    /// <summary>Null for a load balancer.</summary>
    public Agent? Agent => AgentsByKey.Value.GetValueOrDefault(Key);

    /// <summary>The paths of all files on the machine.</summary>
    public IEnumerable<string> Files =>
        Roots
            .SelectMany(
                root => Directory.EnumerateFiles(root, "*", Everything),
                (root, file) => LocalPath.WithSlashes(file[root.Length..])
            )
            .Order(StringComparer.Ordinal);

    private static EnumerationOptions Everything => new() { RecurseSubdirectories = true, AttributesToSkip = 0 };

    /// <summary>The paths without names and numbers.</summary>
    private string Shape => Numbers().Replace(string.Join('\n', Files).Replace(Name, "", StringComparison.Ordinal), "");

    private string DirectoryPath => ExampleBundles.PathOf($"{Bundle}/hosts/{Datacenter}/{Name}");

    private IEnumerable<string> Roots =>
        new[] { Path.Join(DirectoryPath, "rootfs"), Path.Join(DirectoryPath, HostFile.TemplateDirectory) }.Where(
            Directory.Exists
        );

    public static BundleHost Of(string key) => All.Single(h => h.Key == key);

    /// <summary>The hosts that have such a file, as data of a theory.</summary>
    public static TheoryData<string> With(Func<string, bool> file) =>
        [.. Samples.Where(h => h.Files.Any(file)).Select(h => h.Key)];

    public string Read(string path) =>
        File.ReadAllText(Roots.Select(root => Path.Join(root, path)).Single(File.Exists));

    /// <summary>The file as <see cref="Install"/> writes it: an app's file has the made-up token.</summary>
    public string WithToken(string path) =>
        Settings("app_file").Select(s => s.Split(' ', 3)).FirstOrDefault(s => s[2] == path) is [var app, ..]
            ? Read(path).Replace("@token@", Dummy(app), StringComparison.Ordinal)
            : Read(path);

    /// <summary>A setting in <c>install.conf</c>.</summary>
    public string Setting(string name) => Settings(name).FirstOrDefault("");

    private IEnumerable<string> Settings(string name) =>
        File.ReadLines(Conf)
            .Where(l => l.StartsWith(name + "=", StringComparison.Ordinal))
            .Select(l => l[(name.Length + 1)..]);

    /// <summary>Runs <c>install.sh</c> with made-up secrets.</summary>
    public ProgramResult Install(string root)
    {
        using var directory = new ScratchDirectory();
        var copied = Run.Program("cp", ["-a", DirectoryPath + "/.", directory.Path]);
        Assert.True(copied.ExitCode == 0, copied.Error);
        foreach (var file in Settings("secret_file"))
            directory.Write("rootfs/" + file[(file.IndexOf('/', StringComparison.Ordinal) + 1)..], "");
        foreach (var secret in Settings("secret").Select(s => s.Split(' ', 2)))
            directory.Write(secret.Length > 1 ? "rootfs" + secret[1] : "secrets/" + secret[0], Dummy(secret[0]));
        foreach (var app in Settings("app_file").Select(s => s.Split(' ')[0]))
            directory.Write("secrets/app:" + app, Dummy(app));
        return Run.Program("bash", [Script, "apply", "--root", root, directory.Path]);
    }

    public void InstallInto(string root)
    {
        var ran = Install(root);
        Assert.True(ran.ExitCode == 0, ran.Error + ran.Out);
    }

    /// <summary>The output of the first installation, which is slow and therefore runs only once.</summary>
    public ProgramResult FirstInstall => Installation.Ran;

    /// <summary>A copy of the installed files.</summary>
    public ScratchDirectory Installed()
    {
        var (directory, first) = Installation;
        Assert.True(first.ExitCode == 0, first.Error + first.Out);
        var root = new ScratchDirectory();
        var ran = Run.Program("cp", ["-a", directory.Path + "/.", root.Path]);
        Assert.True(ran.ExitCode == 0, ran.Error);
        return root;
    }

    private (ScratchDirectory DirectoryPath, ProgramResult Ran) Installation =>
        Installations
            .GetOrAdd(Key, _ => new(() =>
                {
                    var made = new ScratchDirectory();
                    AppDomain.CurrentDomain.ProcessExit += (_, _) => made.Dispose();
                    return (made, Install(made.Path));
                }))
            .Value;

    // A valid gossip key, which can also be a token.
    private static string Dummy(string secret) =>
        Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(secret)).AsSpan(0, 16));

    private static IEnumerable<string> Children(string directory) =>
        Directory.Exists(directory)
            ? Directory.GetDirectories(directory).Select(d => Path.GetFileName(d)).Order(StringComparer.Ordinal)
            : [];

    [GeneratedRegex("[0-9]+", RegexOptions.CultureInvariant)]
    private static partial Regex Numbers();
}
