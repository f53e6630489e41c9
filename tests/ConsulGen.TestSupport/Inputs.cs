using System.Collections.Concurrent;

namespace ConsulGen.Tests.Support;

/// <summary>Compiles inventories for tests.</summary>
internal static class Inputs
{
    private static readonly ConcurrentDictionary<string, ImmutableArray<Finding>> Linted = new(StringComparer.Ordinal);

    /// <summary>For the pages of rules that compare two inventories.</summary>
    public static readonly SourceText OtherInventory = new(
        "prod.yml",
        "name: prod\ndatacenters: { dc1: { servers: { hosts: { node1: { address: 10.0.0.1 } } } } }"
    );

    /// <summary>For the pages of rules, and for cases.</summary>
    private static readonly SourceText[] ExampleFiles =
    [
        OtherInventory,
        new("with-crlf.ini", "currency=EUR\r\n"),
        new("with-lf.ini", "currency=EUR\n"),
        new("broken.yml", "limit: 6\n  color: red\n"),
        new("shop.yml", "limit: 6\ncolor: red\n"),
        new("placeholder.liquid", "listen ${address}\n"),
        new("variable.liquid", "listen {{ address }}\n"),
        new("base.yml", "consul: { version: 1.21.4 }\n"),
        new(
            "alerts.liquid",
            """
            groups:
              - name: without-rules
              - name: "{{ cluster }}"
                rules:
                  - { record: "agents:up", expr: "sum(up)" }
                  - { alert: NoAgent, expr: "agents:up == 0" }
            """
        ),
        new(
            "hosts.json",
            """
            {
              "_meta": { "hostvars": {
                "node1": { "ansible_host": "10.0.0.1" },
                "node2": { "ansible_host": "10.0.0.2" },
                "node3": { "ansible_host": "10.0.0.3" }
              } },
              "consul": { "hosts": ["node1", "node2", "node3"] },
              "web": { "hosts": [] }
            }
            """
        ),
        new(
            "encrypted.json",
            """
            {
              "_meta": { "encrypted_variables": ["ansible_host", "database"], "hostvars": {
                "node1": { "ansible_host": "10.0.0.1", "database": "shop" },
                "node2": { "ansible_host": "10.0.0.2" },
                "node3": { "ansible_host": "10.0.0.3" }
              } },
              "consul": { "hosts": ["node1", "node2", "node3"] }
            }
            """
        ),
        new(
            "roles.json",
            """
            {
              "_meta": { "hostvars": {
                "node1": { "ansible_host": "10.0.0.1", "consul_node_role": "bootstrap" },
                "node2": { "ansible_host": "10.0.0.2", "consul_node_role": "server" },
                "node3": { "ansible_host": "10.0.0.3", "consul_node_role": "server" },
                "web1": { "ansible_host": "10.0.1.1", "consul_node_role": "client" },
                "web2": { "ansible_host": "10.0.1.2" }
              } },
              "consul_instances": { "hosts": ["node1", "node2", "node3", "web1", "web2"] }
            }
            """
        ),
    ];

    /// <summary>Lints each text only once, because several tests read the same examples.</summary>
    public static ImmutableArray<Finding> Findings(string yaml) => Linted.GetOrAdd(yaml, y => Compile(y).Findings);

    /// <summary>
    /// Leaves out the findings that every release gets as it ages: the end of its support, and its vulnerabilities.
    /// Most tests name an old release for another reason.
    /// </summary>
    public static Compilation Compile(string yaml, string name = "inventory")
    {
        var compilation = CompileWithAge(yaml, name);
        return compilation with { Findings = compilation.Findings.RemoveAll(IsAboutAge) };
    }

    /// <summary>
    /// Leaves out the errors that ask for a decision about ACLs or certificates. Neither answer changes a file.
    /// </summary>
    public static Compilation AllowUndecided(Compilation compilation) =>
        compilation with { Findings = compilation.Findings.RemoveAll(f => IsAboutDecision(f.Rule)) };

    public static bool IsAboutDecision(string rule) => rule is "acl-undecided" or "certificates-undecided";

