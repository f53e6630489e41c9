namespace ConsulGen.Tests.Commands;

/// <summary>Two inventories never share their secrets or their bundle, but one inventory can change freely.</summary>
[Collection(CurrentDirectory.Name)]
public sealed class OwnershipTests : IDisposable
{
    private const string Production = """
        name: consul
        id: a1b2c3d4
        consul: { version: 2.1.0 }
        gossip: true
        datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }

        """;

    private static readonly string Staging = Production.Replace("10.0.0", "10.9.0", StringComparison.Ordinal);

    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public void init_names_only_the_default_file()
    {
        foreach (var preset in InitCommand.Presets)
        {
            Succeed("init", $"{preset}/staging.yml", "--preset", preset);
            Succeed("init", preset, "--preset", preset);
            Assert.DoesNotContain(
                "\nname:", File.ReadAllText(_scratch[$"{preset}/staging.yml"]), StringComparison.Ordinal);
            Assert.Contains(
                "\nname: consul\n", File.ReadAllText(_scratch[$"{preset}/inventory.yml"]), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("prepare")]
    [InlineData("prepare", "--new-cluster")]
    [InlineData("secrets")]
    [InlineData("secrets", "--new-cluster")]
    [InlineData("secrets", "--check")]
    [InlineData("secrets", "--show", "gossip.key")]
    [InlineData("export", "-o", "export")]
    [InlineData("build")]
    public void each_command_refuses_a_copy(params string[] command)
    {
        Start("prod.yml");
        _scratch.Write("staging.yml", Staging);

        Refuse("prod.yml", [command[0], "staging.yml", .. command[1..]]);
    }

    [Theory]
    [InlineData("prod.yml", "staging.yml", "staging.yml")]
    [InlineData("prod/inventory.yml", "staging/inventory.yml", "staging/inventory.yml")]
    [InlineData("prod/main.yml", "staging/main.yml", "staging")]
    [InlineData("inventories/prod.yml", "inventories/staging.yml", "inventories/staging.yml")]
    public void following_the_help_separates_them(string production, string staging, string argument)
    {
        var owner = argument == staging ? production : "prod";
        _scratch.Write(production, Production);
        Succeed("prepare", owner, "--new-cluster");
        _scratch.Write(staging, Staging);
        Refuse(owner, "build", argument);

        var help = Refuse(owner, "prepare", argument, "--new-cluster");
        Assert.Contains("set `name: staging`", help, StringComparison.Ordinal);
        _scratch.Write(staging, Staging.Replace("name: consul", "name: staging", StringComparison.Ordinal));
        Succeed("prepare", argument, "--new-cluster");

        Assert.NotEqual(ShowKey(owner), ShowKey(argument));
    }

    [Fact]
    public void an_inventory_that_extends_another_cluster_is_refused()
    {
        Start("prod.yml");
        _scratch.Write("staging.yml", "extends: prod.yml\n" + Staging.Split('\n')[^2]);

        Refuse("prod.yml", "prepare", "staging.yml");
    }

    [Fact]
    public void a_copy_is_refused_after_its_original_was_renamed()
    {
        Start("inventory.yml");
        File.Move(_scratch["inventory.yml"], _scratch["prod.yml"]);
        _scratch.Write("staging.yml", Staging);

        Refuse("inventory.yml", "prepare", "staging.yml");
        Refuse("inventory.yml", "build", "staging.yml");
        Succeed("prepare", "prod.yml");
        Refuse("prod.yml", "prepare", "staging.yml", "--same-cluster");
    }

    [Theory]
    [InlineData("prod.yml", false)]
    [InlineData("prod.yml", true)]
    [InlineData("inventories/prod.yml", false)]
    public void an_old_copy_does_not_keep_an_inventory_from_its_bundle(string file, bool hasSecrets)
    {
        _scratch.Write(file, Production);
        Succeed(hasSecrets ? ["prepare", file, "--new-cluster"] : ["build", file]);
        _scratch.Write(file.Replace("prod", "old", StringComparison.Ordinal), Production);
        _scratch.Write(file, Staging);

        Succeed("build", file);
    }

    [Fact]
    public void a_copy_that_replaces_its_servers_one_by_one_is_refused()
    {
        Start("prod.yml");
        _scratch.Write("staging.yml", Production.Replace("0.[1:3]", "0.[3:5]", StringComparison.Ordinal));
        Succeed("prepare", "staging.yml");
        _scratch.Write("staging.yml", Production.Replace("0.[1:3]", "0.[4:6]", StringComparison.Ordinal));

        Refuse("prod.yml", "prepare", "staging.yml");
    }

    [ConditionalFact("git")]
    public void a_copy_of_the_top_of_a_repository_is_refused()
    {
        CreateRepository(".");
        Start("inventory.yml");
        foreach (var (path, text) in ReadFiles().Where(file => Path.GetFileName(file.Key) != "HEAD"))
            _scratch.Write(Path.Join("staging", Path.GetRelativePath(_scratch.Path, path)), text);
        _scratch.Write("staging/inventory.yml", Staging);

        var ran = CurrentDirectory.Run(_scratch["staging"], "prepare", "--new-cluster");

        Assert.Equal(1, ran.ExitCode);
        Assert.Contains("belongs to another inventory", ran.Error, StringComparison.Ordinal);
    }

    [ConditionalFact("git")]
    public void a_clone_with_another_name_leaves_the_record_of_the_secrets_alone()
    {
        _scratch.Write("first/inventory.yml", Production);
        Assert.Equal(0, CurrentDirectory.Run(_scratch["first"], "prepare", "--new-cluster").ExitCode);
        Directory.Move(_scratch["first"], _scratch["clone"]);
        CreateRepository("clone");
        var before = ReadFiles();

        Assert.Equal(0, CurrentDirectory.Run(_scratch["clone"], "prepare").ExitCode);

        Assert.Equal(before, ReadFiles());
    }

    [Fact]
    public void a_copy_that_was_built_before_its_first_edit_takes_nothing_over()
    {
        Start("prod.yml");
        _scratch.Write("staging.yml", Production);
        Succeed("prepare", "staging.yml");
        _scratch.Write("staging.yml", Staging);

        Refuse("prod.yml", "build", "staging.yml");
        Refuse("prod.yml", "prepare", "staging.yml");
        Succeed("prepare", "prod.yml");
    }

    [Fact]
    public void the_same_addresses_in_another_datacenter_are_other_servers()
    {
        Start("prod.yml");
        _scratch.Write("staging.yml", Production.Replace("dc1", "stg", StringComparison.Ordinal));

        Refuse("prod.yml", "prepare", "staging.yml", "--new-cluster");
    }

    [Fact]
    public void a_directory_that_was_copied_with_its_secrets_is_refused()
    {
        _scratch.Write("prod/inventory.yml", Production);
        Assert.Equal(0, CurrentDirectory.Run(_scratch["prod"], "prepare", "--new-cluster").ExitCode);
        foreach (var (path, text) in ReadFiles())
            _scratch.Write(Path.Join("staging", Path.GetRelativePath(_scratch["prod"], path)), text);
        _scratch.Write("staging/inventory.yml", Staging);

        var ran = CurrentDirectory.Run(_scratch["staging"], "prepare", "--new-cluster");

        Assert.Equal(1, ran.ExitCode);
        Assert.Contains("belongs to ../prod/inventory.yml", ran.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("inventory.yml", "staging/inventory.yml")]
    [InlineData("staging/inventory.yml", "inventory.yml")]
    [InlineData("prod/inventory.yml", "staging/inventory.yml")]
    public void a_second_init_does_not_replace_the_bundle(string first, string second)
    {
        Succeed("init", first);
        Succeed("build", first);
        Succeed("init", second);

        var help = Refuse("another inventory", "build", second);
        Assert.Contains($"`consulgen build {second} --force`", help, StringComparison.Ordinal);
        Succeed("build", second, "--force");
        Succeed("build", second);
    }

    [Fact]
    public void a_broken_original_still_owns_its_secrets()
    {
        Start("prod.yml");
        _scratch.Write("prod.yml", Production + "agent: [");
        _scratch.Write("staging.yml", Staging);

        Refuse("prod.yml, which has errors", "prepare", "staging.yml");
    }

    [Fact]
    public void an_unreadable_original_still_owns_its_secrets()
    {
        Start("prod.yml");
        _scratch.Write("staging.yml", Production);
        File.WriteAllBytes(_scratch["prod.yml"], [(byte)'#', 0xFF, (byte)'\n']);

        Assert.Contains("isn't UTF-8", Refuse("prod.yml", "prepare", "staging.yml"), StringComparison.Ordinal);
    }

    [Fact]
    public void another_id_is_refused_even_with_the_same_servers()
    {
        Start("prod.yml");
        var other = Production.Replace("a1b2c3d4", "e5f6a7b8", StringComparison.Ordinal);
        _scratch.Write("staging.yml", other);
        Assert.DoesNotContain("a1b2c3d4", Refuse("prod.yml", "prepare", "staging.yml"), StringComparison.Ordinal);

        _scratch.Write("prod.yml", other);
        Assert.Contains(
            "`id: a1b2c3d4`", Refuse("an earlier prod.yml", "prepare", "prod.yml"), StringComparison.Ordinal);
    }

    [Fact]
    public void one_inventory_keeps_its_secrets_through_each_change()
    {
        var key = Start("prod.yml");

        // A plan compares it with a file that extends it, or with a copy.
        const string Hosts = "{ s1: null, s4: { address: 10.0.0.4 } }";
        _scratch.Write("next.yml", $"extends: prod.yml\ndatacenters: {{ dc1: {{ servers: {{ hosts: {Hosts} }} }} }}");
        Succeed("prepare", "next.yml");
        _scratch.Write("old.yml", Production);
        _scratch.Write("prod.yml", Staging);
        Assert.Contains(
            "was made for other servers", Succeed("prepare", "prod.yml", "--new-cluster").Error,
            StringComparison.Ordinal);
        Assert.DoesNotContain("warning", Succeed("prepare", "prod.yml").Error, StringComparison.Ordinal);

        foreach (var file in (string[])["prod.yml", "old.yml", "next.yml"])
            File.Delete(_scratch[file]);
        _scratch.Write("moved/live.yml", Production);
        Assert.Contains("`--same-cluster`", Refuse("prod.yml", "prepare", "moved/live.yml"), StringComparison.Ordinal);
        Succeed("prepare", "moved/live.yml", "--same-cluster");
        Succeed("prepare", "moved/live.yml");
        Assert.Equal(key, ShowKey("moved/live.yml"));
    }

    [Fact]
    public void a_renamed_file_without_a_name_is_led_to_its_secrets()
    {
        var unnamed = Production.Replace("name: consul\n", "", StringComparison.Ordinal);
        _scratch.Write("prod.yml", unnamed);
        Succeed("prepare", "prod.yml", "--new-cluster");
        var key = ShowKey("prod.yml");
        File.Move(_scratch["prod.yml"], _scratch["live.yml"]);

        var ran = CurrentDirectory.Run(_scratch.Path, "prepare", "live.yml", "--new-cluster");
        Assert.Equal(1, ran.ExitCode);
        Assert.Contains("add `name: prod`", ran.Error, StringComparison.Ordinal);
        _scratch.Write("live.yml", "name: prod\n" + unnamed);
        Succeed("prepare", "live.yml");
        Assert.Equal(key, ShowKey("live.yml"));
    }

    [Fact]
    public void secrets_without_an_owner_stay_usable_and_get_one()
    {
        var key = Start("prod.yml");
        var index = JsonNode.Parse(File.ReadAllText(_scratch["secrets/consul/index.json"]))!.AsObject();
        index["format"] = 2;
        index["servers"] = new JsonArray("10.0.0.1");
        Assert.True(index.Remove("inventory") && index.Remove("inventory_id"));
        _scratch.Write("secrets/consul/index.json", index.ToJsonString());
        _scratch.Write("staging.yml", Staging);

        Refuse("another inventory", "secrets", "staging.yml");
        Assert.DoesNotContain("warning", Succeed("prepare", "prod.yml").Error, StringComparison.Ordinal);

        Assert.Equal(key, ShowKey("prod.yml"));
        Assert.Contains("a1b2c3d4", File.ReadAllText(_scratch["secrets/consul/index.json"]), StringComparison.Ordinal);
    }

    /// <returns>The gossip key.</returns>
    private string Start(string file)
    {
        _scratch.Write(file, Production);
        Succeed("prepare", file, "--new-cluster");
        return ShowKey(file);
    }

    private string ShowKey(string inventory) => Succeed("secrets", inventory, "--show", "gossip.key").Out;

    private ProgramResult Succeed(params string[] args)
    {
        var ran = CurrentDirectory.Run(_scratch.Path, args);
        Assert.True(ran.ExitCode == 0, ran.Out + ran.Error);
        return ran;
    }

    /// <summary>Checks that the command names both inventories, and writes nothing. Returns its message.</summary>
    private string Refuse(string owner, params string[] args)
    {
        var before = ReadFiles();
        var ran = CurrentDirectory.Run(_scratch.Path, args);
        Assert.Equal((1, ""), (ran.ExitCode, ran.Out));
        Assert.Contains($"belongs to {owner}", ran.Error, StringComparison.Ordinal);
        Assert.Contains(args[1], ran.Error, StringComparison.Ordinal);
        Assert.Equal(before, ReadFiles());
        return ran.Error;
    }

    private Dictionary<string, string> ReadFiles() =>
        Directory.GetFiles(_scratch.Path, "*", SearchOption.AllDirectories).ToDictionary(p => p, File.ReadAllText);

    /// <summary>Creates the least that Git takes for a repository.</summary>
    private void CreateRepository(string directory)
    {
        _scratch.Write($"{directory}/.git/HEAD", "ref: refs/heads/main\n");
        Directory.CreateDirectory(_scratch[$"{directory}/.git/objects"]);
        Directory.CreateDirectory(_scratch[$"{directory}/.git/refs"]);
    }
}
