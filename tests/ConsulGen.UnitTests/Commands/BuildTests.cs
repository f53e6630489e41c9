namespace ConsulGen.Tests.Commands;

public sealed class BuildTests : IDisposable
{
    private const string Small = """
        name: small
        consul: { version: 2.1.0 }
        datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }
        """;

    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public void builds_and_then_is_up_to_date()
    {
        var inventory = _scratch.Write("small.yml", Small);
        var built = Tool.Run("build", inventory, "-o", _scratch["out"]);
        Assert.Equal((0, ""), (built.ExitCode, built.Out));
        Assert.Matches(@"/small: ([0-9]+) files, \1 added\nTo deploy it, follow .*/small/README.md.\n\z", built.Error);
        Assert.Equal(0, Tool.Run("build", inventory, "-o", _scratch["out"], "--check").ExitCode);
        Assert.Matches(
            @"/small: [0-9]+ files, nothing changed\n\z",
            Tool.Run("build", inventory, "-o", _scratch["out"]).Error
        );
    }

    [Fact]
    public void the_check_names_an_edited_file()
    {
        var inventory = _scratch.Write("small.yml", Small);
        Tool.Run("build", inventory, "-o", _scratch["out"]);
        File.AppendAllText(_scratch["out/small/hosts/dc1/s2/rootfs/etc/consul.d/consul.hcl"], "#");
        var check = Tool.Run("build", inventory, "-o", _scratch["out"], "--check");
        Assert.Equal(1, check.ExitCode);
        Assert.Equal($"changed  {_scratch["out"]}/small/hosts/dc1/s2/rootfs/etc/consul.d/consul.hcl\n", check.Out);
    }

    [Fact]
    public void names_a_foreign_file_that_would_be_deployed_and_deletes_it_only_when_forced()
    {
        string[] build = ["build", _scratch.Write("small.yml", Small), "-o", _scratch["out"]];
        Tool.Run(build);
        var foreign = _scratch.Write("out/small/hosts/dc1/s2/rootfs/etc/consul.d/zz.hcl", "");

        var check = Tool.Run([.. build, "--check"]);
        Assert.Equal((1, $"foreign  {foreign}\n"), (check.ExitCode, check.Out));
        Assert.EndsWith(" --force\n", check.Error, StringComparison.Ordinal);

        var again = Tool.Run(build);
        Assert.Equal(1, again.ExitCode);
        Assert.Contains("zz.hcl: no build wrote it", again.Out, StringComparison.Ordinal);
        Assert.True(File.Exists(foreign));

        Assert.Equal(0, Tool.Run([.. build, "--force"]).ExitCode);
        Assert.False(File.Exists(foreign));
    }

