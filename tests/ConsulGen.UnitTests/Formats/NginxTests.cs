using static ConsulGen.Tests.Support.Documents;

namespace ConsulGen.Tests.Formats;

public class NginxTests
{
    [Theory]
    [InlineData("172.16.0.10:8500", "172.16.0.10:8500")]
    [InlineData("[::1]:8500", "[::1]:8500")]
    [InlineData("ipv6only=on", "ipv6only=on")]
    [InlineData("", "\"\"")]
    [InlineData("a b;{}#", "\"a b;{}#\"")]
    [InlineData("\"\\", "\"\\\"\\\\\"")]
    public void writes_a_word(string word, string written) => Assert.Equal(written, Nginx.Word(word));

    [Theory]
    [InlineData("$host")]
    [InlineData("a\nb")]
    public void refuses_a_word_that_nginx_cannot_read_back(string word) =>
        Assert.Throws<FormatException>(() => Nginx.Word(word));

    [Fact]
    public void applies_overrides()
    {
        List<string> lines = ["  listen 1;", "  proxy_timeout 11m;", "  listen 2;", "  proxy_bind a;"];

        Nginx.Override(
            lines,
            Map(
                ("listen", Texts("3 udp", "4")),
                ("proxy_bind", Null),
                ("access_log", Text("/a \"x;y\" if=$z")),
                ("tcp_nodelay", Flag(false))
            ),
            isUpstream: false
        );

        Assert.Equal(
            "  listen 3 udp;\n  listen 4;\n  proxy_timeout 11m;\n  access_log /a \"x;y\" if=$z;\n  tcp_nodelay off;",
            string.Join('\n', lines)
        );
    }

    [Fact]
    public void an_upstream_has_directives_without_words()
    {
        List<string> lines = ["  least_conn;", "  zone u 64k;"];

        Nginx.Override(
            lines,
            Map(("least_conn", Flag(false)), ("random", Flag(true)), ("zone", Text("u 1m"))),
            isUpstream: true
        );

        Assert.Equal(["  zone u 1m;", "  random;"], lines);
    }

    [Theory]
    [InlineData("1m; include /etc/passwd")]
    [InlineData("1m } x {")]
    [InlineData("\"open")]
    [InlineData("'a\" ;")]
    [InlineData("x\\")]
    [InlineData("x #")]
    [InlineData("\"a\"b")]
    [InlineData("x\ny")]
    public void refuses_raw_words_that_leave_the_directive(string words) =>
        Assert.Throws<FormatException>(() => Nginx.RawWords(words));

    [Theory]
    [InlineData("a \"b;c\" 'd}'")]
    [InlineData("a#b x\"y \\\" \\;")]
    public void accepts_raw_arguments_that_stay_in_the_directive(string words) =>
        Assert.Equal(words, Nginx.RawWords(words));

    [Fact]
    public void rejects_an_invalid_directive_name() =>
        Assert.Throws<FormatException>(() => Nginx.Override([], Map(("a;b", Text("c"))), isUpstream: false));
}
