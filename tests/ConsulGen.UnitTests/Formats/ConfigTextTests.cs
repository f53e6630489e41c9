using static ConsulGen.Tests.Support.Documents;

namespace ConsulGen.Tests.Formats;

public class ConfigTextTests
{
    private const string Unreadable =
        ": error config-syntax: The file is not valid JSON. It can't be read from here on.";

    /// <summary>
    /// HCL 1 texts and their meaning as JSON. Unusual ones were tried with github.com/hashicorp/hcl v1.
    /// </summary>
    [Theory]
    [InlineData("a = 1 # one\nb = true // two\n/* three\n */ c = \"x\"", """{"a":1,"b":true,"c":"x"}""")]
    [InlineData("a = 1, b = 2", """{"a":1,"b":2}""")]
    [InlineData("ports { http = 1 }", """{"ports":{"http":1}}""")]
    [InlineData("ports = { http = 1, dns = -1 }", """{"ports":{"dns":-1,"http":1}}""")]
    [InlineData("service { name = \"a\" }\nservice { name = \"b\" }", """{"service":[{"name":"a"},{"name":"b"}]}""")]
    [InlineData("service \"web\" \"v1\" { port = 1 }", """{"service":{"web":{"v1":{"port":1}}}}""")]
    [InlineData("a = [1]\na = [2, 3,]", """{"a":[1,2,3]}""")]
    [InlineData("a = 1\na = 2", """{"a":2}""")]
    [InlineData("\"a b\" = [[], {}, [true]]", """{"a b":[[],{},[true]]}""")]
    [InlineData("a.b-c = 1", """{"a.b-c":1}""")]
    [InlineData("a = 010\nb = 0x1F\nc = 1.5\nd = 1e3\ne = -7", """{"a":8,"b":31,"c":1.5,"d":1000,"e":-7}""")]
    [InlineData("a = <<EOF\none\n  two\nEOF\nb = 1", """{"a":"one\n  two\n","b":1}""")]
    [InlineData("a = <<EOF\n    one\n    EOF\n", """{"a":"    one\n"}""")]
    [InlineData("a = <<-EOF\n    one\n      two\n    EOF\n", """{"a":"one\n  two\n"}""")]
    [InlineData("a = <<-EOF\n  one\n      two\n    EOF\n", """{"a":"  one\n      two\n"}""")]
    [InlineData("a = <<E\r\none\r\nE\r\n", """{"a":"one\n"}""")]
    [InlineData("a = \"x\\r\\n${\r\n}\"", """{"a":"x\r\n${\n}"}""")]
    [InlineData("a = .5\nb = 5.\nc = -0x1\nd = [1,,2]", """{"a":0.5,"b":5,"c":-1,"d":[1,2]}""")]
    [InlineData("a = <<E\nE\n", """{"a":""}""")]
    [InlineData(
        """ a = "\a\b\f\n\r\t\v\\\"\x41\u00e9\U0001f600\101" """,
        """{"a":"\u0007\u0008\u000c\n\r\t\u000b\\\"Aé😀A"}"""
    )]
    [InlineData("""a = "${file("x\n")}" """, """{"a":"${file(\"x\\n\")}"}""")]
    [InlineData("a = \"${x\n}\"", """{"a":"${x\n}"}""")]
    [InlineData("", "{}")]
    public void reads_hcl(string text, string json) =>
        Assert.Equal(
            JsonWriter.Write(Read("a.json", json)),
            JsonWriter.Write(Read("a.hcl", text))
        );

    [Theory]
    [InlineData("a = b", "1:5", "The file is not valid HCL. This string has no quotes.")]
    [InlineData("a = 1\nb", "2:2", "The file is not valid HCL. The key `b` has no value.")]
    [InlineData("a b = 1", "1:5", "The file is not valid HCL. Expected a block after the label.")]
    [InlineData("a = [1 2]", "1:8", "The file is not valid HCL. Expected `,` or `]` in a list.")]
    [InlineData("a {\n  b = 1\n", "3:1", "The file is not valid HCL. A block is not closed.")]
    [InlineData("a = \"x\n\"", "1:5", "The file is not valid HCL. This string is not closed.")]
    [InlineData("a = \"${x\"", "1:5", "The file is not valid HCL. This string is not closed.")]
    [InlineData("a = \"\\d\"", "1:6", "The file is not valid HCL. This escape sequence is unknown.")]
    [InlineData("a = <<EOF\nx\n EOF b", "1:5", "The file is not valid HCL. This heredoc is not closed.")]
    [InlineData("a = 'x'", "1:5", "The file is not valid HCL. This string has single quotes.")]
    [InlineData("a = 1.2.3", "1:5", "The file is not valid HCL. This is not a number.")]
    [InlineData("/* a", "1:1", "The file is not valid HCL. This comment is not closed.")]
    [InlineData("a = 1 }", "1:7", "The file is not valid HCL. Expected a key.")]
    [InlineData("= 1", "1:1", "The file is not valid HCL. Expected a key.")]
    [InlineData("a = \\", "1:5", "The file is not valid HCL. This character is not allowed here.")]
    [InlineData("{\"a\": 1", "1:8", "The file is not valid JSON. It can't be read from here on.")]
    public void says_where_hcl_stops(string text, string place, string message) =>
        Assert.Equal([$"{place}: error config-syntax: {message}"], Findings("a.hcl", text));

