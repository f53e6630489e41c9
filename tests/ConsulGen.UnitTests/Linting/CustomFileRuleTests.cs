namespace ConsulGen.Tests.Linting;

/// <summary>Custom files with template files. The case <c>emit/own-files</c> has their results.</summary>
public sealed class CustomFileRuleTests : IDisposable
{
    private const string Hosts =
        "datacenters: { dc1: { servers: { hosts: { \"node[1:3]\": { address: \"10.0.0.[1:3]\" } } } } }";

    private readonly ScratchDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void a_mistake_in_a_template_is_shown_there_once()
    {
        _directory.Write("templates/motd.liquid", "welcome\nto {{ vars.rakc }}\n");
        var result = Lint("vars: { rack: r1 }\nfiles: { motd: { template: templates/motd.liquid, dest: /etc/motd } }");
        Assert.Equal(1, result.ExitCode);
        var place = _directory["templates/motd.liquid"] + ":2:12";
        Assert.Contains(
            $"{place}: error invalid-custom-file: The template variable `vars.rakc` has no value on node1.\n",
            result.Out,
            StringComparison.Ordinal
        );
        Assert.Contains("  2 | to {{ vars.rakc }}\n", result.Out, StringComparison.Ordinal);
        Assert.Contains("Did you mean `rack`?", result.Out, StringComparison.Ordinal);
        Assert.Equal("1 error\n", result.Error);
    }

    [ConditionalTheory(Needs.Unix)]
    [InlineData("link.liquid")]
    [InlineData("folder/passwd")]
    public void no_template_comes_through_a_link(string name)
    {
        File.CreateSymbolicLink(_directory["link.liquid"], "/etc/passwd");
        Directory.CreateSymbolicLink(_directory["folder"], "/etc");
        templates_come_from_the_inventorys_directory(name, " is a link to ");
    }

    [Theory]
    [InlineData("/etc/passwd", "It is not in the inventory's directory.")]
    [InlineData("../other.liquid", "It is not in the inventory's directory.")]
    [InlineData("none.liquid", "There is no file ")]
    [InlineData("", "can't be read")]
    public void templates_come_from_the_inventorys_directory(string name, string said)
    {
        var result = Lint($"files: {{ motd: {{ template: \"{name}\", dest: /etc/motd }} }}");
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("error invalid-custom-file: The file", result.Out, StringComparison.Ordinal);
        Assert.Contains(said, result.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("root:", result.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(
        "{% assign x = 'aaaaaaaaaa' %}{% for i in (1..40) %}{% assign x = x | append: x %}{% endfor %}{{ x }}",
        "size"
    )]
    [InlineData("{{ 'now' | date: '%s' }}", "can't read the time")]
    [InlineData("{% include 'other' %}", "A template can't include another file")]
    [InlineData("{{ agent.encrypt }}", "is a secret, which templates can't read")]
    [InlineData("{{ agent }}", "is a mapping, not text")]
    [InlineData("{% if x", "error invalid-custom-file")]
    public void templates_have_limits(string template, string said)
    {
        _directory.Write("t.liquid", template);
        var result = Lint(
            """
            secrets: { gossip_key: { env: KEY } }
            agent: { encrypt: { secret: gossip_key } }
            files: { t: { template: t.liquid, dest: /etc/t } }
            """
        );
        Assert.Equal(1, result.ExitCode);
        Assert.Contains(said, result.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/etc/consul.d/consul.hcl", "already has this file")]
    [InlineData("/etc/consul.d", "conflicts with another file")]
    [InlineData("/etc/consul.d/secrets.json", "already has this file")]
    [InlineData("/usr/local/bin/consul", "already has this file")]
    [InlineData("/etc/../x", "can't be the `dest`")]
    [InlineData("x", "can't be the `dest`")]
    public void custom_files_need_their_own_paths(string dest, string said)
    {
        const string Ignore = "lint: { ignore: { custom-file-configures-agent: a test } }";
        var result = Lint($"files: {{ t: {{ text: x, dest: {dest} }} }}\n{Ignore}");
        Assert.Equal(1, result.ExitCode);
        Assert.Contains(said, result.Out, StringComparison.Ordinal);
    }

    [Fact]
    public void a_plan_says_which_files_change()
    {
        var (old, next) = (Inventory("files: { motd: { text: old, dest: /etc/motd } }"), _directory["next.yml"]);
        File.WriteAllText(next, File.ReadAllText(old).Replace("text: old", "text: new", StringComparison.Ordinal));
        var result = Tool.Run("plan", old, next);
        Assert.Contains("files./etc/motd", result.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("--restart", result.Out, StringComparison.Ordinal);
    }

    private ProgramResult Lint(string files) => Tool.Run("lint", Inventory(files));

    private string Inventory(string files) =>
        _directory.Write("own.yml", $"consul: {{ version: 2.1.0 }}\n{files}\n{Hosts}\n");
}