    /// <summary>Most examples leave out the version, to show only what they are about.</summary>
    public static Compilation AllowMissingVersion(Compilation compilation, string yaml)
    {
        if (yaml.Contains("version:", StringComparison.Ordinal))
            return compilation;
        // A plan reports the checks of its old inventory again, and compares no files after an error.
        if (compilation is CompiledInventory inventory)
            compilation = inventory with { Checks = inventory.Checks.Add(found => found.RemoveAll(IsAboutVersion)) };
        return compilation with { Findings = compilation.Findings.RemoveAll(IsAboutVersion) };

        static bool IsAboutVersion(Finding finding) => finding.Rule == "unpinned-version";
    }

    public static bool IsAboutAge(Finding finding) =>
        finding.Rule == "unmaintained-release"
        || finding.Help?.StartsWith("It is fixed upstream", StringComparison.Ordinal) is true;

    /// <summary>An inventory that mentions one of <see cref="ExampleFiles"/> is in a directory with it.</summary>
    public static Compilation CompileWithAge(string yaml, string name = "inventory")
    {
        var files = Array.FindAll(ExampleFiles, file => yaml.Contains(file.Path, StringComparison.Ordinal));
        var input = new InventoryFiles(
            [new SourceText("inventory.yml", yaml)],
            name,
            files.Length == 0 ? null : (path, _) => new(Array.Find(files, f => f.Path == path), "There is none.")
        );
        var compilation = InventoryCompiler.Compile(input with { UnmergedFiles = files });
        return AllowMissingVersion(AllowUndecided(compilation), yaml);
    }

    public static Compilation CompileFile(string path) =>
        CompileFiles(
            [new SourceText(Path.GetFileName(path), File.ReadAllText(path))],
            Path.GetFileNameWithoutExtension(path)
        );

    /// <summary>The bundle with each host's <c>install.conf</c> and <c>secrets.json</c>.</summary>
    public static Bundle Build(string yaml, bool vendor = false)
    {
        var compilation = Compile(yaml);
        return compilation is CompiledInventory { HasErrors: false } inventory
            ? BundleBuilder.Build(inventory.Topology, new DeployEmitter(), inventory.Source, vendor)
            : Built(compilation);
    }

    /// <summary>The bundle that a team commits. It throws if the inventory has errors.</summary>
    public static Bundle Built(Compilation compilation, bool vendor = false, string? output = null) =>
        compilation.Build(new DeployEmitter(), vendor, output)
        ?? throw new InvalidOperationException(string.Join("\n", compilation.Findings.Select(Show)));

    /// <summary>Writes the bundle as <c>apply</c> gives it to the engine. Returns false if there are errors.</summary>
    public static bool TryWriteVendored(string inventory, string outputDirectory)
    {
        var context = new CliContext(TextReader.Null, TextWriter.Null, TextWriter.Null);
        var compilation = InventoryCompiler.Compile(InventoryInput.Read(inventory, context));
        if (compilation.Build(new DeployEmitter(), vendor: true) is not { } bundle)
            return false;
        new BundleWriter(outputDirectory, new()).Write(bundle, force: true);
        return true;
    }

    public static string Text(this Bundle bundle, string path) =>
        bundle.Files.FirstOrDefault(f => f.Path == path)?.Text
        ?? throw new InvalidOperationException(
            $"no {path} among {string.Join(", ", bundle.Files.Select(f => f.Path))}"
        );

    /// <summary>Such as <c>3:5: error rule: message</c>.</summary>
    public static string Show(Finding finding)
    {
        var severity = finding.Severity switch
        {
            Severity.Error => "error",
            Severity.Warning => "warning",
            _ => "info",
        };
        return FormattableString.Invariant(
            $"{finding.Span.Line}:{finding.Span.Column}: {severity} {finding.Rule}: {finding.Message}"
        );
    }

    public static Compilation CompileFiles(
        IReadOnlyList<SourceText> sources,
        string name,
        Profile profile = Profile.Default,
        FileReader? read = null
    )
    {
        var input = new InventoryFiles(sources, name, read);
        return AllowUndecided(InventoryCompiler.Compile(input, new CompileOptions { Profile = profile }));
    }

    /// <summary>With the findings that the other methods leave out, except those about a release's age.</summary>
    public static Compilation CompileExactly(string yaml)
    {
        var compilation = InventoryCompiler.Compile(InventoryFiles.FromText("inventory.yml", yaml));
        return AllowMissingVersion(compilation with { Findings = compilation.Findings.RemoveAll(IsAboutAge) }, yaml);
    }
}
