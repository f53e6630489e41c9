namespace ConsulGen.Tests.Commands;

/// <summary>An app's own <c>files</c> and <c>policy</c>, and files that are copied for it.</summary>
public sealed class OwnAppTests : IDisposable
{
    private const string Cluster = """

        name: own
        consul: { version: 2.1.0 }
        acl: true
        datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }
        """;

    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("url_encode")]
    [InlineData("upcase")]
    [InlineData("base64_encode")]
    public void a_replaced_template_must_not_change_the_token(string filter)
    {
        _scratch.Write("own.liquid", "{{ token }}\n{{ token | " + filter + " }}");
        var built = Build("apps: { vault: {} }\ntemplates: { vault.hcl: own.liquid }");
        Assert.Contains("own.liquid:2:4: error invalid-template", built.Out, StringComparison.Ordinal);
    }

    [Fact]
    public void a_go_template_is_copied_with_source()
    {
        const string Text = "{{ range service \"web\" }}${address} {{ .Port }}\n{{ end }}";
        _scratch.Write("web.ctmpl", Text);
        var rejected = Build("files: { web: { template: web.ctmpl, dest: /etc/web } }");
        Assert.Contains("`source`", rejected.Out, StringComparison.Ordinal);

        Assert.Equal(0, Build("files: { web: { source: web.ctmpl, dest: /etc/web } }").ExitCode);
        Assert.Equal(Text, File.ReadAllText(_scratch["out/own/hosts/dc1/s1/rootfs/etc/web"]));
    }

    [Theory]
    [InlineData("reload", "Reload mq")]
    [InlineData("null", "Restart mq")]
    [InlineData("none", "")]
    public void a_plan_names_the_action_of_a_file_but_not_its_text(string action, string task)
    {
        var plan = Plan("mq: { user: mq, files: { a: { text: %, action: " + action + " } } }", "hunter1", "hunter2");
        Assert.Equal(task, Regex.Match(plan, "Re(load|start) mq").Value);
        Assert.Contains("files.a.text", plan, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter", plan, StringComparison.Ordinal);
    }

    [Fact]
    public void a_plan_judges_an_own_policy_and_lists_the_reload_for_it()
    {
        var plan = Plan("consul-template: { policy: 'operator = \"%\"' }", "read", "write");
        Assert.Contains("rights-widened", plan, StringComparison.Ordinal);
        Assert.DoesNotContain("Not checked", plan, StringComparison.Ordinal);
        Assert.Contains("Reload consul-template", plan, StringComparison.Ordinal);
    }

    private ProgramResult Build(string keys) =>
        Tool.Run("build", _scratch.Write("own.yml", keys + Cluster), "-o", _scratch["out"]);

    private string Plan(string app, string old, string next)
    {
        return Tool.Run("plan", Write("old.yml", old), Write("new.yml", next)).Out;

        string Write(string name, string value) =>
            _scratch.Write(name, $"apps: {{ {app.Replace("%", value, StringComparison.Ordinal)} }}{Cluster}");
    }
}
