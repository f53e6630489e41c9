namespace ConsulGen.Tests.Planning;

/// <summary>
/// A variable turns off a protection on new hosts. These cases have groups, which <c>verdicts.txt</c> can't write.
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
        traits: { open: { vars: { debug: true } } }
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
    [InlineData(Safe, true, "")]
    [InlineData(Warning, false, "")]
    [InlineData(Warning, true, ", hosts: { new1: { vars: { debug: true } } }")]
    public void an_exported_variable_is_compared_with_the_group(string verdict, bool ofSecond, string written)
    {
        (string Name, bool Debug)[] running = [("w1", true), ("w2", ofSecond)];

        AssertVerdict(verdict, Export("old", running, ""), Export("new", [.. running, ("new1", true)], written));
    }

    private string Export(string side, (string Name, bool Debug)[] hosts, string written)
    {
        var variables = hosts.Index().ToDictionary(
            host => host.Item.Name,
            host => new { ansible_host = $"10.0.1.{host.Index + 1}", debug = host.Item.Debug }
        );
        var export = new { _meta = new { hostvars = variables }, web = new { hosts = variables.Keys } };
        _directory.Write($"{side}.json", JsonSerializer.Serialize(export));
        return $$"""groups: { web: { hosts_from: { file: {{side}}.json, group: web, vars: [debug] }{{written}} } }""";
    }

    private void AssertVerdict(string verdict, string oldClients, string newClients)
    {
        var old = _directory.Write("old.yml", $"{Top}    clients: {{ {oldClients} }}\nname: prod\n");
        var next = _directory.Write("new.yml", $"{Top}    clients: {{ {newClients} }}\nname: prod\n");

        var plan = Tool.Run("plan", old, next).Out;

        Assert.True(plan.StartsWith(verdict, StringComparison.Ordinal), plan);
    }
}
