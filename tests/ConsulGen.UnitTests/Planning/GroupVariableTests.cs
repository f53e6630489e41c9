namespace ConsulGen.Tests.Planning;

/// <summary>
/// A variable turns off a protection on some hosts. These cases have groups, which <c>verdicts.txt</c> can't write.
/// </summary>
public sealed class GroupVariableTests : IDisposable
{
    private const string Safe = "Safe: ";
    private const string Warning = "Warning: new1 in dc1 will offer profiles";

    private const string Top = """
        consul: { version: 2.1.1 }
        gossip: true
        tls: true
        acl: true
        vars: { debug: false }
        agent: { enable_debug: "${vars.debug}" }
        traits: { open: { vars: { debug: true } }, literal: { agent: { enable_debug: true } } }
        datacenters:
          dc1:
            servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }

        """;

    private const string First = "w1: { address: 10.0.1.1 }";
    private const string Added = "new1: { address: 10.0.2.1 }";
    private const string Open = $$"""web: { traits: [open], hosts: { {{First}} } }""";

    private readonly ScratchDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(Safe, $$"""web: { traits: [open], hosts: { {{First}}, {{Added}} } }""")]
    [InlineData(Safe, $$"""site: { traits: [open], hosts: { {{First}}, {{Added}} } }""")]
    [InlineData(Warning, $$"""{{Open}}, api: { vars: { debug: true }, hosts: { {{Added}} } }""")]
    [InlineData(Warning, $$"""{{Open}}, api: { traits: [open], hosts: { {{Added}} } }""")]
    public void a_running_group_excuses_only_its_own_hosts(string verdict, string groups) =>
        AssertVerdict(verdict, $$"""groups: { {{Open}} }""", $$"""groups: { {{groups}} }""");

    [Theory]
    [InlineData("""vars: { debug: true }""")]
    [InlineData("""agent: { enable_debug: true }""")]
    public void a_group_still_runs_while_all_of_its_hosts_are_replaced(string line) =>
        AssertVerdict(
            Safe,
            $$"""groups: { web: { {{line}}, hosts: { {{First}} } } }""",
            $$"""groups: { web: { {{line}}, hosts: { w2: { address: 10.0.1.2 }, {{Added}} } } }"""
        );

    [Theory]
    [InlineData("open")]
    [InlineData("literal")]
    public void a_new_group_inherits_the_traits_of_a_running_level(string trait)
    {
        const string Running = $$"""
            web: { hosts: { {{First}} } }, db: { agent: { enable_debug: false }, hosts: { d1: { address: 10.0.3.1 } } }
            """;

        AssertVerdict(
            Safe,
            $$"""traits: [{{trait}}], groups: { {{Running}} }""",
            $$"""traits: [{{trait}}], groups: { {{Running}}, api: { hosts: { {{Added}} } } }"""
        );
    }

    [Fact]
    public void names_say_nothing_about_the_groups_of_an_export()
    {
        (string Name, bool Debug)[] running = [("web-a", true), ("db-a", false)];

        AssertVerdict(Safe, Export("old", running), Export("new", [.. running, ("web-b", true)]));
    }

    [Theory]
    [InlineData(Safe, true, "")]
    [InlineData(Warning, false, "")]
    [InlineData(Warning, true, ", hosts: { new1: { vars: { debug: true } } }")]
    public void an_exported_variable_is_compared_with_the_group(string verdict, bool ofSecond, string written)
    {
        (string Name, bool Debug)[] running = [("w1", true), ("w2", ofSecond)];

        AssertVerdict(
            verdict,
            $$"""groups: { web: { {{Export("old", running)}} } }""",
            $$"""groups: { web: { {{Export("new", [.. running, ("new1", true)])}}{{written}} } }"""
        );
    }

    [Fact]
    public void plain_http_is_reported_only_for_the_host_whose_variable_opens_it()
    {
        var path = _directory.Write(
            "prod.yml",
            Top.Replace("tls: true", "tls: { https: true }", StringComparison.Ordinal)
                + """
                    clients:
                      vars: { bind: 127.0.0.1 }
                      agent: { addresses: { http: "${vars.bind}" } }
                      hosts: { w1: { address: 10.0.1.1 }, w2: { address: 10.0.1.2, vars: { bind: 0.0.0.0 } } }
                """
        );

        Assert.Contains("The HTTP API of w2 listens on 0.0.0.0,", Tool.Run("lint", path).Out, StringComparison.Ordinal);
    }

    private string Export(string side, (string Name, bool Debug)[] hosts)
    {
        var variables = hosts.Index().ToDictionary(
            host => host.Item.Name,
            host => new { ansible_host = $"10.0.1.{host.Index + 1}", debug = host.Item.Debug }
        );
        var export = new { _meta = new { hostvars = variables }, web = new { hosts = variables.Keys } };
        _directory.Write($"{side}.json", JsonSerializer.Serialize(export));
        return $$"""hosts_from: { file: {{side}}.json, group: web, vars: [debug] }""";
    }

    private void AssertVerdict(string verdict, string oldClients, string newClients)
    {
        var old = _directory.Write("old.yml", $"{Top}    clients: {{ {oldClients} }}\nname: prod\n");
        var next = _directory.Write("new.yml", $"{Top}    clients: {{ {newClients} }}\nname: prod\n");

        var plan = Tool.Run("plan", old, next).Out;

        Assert.True(plan.StartsWith(verdict, StringComparison.Ordinal), plan);
    }
}