    [Fact]
    public void writes_nothing_if_there_is_an_error()
    {
        var inventory = _scratch.Write("small.yml", Small.Replace("[1:3]", "[1:4]", StringComparison.Ordinal));
        var built = Tool.Run("build", inventory, "-o", _scratch["out"]);
        Assert.Equal(1, built.ExitCode);
        Assert.Contains("error even-server-count:", built.Out, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_scratch["out"]));
    }

    [Fact]
    public void a_failing_build_leaves_the_old_bundle()
    {
        var inventory = _scratch.Write("small.yml", Small);
        Tool.Run("build", inventory, "-o", _scratch["out"]);
        _scratch.Write("small.yml", Small.Replace("[1:3]", "[1:2]", StringComparison.Ordinal));
        Assert.Equal(1, Tool.Run("build", inventory, "-o", _scratch["out"]).ExitCode);
        _scratch.Write("small.yml", Small);
        Assert.Equal(0, Tool.Run("build", inventory, "-o", _scratch["out"], "--check").ExitCode);
    }

    [Fact]
    public void builds_several_inventories_unless_they_have_the_same_name()
    {
        var small = _scratch.Write("small.yml", Small);
        var copy = _scratch.Write("copy.yml", Small);
        var other = _scratch.Write("other.yml", Small.Replace("small", "other", StringComparison.Ordinal));

        Assert.Equal(2, Tool.Run("build", small, copy, "-o", _scratch["out"]).ExitCode);
        Assert.False(Directory.Exists(_scratch["out"]));

        Assert.Equal(0, Tool.Run("build", small, other, small, "-o", _scratch["out"]).ExitCode);
        File.Delete(_scratch["out/other/README.md"]);
        var check = Tool.Run("build", other, small, "-o", _scratch["out"], "--check");
        Assert.Equal((1, $"added    {_scratch["out"]}/other/README.md\n"), (check.ExitCode, check.Out));
    }

    [Fact]
    public void reads_standard_input()
    {
        var built = Tool.RunWith(Small, "build", "-", "-o", _scratch["out"]);
        Assert.Equal(0, built.ExitCode);
        Assert.True(File.Exists(_scratch["out/small/manifest.json"]));
    }

    [Fact]
    public void an_unnamed_bundle_is_named_after_its_file()
    {
        var inventory = _scratch.Write("prod.yml", Small.Replace("name: small\n", "", StringComparison.Ordinal));
        Assert.Equal(0, Tool.Run("build", inventory, "-o", _scratch["out"]).ExitCode);
        Assert.True(Directory.Exists(_scratch["out/prod"]));
    }

    [Fact]
    public void merges_the_files_of_a_directory()
    {
        _scratch.Write("inv/a.yml", "consulgen: 1\nname: small\nconsul: { version: 2.1.0 }\n");
        _scratch.Write(
            "inv/b.yaml",
            "consulgen: 1\ndatacenters: { dc1: { servers: { hosts: { \"s[1:3]\": { address: \"10.0.0.[1:3]\" } } } } "
                + "}\n"
        );
        _scratch.Write("inv/notes.txt", "not: [read");
        Assert.Equal(0, Tool.Run("build", _scratch["inv"], "-o", _scratch["out"]).ExitCode);
        var one = _scratch.Write("small.yml", Small);
        // The README's commands name the inventory's file.
        var differing = Tool.Run("build", one, "-o", _scratch["out"], "--check").Lines;
        Assert.Equal(["README.md", "manifest.json"], differing.Select(Path.GetFileName).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void a_key_in_two_files_is_an_error_that_names_both()
    {
        _scratch.Write("inv/a.yml", Small);
        _scratch.Write("inv/b.yml", "consul: { version: 1.20.0 }\n");
        var lint = Tool.Run("lint", _scratch["inv"]);
        Assert.Equal(1, lint.ExitCode);
        Assert.Contains(
            $"{_scratch["inv"]}/b.yml:1:11: error duplicate-key: `version` is already defined at "
                + $"{_scratch["inv"]}/a.yml:",
            lint.Out,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void a_mapping_that_a_file_has_twice_must_be_merged()
    {
        var lint = Tool.Run("lint", _scratch.Write("a.yml", Small + "\nconsul: { user: agent }\n"));
        Assert.Contains("help: Merge the two into one mapping", lint.Out, StringComparison.Ordinal);
    }

    [Fact]
    public void files_with_different_names_are_not_merged()
    {
        _scratch.Write("inv/a.yml", Small);
        _scratch.Write("inv/b.yml", Small.Replace("name: small", "name: other", StringComparison.Ordinal));
        var lint = Tool.Run("lint", _scratch["inv"]);
        Assert.Equal(2, lint.ExitCode);
        Assert.Contains("consulgen lint DIR/*.yml", lint.Out, StringComparison.Ordinal);
        Assert.Equal("1 error\n", lint.Error);
    }

    [Fact]
    public void two_inventories_in_a_directory_are_one_finding()
    {
        foreach (var name in (string[])["a", "b"])
            _scratch.Write(
                $"inv/{name}.yml",
                Small.Replace("name: small\n", $"agent: {{ data_dir: /opt/{name} }}\n", StringComparison.Ordinal)
            );
        var lint = Tool.Run("lint", _scratch["inv"]);
        Assert.Contains(" other keys in this file.\n", lint.Out, StringComparison.Ordinal);
        Assert.Contains("To check separate inventories", lint.Out, StringComparison.Ordinal);
        Assert.Equal(1, lint.Out.Split("duplicate-key").Length - 1);
    }
}
