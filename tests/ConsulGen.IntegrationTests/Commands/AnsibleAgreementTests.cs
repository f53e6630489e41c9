namespace ConsulGen.Tests.Commands;

/// <summary>ConsulGen reads the team's Ansible inventory as the real Ansible does.</summary>
[Trait("Category", "Process")]
public sealed class AnsibleAgreementTests : IDisposable
{
    private static readonly string[] Hosts = ["web1", "web2", "web10", "db1", "db-2", "cache.eu", "a1"];
    private static readonly string[] Groups = ["web", "db", "eu", "us", "edge"];

    private static readonly string[] Terms =
        [.. Hosts, .. Groups, "all", "absent", "web*", "web?", "*1", "e*", "a*", "[de]*", "[!w]*", "*.eu", "~.*b"];

    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    /// <summary>Two sources, nested groups, variables in all places, and an ansible.cfg that hides some.</summary>
    [ConditionalFact("ansible", "ansible-inventory", "ansible-playbook")]
    public void random_inventories_give_ansibles_hosts_and_values()
    {
        foreach (var seed in Fuzz.Seeds.Take(Math.Max(1, Fuzz.Count / 30)))
        {
            var random = new Random(seed);
            WriteRandomSources(random);
            var patterns = Enumerable.Range(0, 40).Select(_ => CreatePattern(random)).ToList();
            var traits = patterns.Select((text, i) => $"  t{i}: {{ hosts_from: {{ group: '{text}' }} }}\n");
            WriteInventory("ansible_playbook_dir: .", "traits:\n" + string.Concat(traits));
            string[] sources = ["-i", "inventory/a.ini", "-i", "more/b.ini"];
            // One run lists the hosts of all patterns.
            _scratch.Write("site.yml", string.Concat(patterns.Select(text => $"- {{ hosts: '{text}' }}\n")));
            var plays = Execute("ansible-playbook", [.. sources, "site.yml", "--list-hosts"]).Out.Split("play #")[1..];
            var adHoc = Execute("ansible", [.. sources, patterns[0], "--list-hosts"]).Out;
            var export = Execute("ansible-inventory", [.. sources, "--list"]).Out;

            _scratch.Write("ansible.cfg", "[inventory]\nexport = true\n[vars_host_group_vars]\nstage = task\n");
            var prepared = Consulgen("prepare", "x.yml");
            File.Delete(_scratch["ansible.cfg"]);

            Assert.True(prepared.ExitCode == 0, $"seed {seed}: {prepared.Out}{prepared.Error}");
            var context = new CliContext(TextReader.Null, TextWriter.Null, TextWriter.Null);
            var hosts = InventoryCompiler.Compile(InventoryInput.Read(_scratch["x.yml"], context)).Topology.Hosts;
            Assert.Equal(patterns.Count, plays.Length);
            foreach (var (index, listed) in plays.Index().Append((0, adHoc)))
            {
                var selected = hosts.Where(host => HasTrait(host.Sources.Entry!.Level, $"t{index}"));
                var expected = Regex.Matches(listed.Split("hosts (")[1], @"(?m)(?<=^ +)\S+$").Select(m => m.Value);
                Assert.Equal(Describe(index, expected), Describe(index, selected.Select(host => host.Name)));
            }

            foreach (var host in hosts)
                Assert.Equal(ReadRack(export, host.Name), ((ScalarValue)host.Vars()["rack"]!).Spelling);

            string Describe(int index, IEnumerable<string> names) =>
                $"seed {seed}, {patterns[index]}: {string.Join(' ', names.Order(StringComparer.Ordinal))}";
        }

        static bool HasTrait(Level? level, string name) =>
            level is not null && (level.Trait == name || HasTrait(level.Parent, name));
    }

