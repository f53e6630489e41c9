namespace ConsulGen.Tests.Formats;

public class AclRuleReaderTests
{
    [Fact]
    public void only_enterprise_has_rules_in_namespaces()
    {
        const string Text = "namespace_prefix \"\" {\n  node_prefix \"\" {\n    policy = \"read\"\n  }\n}\n";
        var findings = new FindingBag();
        var rules = AclRuleReader.ReadFile(new SourceText("a.hcl", Text), findings, isEnterprise: true);
        Assert.Equal(Text, Assert.Single(rules).ToHcl());
        Assert.Empty(findings.Findings);

        AclRuleReader.ReadFile(new SourceText("a.hcl", Text), findings);
        Assert.NotEmpty(findings.Findings);
    }

    public static TheoryData<string> Table => [.. CaseTable.ReadRows("acl-rules")];

    [Theory]
    [MemberData(nameof(Table))]
    public void reads_what_the_engine_reads(string row)
    {
        var cells = row.Replace("\\n", "\n", StringComparison.Ordinal).Split('\t');
        var findings = new FindingBag();
        var rules = AclRuleReader.ReadFile(new SourceText("a.hcl", cells[1]), findings);
        var fields = rules
            .Select(rule => $"{rule.Subject}={rule.Access}")
            .Concat(rules.Where(r => r.Intentions is not null).Select(r => $"{r.Subject} intentions={r.Intentions}"))
            .Order(StringComparer.Ordinal);
        Assert.Equal(cells[0] == "", findings.Findings.Count > 0);
        Assert.Equal(cells[0], findings.Findings.Count > 0 ? "" : string.Join("; ", fields));
    }

    [Theory]
    [InlineData("service \"web\" { policy = \"write\" }")]
    [InlineData("\ufeffservice web {\r\n  policy = \"write\",\r\n}\r\n")]
    public void each_spelling_gives_the_same_rule(string text)
    {
        var findings = new FindingBag();
        var rule = Assert.Single(AclRuleReader.ReadFile(new SourceText("a.hcl", text), findings));
        Assert.Equal("service \"web\" {\n  policy = \"write\"\n}\n", rule.ToHcl());
        Assert.Empty(findings.Findings);
    }

    [Theory]
    [InlineData("servce \"web\" { policy = \"write\" }", "unknown resource `servce`")]
    [InlineData("namespace \"a\" { operator = \"read\" }", "unknown resource `namespace`")]
    [InlineData("""{ "Name": "a", "Rules": "" }""", "unknown resource `Name`")]
    [InlineData("key_prefix { policy = \"write\" }", "has no name")]
    [InlineData("service = \"write\"", "has no name")]
    [InlineData("service \"a\" { intentions = \"read\" }", "has no `policy`")]
    [InlineData("service \"a\" \"b\" { policy = \"read\" }", "unknown attribute `b`")]
    [InlineData("service \"a\" { policy = \"read\" intention = \"read\" }", "unknown attribute `intention`")]
    [InlineData("service \"a\" { policy = \"list\" }", "not an access level")]
    [InlineData("operator = \"Write\"", "not an access level")]
    [InlineData("acl \"\" { policy = \"read\" }", "not an access level")]
    [InlineData("node \"${node_name}\" { policy = \"read\" }", "placeholders")]
    [InlineData("acl = \"read\"\nacl = \"write\"", "set twice")]
    [InlineData("acl = read", "no quotes")]
    [InlineData("""{ "acl": "read" """, "not valid JSON")]
    public void a_rule_that_consul_would_ignore_or_reject_is_reported(string text, string message)
    {
        var findings = new FindingBag();
        AclRuleReader.ReadFile(new SourceText("a.hcl", text), findings);
        Assert.Contains(findings.Findings, f => f.Message.Contains(message, StringComparison.Ordinal));
    }
}
