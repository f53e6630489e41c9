namespace ConsulGen.Tests.Inventories;

/// <summary>The names of traits from <c>hosts_from</c> never decide a value.</summary>
public sealed class TraitOrderTests
{
    private const string Export = """
        {"_meta": {"hostvars": {"s1": {"ansible_host": "10.0.0.1"}, "w1": {"ansible_host": "10.0.1.1", "own": "x"},
          "w2": {"ansible_host": "10.0.1.2"}}},
         "all": {"children": ["consul", "web"]}, "consul": {"hosts": ["s1"]}, "web": {"hosts": ["w1", "w2"]}}
        """;

    /// <param name="traits">An <c>@</c> stands for a <c>hosts_from</c> that selects w1 and w2.</param>
    private static Compilation Compile(string traits, string host = "")
    {
        var yaml = $$"""
            consul: { version: 2.1.1 }
            acl: false
            hosts_from: { file: hosts.json }
            vars: { one: { a: 1 }, two: { b: 2 }, three: { a: 3 } }
            traits: { {{traits.Replace("@", "hosts_from: { group: web }", StringComparison.Ordinal)}} }
            datacenters:
              dc1:
                servers: { hosts_from: { group: consul } }
                clients: { hosts_from: { group: web, vars: [own] }, hosts: { "w[1:2]": { {{host}} } } }
            """;
        return Inputs.CompileFiles([new("x.yml", yaml)], "x", read: (path, _) => new(new SourceText(path, Export)));
    }

    private static List<Finding> ListErrors(Compilation compilation) =>
        [.. compilation.Findings.Where(finding => finding.Severity == Severity.Error)];

    private static string? ReadK(Compilation compilation, string key = "k")
    {
        Assert.Empty(ListErrors(compilation));
        return compilation.Topology.Hosts.Single(host => host.Name == "w1").Vars().Text(key);
    }

    [Theory]
    [InlineData("a: { @, vars: { k: 1 } }, z: { @, vars: { k: 2 } }", "`a` and `z` give w1, w2", "vars.k")]
    [InlineData("a: { @, vars: { own: 1 } }, z: { @, vars: { own: 2 } }", "`a` and `z` give w2 ", "vars.own")]
    [InlineData("a: { @, zone: x }, z: { @, zone: null }", "`a` and `z`", "zone")]
    [InlineData("a: { @, vars: { k+: [1] } }, z: { @, vars: { k: [2] } }", "`a` and `z`", "vars.k")]
    [InlineData("a: { @, vars: { k: 1, }, priority: 2 }, z: { @, vars: { k: 2 }, priority: 2 }", "`a` and", "vars.k")]
    [InlineData("a: { @, traits: [m] }, m: { vars: { k: 1 } }, z: { @, vars: { k: 2 } }", "`m` and `z`", "vars.k")]
    [InlineData("a: { @, traits: [z, m] }, m: { @, zone: x }, z: { @, zone: y }", "`z` and `m`", "zone")]
    [InlineData("a: { @, vars: { k: '${vars.one}' } }, z: { @, vars: { k: '${vars.three}' } }", "`z`", "vars.k.a")]
    public void a_replaced_value_is_an_error(string traits, string subject, string key)
    {
        var error = Assert.Single(ListErrors(Compile(traits)));
        Assert.Equal("trait-conflict", error.Rule);
        Assert.Contains(subject, error.Message, StringComparison.Ordinal);
        Assert.Contains($"for `{key}`", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a: { @, vars: { k: 1 }, priority: 1 }, z: { @, vars: { k: 2 } }", "", "1")]
    [InlineData("a: { @, vars: { k: 1 } }, z: { @, vars: { k: 2 }, priority: -1 }", "", "1")]
    [InlineData("a: { @, vars: { k: 1 } }, z: { @, vars: { k: 1, l: 2 } }", "", "1")]
    [InlineData("a: { @, vars: { k: 1 }, traits: [z] }, z: { @, vars: { k: 2 }, priority: 5 }", "", "1")]
    [InlineData("a: { @, vars: { k: 1 } }, z: { @, vars: { k: 2 } }", "vars: { k: 3 }", "3")]
    [InlineData("a: { @, vars: { k: 1 } }, z: { @, vars: { k: 2 } }", "traits: [z, a]", "1")]
    [InlineData("a: { vars: { k: 1 } }, z: { vars: { k: 2 } }", "traits: [z, a]", "1")]
    [InlineData("a: { @, traits: [z, m] }, m: { vars: { k: 1 } }, z: { vars: { k: 2 } }", "", "1")]
    [InlineData("a: { @, vars: { k: 3 }, priority: 1 }, m: { @, vars: { k: 1 } }, z: { @, vars: { k: 2 } }", "", "3")]
    [InlineData("a: { @, vars: { k: 1 } }, m: { @, vars: { k: 2 }, traits: [a] }, z: { @, vars: { k: 2 } }", "", "2")]
    [InlineData("a: { @, traits: [m] }, m: { @, vars: { k: 1 }, priority: 2 }, z: { @, vars: { k: 2 } }", "", "1")]
    [InlineData("a: { @, vars: { k: 1, l+: [1] } }, z: { @, vars: { l+: [2] } }", "", "1")]
    [InlineData("a: { @, vars: { k: 1, l: '${vars.one}' } }, z: { @, vars: { l: '${vars.two}' } }", "", "1")]
    public void a_written_order_decides(string traits, string host, string expected)
    {
        var compilation = Compile(traits, host);
        Assert.Equal(expected, ReadK(compilation));
        Assert.Equal(expected, ReadK(compilation.CompileDeployed(compilation.Source.Text)!));
    }

    [Fact]
    public void following_each_help_keeps_the_values()
    {
        var traits = "a: { @, vars: { k: 1 } }, m: { @, vars: { k: 2, l: 2 } }, z: { @, vars: { l: 3 } }";
        foreach (var error in ListErrors(Compile(traits)))
        {
            var help = Regex.Match(error.Help!, @"set `(priority: \d+)` in the trait `(\w+)`").Groups;
            traits = traits.Replace($"{help[2]}: {{ @", $"{help[2]}: {{ {help[1]}, @", StringComparison.Ordinal);
        }

        Assert.Equal(("2", "3"), (ReadK(Compile(traits)), ReadK(Compile(traits), "l")));
    }

    [Fact]
    public void a_trait_between_two_that_share_a_base_needs_a_decision()
    {
        const string Shared = "base: { vars: { k: 1 } }, a: { @, priority: 1, traits: [base] }, ";
        const string Lower = Shared + "b: { @, priority: 2, vars: { k: 2 } }, c: { @, priority: 3, traits: [base]";

        var error = Assert.Single(ListErrors(Compile(Lower + " }")));

        Assert.Matches("`priority: 4` in the trait `b`.*set it in `c`", error.Help);
        Assert.Equal("2", ReadK(Compile(Lower.Replace("priority: 2", "priority: 4", StringComparison.Ordinal) + " }")));
        Assert.Equal("1", ReadK(Compile(Lower + ", vars: { k: 1 } }")));
    }

    [Fact]
    public void a_priority_without_hosts_from_is_reported() =>
        Assert.Contains(Compile("a: { priority: 1 }", "traits: [a]").Findings, f => f.Rule == "unused-setting");
}
