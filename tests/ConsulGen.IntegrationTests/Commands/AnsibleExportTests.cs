namespace ConsulGen.Tests.Commands;

/// <summary><c>hosts_from</c> reads what the real <c>ansible-inventory</c> writes.</summary>
public sealed class AnsibleExportTests
{
    [ConditionalFact("ansible-inventory")]
    public void the_example_builds_from_a_new_export()
    {
        using var scratch = new ScratchDirectory();
        var example = Repository.PathOf("inventories/environments");
        foreach (var file in Directory.GetFiles(example, "*.yml"))
            File.Copy(file, scratch[Path.GetFileName(file)]);
        // Ansible merges this source into the example's hosts.
        var more = scratch.Write(
            "more.yaml",
            """
            consul: { vars: { unused: value }, children: { nested: { hosts: { consul1: } } } }
            web: { hosts: { web1: { ansible_host: !unsafe 10.0.1.1 } } }
            """
        );
        string[] export = ["-i", $"{example}/ansible/production.ini", "-i", more, "--list"];
        var exported = Run.Program("ansible-inventory", export);
        Assert.Contains("__ansible_unsafe", exported.Out, StringComparison.Ordinal);
        scratch.Write("production.json", exported.Out);

        Assert.Equal(0, Tool.Run("build", $"{example}/production.yml", "-o", scratch["output"]).ExitCode);
        Assert.Equal(0, Tool.Run("build", scratch["production.yml"], "-o", scratch["output"], "--check").ExitCode);
    }

    [ConditionalFact("ansible-inventory")]
    public void prepare_shows_ansibles_warnings_and_can_ignore_the_current_directory()
    {
        using var scratch = new ScratchDirectory();
        scratch.Write("hosts/a", "[web]\nweb1.example.org ansible_host=10.0.0.1\n");
        scratch.Write("hosts/b.yml", "web: { host: { web2: {} } }");
        scratch.Write("host_vars/web1.example.org.yml", "ansible_host: 10.9.9.9");
        scratch.Write(
            "prod.yml",
            "consul: { version: 2.1.0 }\ndeploy: { ansible_inventory: hosts, ansible_playbook_dir: false }\n"
                + "datacenters: { dc1: { servers: { hosts_from: { file: hosts.json, group: web } } } }"
        );

        string[] arguments = [.. Tool.Program.Skip(1), "prepare", "prod.yml"];
        var ran = Run.Program(Tool.Program[0], arguments, directory: scratch.Path);

        Assert.Contains("unexpected key", ran.Error, StringComparison.Ordinal);
        Assert.Contains("10.0.0.1", File.ReadAllText(scratch["hosts.json"]), StringComparison.Ordinal);
    }
}
