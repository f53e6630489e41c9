namespace ConsulGen.Tests.Inventories;

/// <summary>YAML as people paste and type it.</summary>
public class PastedTextTests
{
    private const string Rest = """

        consul: { version: 2.1.1 }
        acl: false
        datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }

        """;

    [Theory]
    [InlineData("vars: { “a/b”: x }", "U+201C", "vars: { \"a/b\": x }")]
    [InlineData("vars:\n  a: ‘it is’ # x", "U+2018", "vars:\n  a: 'it is' # x")]
    [InlineData("vars:\n  a: “你好”", "U+201C", "vars:\n  a: \"你好\"")]
    [InlineData("vars:\n  a: ”x”", "U+201D", "vars:\n  a: \"x\"")]
    [InlineData("vars: { \"a”: x, \"b\": y }", "U+201D", "vars: { \"a\": x, \"b\": y }")]
    [InlineData("vars: { a: [“x”，“y”] }", "U+201C", "vars: { a: [\"x\", \"y\"] }")]
    [InlineData("vars: { a: [10.0.0.1，10.0.0.2] }", "U+FF0C", "vars: { a: [10.0.0.1, 10.0.0.2] }")]
    [InlineData("vars: { a: [\"x\"、\"y\"] }", "U+3001", "vars: { a: [\"x\", \"y\"] }")]
    [InlineData("vars: { a: 主库，b: 2 }", "U+FF0C", "vars: { a: 主库, b: 2 }")]
    [InlineData("vars：\n  a：主库\n  b： 2", "U+FF1A", "vars:\n  a: 主库\n  b: 2")]
    [InlineData("vars:\n  a:\n  - b：c", "U+FF1A", "vars:\n  a:\n  - b: c")]
    [InlineData("vars: ｛ a: ［x, y］ ｝", "U+FF5B", "vars: { a: [x, y] }")]
    [InlineData("vars:\n  a: 【x，y】", "U+3010", "vars:\n  a: [x, y]")]
    [InlineData("vars:\n  a:\n    – x\n    – y", "U+2013", "vars:\n  a:\n    - x\n    - y")]
    [InlineData("＃ 注释\nvars: {}", "U+FF03", "# 注释\nvars: {}")]
    [InlineData("vars:\n\u00a0\u00a0a: 1\n \u00a0b: 2", "U+00A0", "vars:\n  a: 1\n  b: 2")]
    [InlineData("vars:\n\u3000a: 1\n  b: 2", "U+3000", "vars:\n  a: 1\n  b: 2")]
    [InlineData("vars:\n  a:\u00a0x\n  b: y\u00a0\n\u00a0", "U+00A0", "vars:\n  a: x\n  b: y\n")]
    [InlineData("vars:\n  a: x\u00a0# why", "U+00A0", "vars:\n  a: x # why")]
    [InlineData("vars:\n  a:\n    -\u00a0x", "U+00A0", "vars:\n  a:\n    - x")]
    [InlineData("vars: { a: \"x\u200by\", b: x\u200b }", "U+200B", "vars: { a: \"xy\", b: x }")]
    [InlineData("vars:\n  a: |\n\u00a0\u00a0\u00a0 b：“c”", "U+00A0", "vars:\n  a: |\n    b：“c”")]
    [InlineData("vars: &v { a: “x” }", "U+201C", "vars: &v { a: \"x\" }")]
    public void a_lookalike_in_the_place_of_syntax_is_named_and_repaired(string pasted, string name, string repaired)
    {
        var inventory = Inputs.CompileExactly(pasted + Rest);

        var finding = inventory.Findings.First(f => f.Rule == PastedCharacters.Rule);
        Assert.Equal(Severity.Error, finding.Severity);
        Assert.Contains(name, finding.Message, StringComparison.Ordinal);
        Assert.Equal(repaired + Rest, Fixer.Run(inventory)[0].Source.Text);
    }

