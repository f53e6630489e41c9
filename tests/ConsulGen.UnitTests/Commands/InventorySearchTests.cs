using System.Diagnostics.CodeAnalysis;

namespace ConsulGen.Tests.Commands;

/// <summary>Without arguments, <c>check</c> finds each form of inventory below <c>inventories</c>.</summary>
[Collection(CurrentDirectory.Name)]
[SuppressMessage("Globalization", "CA1307", Justification = "xunit compares text ordinally.")]
public sealed class InventorySearchTests : IDisposable
{
    private const string Common = "consul: { version: 2.1.1 }\nacl: false\n";

    private readonly ScratchDirectory _repository = new();
    private int _clusters;

    public InventorySearchTests() => Write("prod.yml", Common + Hosts());

    public void Dispose() => _repository.Dispose();

    [Fact]
    public void files_and_directories_are_found_at_any_depth()
    {
        Write("staging.yaml", Common + Hosts());
        Write("test/common.yml", Common);
        Write("test/dc1.yml", Hosts());
        Write("test/dc2.yml", Hosts().Replace("dc1", "dc2"));
        Write("eu/shop/main.yml", Common + Hosts());

        Assert.Equal("eu/shop prod.yml staging.yaml test", Check("--no-bundle"));
    }

    [Fact]
    public void separate_inventories_are_checked_file_by_file()
    {
        Write("environments/base.yml", Common);
        Write("environments/a.yml", "extends: base.yml\n" + Hosts());
        Write("environments/b.yaml", "extends: base.yml\n" + Hosts());
        Write("mixed/c.yml", Common + Hosts());
        Write("mixed/hosts.yml", "all: { hosts: { web1: {} } }");

        Assert.Equal("environments/a.yml environments/b.yaml mixed/c.yml prod.yml", Check("--no-bundle"));
    }

    [Fact]
    public void bases_and_the_files_of_ansible_are_no_inventory()
    {
        Write("prod.yml", "extends: shared/base.yml\n");
        Write("shared/base.yml", Common + Hosts());
        Write("ansible/hosts.yaml", "consul: { hosts: { s1: {} } }\n");
        Write("ansible/site.yml", "- hosts: all\n  vars: { datacenters: [a] }\n");
        Write("ansible/group_vars/all.yml", "datacenters: [a]\n");
        Write("ansible/export.json", """{ "_meta": {}, "consul": {}, "datacenters": {} }""");
        Assert.Equal(0, CurrentDirectory.Run(_repository.Path, "build", "inventories/prod.yml").ExitCode);

        Assert.Equal("prod.yml", Check());
        Assert.Contains(
            "Not checked as inventories: inventories/ansible/hosts.yaml, inventories/ansible/site.yml\n",
            CurrentDirectory.Run(_repository.Path, "check").Error
        );
    }

    [Fact]
    public void a_bundle_shows_that_the_only_file_of_a_directory_is_the_inventory()
    {
        Write("pools/web.yml", Common + Hosts());
        CurrentDirectory.Run(_repository.Path, "build", "inventories/prod.yml", "inventories/pools/web.yml");

        Assert.Equal("pools/web.yml prod.yml", Check());
    }

    [Theory]
    [InlineData("datacenters: [")]
    [InlineData("datacentres: {}")]
    [InlineData("datacenters: { dc1: {} } # Zürich")]
    public void an_inventory_that_cannot_be_read_fails_the_gate(string text)
    {
        Write("new/main.yml", "");
        File.WriteAllText(_repository["inventories/new/main.yml"], Common + text, Encoding.Latin1);

        var ran = CurrentDirectory.Run(_repository.Path, "check", "--no-bundle");

        Assert.NotEqual(0, ran.ExitCode);
        Assert.Contains("inventories/new/main.yml:3:", ran.Out + ran.Error);
    }

    [ConditionalFact("git")]
    public void a_deleted_directory_is_a_deleted_cluster()
    {
        Write("test/main.yml", Common + Hosts());
        string[] commit = ["-c", "user.name=t", "-c", "user.email=t@example.org", "commit", "-qm", "start"];
        foreach (var arguments in (string[][])[["init", "-q"], ["add", "-A"], commit])
            Assert.Equal(0, Run.Program("git", arguments, directory: _repository.Path).ExitCode);
        Directory.Delete(_repository["inventories/test"], recursive: true);

        var ran = CurrentDirectory.Run(_repository.Path, "check", "--no-bundle", "--base", "HEAD");

        Assert.StartsWith("Warning: The inventory was deleted", ran.Out);
    }

    [Theory]
    [InlineData("more.YML")]
    [InlineData("more.yml.txt")]
    [InlineData("a/b/c/d/e/more.yaml")]
    public void a_directory_names_the_yaml_that_it_does_not_merge(string file)
    {
        Write("test/main.yml", Common + Hosts());
        Write($"test/{file}", "gossip: true\n");

        Assert.Contains($"{file}:1:1: warning unused-file", Tool.Run("lint", _repository["inventories/test"]).Out);
    }

    private string Hosts() =>
        "datacenters: { dc1: { servers: { hosts: { 's[1:3]': { address: '10.N.0.[1:3]' } } } } }"
            .Replace("N", $"{++_clusters}");

    private void Write(string path, string text) => _repository.WriteExactly("inventories/" + path, text);

    private string Check(params string[] options)
    {
        var ran = CurrentDirectory.Run(_repository.Path, ["check", "--format", "json", .. options]);
        Assert.True(ran.ExitCode == 0, ran.ToString());
        var paths = JsonNode.Parse(ran.Out)!["inventories"]!.AsArray().Select(item => $"{item!["path"]}");
        return string.Join(' ', paths.Select(path => path["inventories/".Length..]).Order(StringComparer.Ordinal));
    }
}