    [ConditionalTheory("ansible-config", "ansible-inventory")]
    [InlineData(".")]
    [InlineData("playbooks")]
    [InlineData("configured")]
    public void variables_beside_a_playbook_need_a_decision(string directory)
    {
        WriteFixedSources();
        if (directory == "configured")
            _scratch.Write("ansible.cfg", "[defaults]\nplaybook_dir = configured\n");
        else
            _scratch.Write($"{directory}/site.yml", "---\n# A play.\n- hosts: all\n");
        _scratch.Write("staging/group_vars/web.yml", "rack: of-another-inventory");
        _scratch.Write($"{directory}/group_vars/web.yml", "unread: 1");
        WriteInventory("");
        Assert.Equal(0, Consulgen("prepare", "x.yml").ExitCode);

        _scratch.Write($"{directory}/group_vars/web.yml", "rack: s3cr3t");
        var refused = Consulgen("prepare", "x.yml");
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("rack of web1", refused.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("s3cr3t", refused.Error + refused.Out, StringComparison.Ordinal);

        var choices = Regex.Matches(refused.Error, "`(ansible_playbook_dir: .*?)`").Select(m => m.Groups[1].Value);
        Assert.Equal(["s3cr3t", "r1"], choices.Select(ExportRack));

        string ExportRack(string choice)
        {
            WriteInventory(choice);
            Assert.Equal(0, Consulgen("prepare", "x.yml").ExitCode);
            return ReadRack(File.ReadAllText(_scratch["hosts.json"]), "web1");
        }
    }

    [ConditionalFact("ansible-inventory")]
    public void a_directory_without_a_playbook_or_variables_decides_nothing()
    {
        WriteFixedSources();
        _scratch.Write("ansible/playbooks/site.yml", "- hosts : all\n");
        WriteInventory("ansible_playbook_dir: ansible");
        Assert.Equal(0, Consulgen("prepare", "x.yml").ExitCode);

        _scratch.Write("ansible/playbooks/group_vars/web.yml", "rack: r2");
        var refused = Consulgen("prepare", "x.yml");

        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("set `ansible_playbook_dir: ansible/playbooks`", refused.Error, StringComparison.Ordinal);
    }

    [ConditionalFact("ansible-inventory")]
    public void init_reads_several_sources_and_the_playbooks_variables()
    {
        WriteFixedSources();
        _scratch.Write("host_vars/web1.yml", "{ ansible_host: '{{ ip }}', ip: 10.0.9.9 }");

        var ran = Consulgen("init", "--from", "inventory/a.ini", "x.yml", "--from", "more/b.ini");

        Assert.True(ran.ExitCode == 0, ran.Error);
        const string Deploy = "{ ansible_inventory: [inventory/a.ini, more/b.ini], ansible_playbook_dir: ";
        Assert.Contains(Deploy, File.ReadAllText(_scratch["x.yml"]), StringComparison.Ordinal);
        var export = File.ReadAllText(_scratch["x.hosts.json"]);
        Assert.Contains("10.0.9.9", export, StringComparison.Ordinal);
        Assert.Equal(0, Consulgen("prepare", "x.yml", "--no-secrets").ExitCode);
        Assert.Equal(export, File.ReadAllText(_scratch["x.hosts.json"]));
    }

    private static string ReadRack(string export, string host) =>
        $"{JsonNode.Parse(export)!["_meta"]!["hostvars"]![host]!["rack"]}";

    private static string CreatePattern(Random random) =>
        string.Join(
            random.Next(3) == 0 ? ", " : ":",
            random.GetItems(Terms, random.Next(1, 5)).Select(term => random.GetItems(["", "", "&", "!"], 1)[0] + term)
        );

    private void WriteFixedSources()
    {
        _scratch.Write("inventory/a.ini", "[consul]\ns1 ansible_host=10.0.0.1\n[all:vars]\nrack=r1\n");
        _scratch.Write("more/b.ini", "[web]\nweb1 ansible_host=10.0.1.1\n");
    }

    private void WriteRandomSources(Random random)
    {
        var hosts = Hosts.Select((name, i) => $"{name} ansible_host=10.0.1.{i + 1}\n");
        _scratch.Write("inventory/a.ini", string.Concat(hosts) + "[consul]\ns1 ansible_host=10.0.0.1\n");
        _scratch.Write("inventory/group_vars/all.yml", "rack: 1.0");
        var groups = Groups.Select(name => $"[{name}]\n{string.Join('\n', random.GetItems(Hosts, random.Next(4)))}\n");
        _scratch.Write("more/b.ini", string.Concat(groups) + $"[edge:children]\n{Groups[random.Next(4)]}\n");
        foreach (var home in (string[])[".", "inventory", "more"])
        {
            _scratch.Write($"{home}/group_vars/{Groups[random.Next(Groups.Length)]}.yml", $"rack: {random.Next(9)}.50");
            _scratch.Write($"{home}/host_vars/{Hosts[random.Next(Hosts.Length)]}.yml", $"rack: r{random.Next(99)}");
        }
    }

    private void WriteInventory(string decision, string more = "") =>
        _scratch.Write(
            "x.yml",
            $$"""
            consul: { version: 2.1.1 }
            acl: false
            deploy: { ansible_inventory: [inventory/a.ini, more/b.ini], {{decision}} }
            hosts_from: { file: hosts.json, vars: [rack] }
            datacenters:
              dc1: { servers: { hosts_from: { group: consul } }, clients: { hosts_from: { group: "all:!consul" } } }
            {{more}}
            """
        );

    private ProgramResult Consulgen(params string[] arguments) =>
        Execute(Tool.Program[0], [.. Tool.Program.Skip(1), .. arguments]);

    private ProgramResult Execute(string program, string[] arguments) =>
        Run.Program(program, arguments, directory: _scratch.Path);
}