    [Theory]
    [InlineData("# “注释”，a：b\u00a0\nvars: {} # ，")]
    [InlineData("vars:\n  a: 你好，世界：再见\u3000朋友\n  b: 他说“你好”\n  c: “你好”，他说")]
    [InlineData("vars:\n  a: “a” or “b”\n  b: l’été\u00a0à Zürich – 10\u202fkm\n  c: ’tis")]
    [InlineData("vars: { a: 你好，世界, b: 版本1，主库, c: [生产，主库], d: \"“x”，y\u00a0\", e: '，' }")]
    [InlineData("vars:\n  a:\n    - MySQL：主库\n    - 注意：x\n    - 【重要】数据库\n    - 【prod】db")]
    [InlineData("vars:\n  a: |\n    b：“c”\n\n    \u3000\u3000正文\n  d: >-\n    – x\n    “y”")]
    [InlineData("vars:\n  a: first\n    “second”\n  b: \"first\n    “second”\"\n  c: 👩\u200d💻")]
    [InlineData("vars:\n  a: ＃ops\n  b: x:\u00a0y\n  c: \"他说”\"")]
    public void text_in_any_language_stays_as_it_is(string yaml) =>
        Assert.DoesNotContain(Inputs.CompileExactly(yaml + Rest).Findings, f => f.Severity == Severity.Error);

    [Fact]
    public void a_base_is_repaired_too()
    {
        using var scratch = new ScratchDirectory();
        scratch.WriteExactly("base.yml", "vars:\n  a:\u00a0x\n  b: y" + Rest);
        var inventory = scratch.WriteExactly("prod.yml", "extends： base.yml\n");

        Assert.Equal(0, Tool.Run("lint", "--fix", inventory).ExitCode);

        Assert.Equal("vars:\n  a: x\n  b: y" + Rest, File.ReadAllText(scratch["base.yml"]));
    }

    [Theory]
    [InlineData("a: |\n  \n  x\n", "\nx\n")]
    [InlineData("a: >- # c\r\n\r\n  \r\n \r\n  x\r\n", "\n\n\nx")]
    [InlineData("a: |\n  b: |\n     \n    x\nc: |\n  \n  y\n", "b: |\n   \n  x\n")]
    public void a_block_text_can_start_with_an_indented_blank_line(string yaml, string expected) =>
        Assert.Equal(expected, ((YamlScalar)YamlReader.Read(new("a.yml", yaml), new FindingBag())!["a"]!).Text);

    [Theory]
    [InlineData("vars: { a: no, b: [{ c: ON }], d: 'no', e: 1.10 }", "no ON")]
    [InlineData("agent: { connect: { ca_config: { a: 1.10, b: 0640, c: off, d: 1.5, e: 1.0 } } }", "1.10 0640 off")]
    [InlineData("config_entries: [{ kind: service-defaults, name: a, meta: { v: 1.20, w: no } }]", "1.20")]
    [InlineData("services: { a: { connect: { sidecar_service: { proxy: { config: { b: yes } } } } } }", "yes")]
    [InlineData("vars: { v: 1.10 }\nagent: { connect: { ca_config: { a: '${vars.v}' } } }", "'${vars.v}'")]
    [InlineData("vars: { m: { v: 1.10, w: '1.20' } }\nagent: { connect: { ca_config: '${vars.m}' } }", "1.10")]
    [InlineData("vars: { v: 1.10 }\nconfig_entries: [{ kind: mesh, meta: { v: '${vars.v}' } }]", "'${vars.v}'")]
    [InlineData("vars: { v: 1.10 }\nagent: { node_meta: { v: '${vars.v}' } }\nkv: { v: '${vars.v}' }", "")]
    [InlineData("kv: { vars: no, config: 1.10 }\nservices: { vars: { tags: [no] } }", "")]
    public void a_value_that_only_looks_like_a_boolean_or_a_version_is_reported(string yaml, string expected)
    {
        var findings = Inputs.CompileExactly(yaml + Rest).Findings.Where(f => f.Rule == "ambiguous-value");
        Assert.Equal(expected, string.Join(' ', findings.Select(f => f.Span.Text)));
    }

    [Theory]
    [InlineData("prometheus: { jobs: { a: { tags: ['${vars.tag}'] } } }", "'${vars.tag}'")]
    [InlineData("acl: { policies: { a: { key_prefix: { '${vars.tag}/': deny } } } }", "'${vars.tag}/'")]
    [InlineData("header: 'Ask ${hosts.s1.address}'", "'Ask ${hosts.s1.address}'")]
    [InlineData("prometheus: { jobs: { a: { relabel_configs: [{ target_label: b, replacement: '${1}' }] } } }", "")]
    public void a_variable_is_reported_where_nothing_replaces_it(string yaml, string expected)
    {
        var findings = Inputs.CompileExactly($"vars: {{ tag: a }}\n{yaml}{Rest}").Findings;
        var reported = findings.Where(finding => finding.Rule == "invalid-placeholder");
        Assert.Equal(expected, string.Join(' ', reported.Select(finding => finding.Span.Text)));
    }
}