    [Theory]
    [InlineData("[]", "1:1: error config-syntax: The file is not valid JSON. Expected an object.")]
    [InlineData("{\"a\": tru}", "1:10" + Unreadable)]
    [InlineData("{\"a\" 1}", "1:6" + Unreadable)]
    [InlineData("{\"a\": 01}", "1:8" + Unreadable)]
    [InlineData("{\n\"ä\": \"\\x\"}", "2:8" + Unreadable)]
    [InlineData("{\"a\": \"\\ud800\"}", "1:7" + Unreadable)]
    [InlineData("{} {}", "1:4" + Unreadable)]
    [InlineData(
        "{\"a\": \"#\", # öne \"\n // two\n\"b\": /* 3\n */ [1,]}",
        "1:12: error config-form: Consul rejects comments in JSON files.",
        "4:8: error config-form: Consul rejects a comma after the last item in JSON files."
    )]
    [InlineData(
        "{\"a\": 1, \"a\": 2}",
        "1:10: error config-form: The key `a` appears twice. Consul uses the last value."
    )]
    public void says_what_is_wrong_with_json(string text, params string[] findings) =>
        Assert.Equal(findings, Findings("a.json", text));

    [Fact]
    public void reads_back_what_the_writers_write()
    {
        var texts = EdgeCaseStrings.Texts(1000);
        var document = Map([
            .. texts.Distinct().Select((t, i) => (t, (Value)Map((t + "=", Texts(t, "a")), ("n", Number(i))))),
            ("lists", List(List(Texts("a")), Map(("a", List())), Number(1), Texts(texts))),
        ]);

        Assert.True(
            ValueComparison.AreEqual(document, Read("a.hcl", HclWriter.Write(document, "a comment")))
        );
        Assert.True(ValueComparison.AreEqual(document, Read("a.json", JsonWriter.Write(document))));
    }

    [Fact]
    public void knows_the_place_of_keys_and_values()
    {
        var ports = Read("a.hcl", "a = 1\nports {\n  http = 8500\n}").Find("ports")!;
        var http = Assert.Single(((MapValue)ports.Value).Entries);
        Assert.Equal((2, 1, 5), (ports.KeySpan.Line, ports.KeySpan.Column, ports.KeySpan.Length));
        Assert.Equal((3, 3, 4), (http.KeySpan.Line, http.KeySpan.Column, http.KeySpan.Length));
        Assert.Equal((3, 10, 4), (http.Value.Span.Line, http.Value.Span.Column, http.Value.Span.Length));
    }

    [Fact]
    public void terminates_on_truncated_files()
    {
        const string Whole = "a = \"${b}\\n\"\nc \"d\" {\n e = [1, <<-X\n  f\n  X\n, {}]\n}\n/* */ g = 0x1f // h\n";
        for (var from = 0; from < Whole.Length; from++)
            for (var to = from; to <= Whole.Length; to++)
                foreach (var name in (string[])["a.hcl", "a.json"])
                    Assert.All(Found(name, Whole[from..to]), f => Assert.InRange(f.Span.Line, 1, 9));
    }

    private static MapValue Read(string name, string text)
    {
        var findings = new FindingBag();
        var read = ConfigText.Read(new SourceText(name, text), findings);
        Assert.Empty(findings.Findings.Select(Inputs.Show));
        return read ?? throw new InvalidOperationException("not read, and nothing said");
    }

    private static IReadOnlyList<Finding> Found(string name, string text)
    {
        var findings = new FindingBag();
        var read = ConfigText.Read(new SourceText(name, text), findings);
        Assert.Equal(read is null, findings.Findings.Any(f => f.Rule == ConfigText.SyntaxRule));
        return findings.Findings;
    }

    private static IEnumerable<string> Findings(string name, string text) => Found(name, text).Select(Inputs.Show);
}
