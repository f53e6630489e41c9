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
        var block = NginxBlock.Parse("\n  listen 1;\n  proxy_timeout 11m;\n  listen 2;\n  proxy_bind a;");

        Nginx.Override(
            block,
            Map(
                ("listen", Texts("3 udp", "4")),
                ("proxy_bind", Null),
                ("access_log", Text("/a \"x;y\" if=$z")),
                ("tcp_nodelay", Flag(false))
            ),
            isUpstream: false
        );

        Assert.Equal(
            "\n  listen 3 udp;\n  listen 4;\n  proxy_timeout 11m;\n  access_log /a \"x;y\" if=$z;\n  tcp_nodelay off;",
            block.ToString()
        );
    }

    [Fact]
    public void an_upstream_has_directives_without_words()
    {
        var block = NginxBlock.Parse(" least_conn; zone u 64k; ");

        Nginx.Override(
            block,
            Map(("least_conn", Flag(false)), ("random", Flag(true)), ("zone", Text("u 1m"))),
            isUpstream: true
        );

        Assert.Equal(" zone u 1m; random; ", block.ToString());
    }

    [Theory]
    [InlineData("# top\n\nserver{listen 1; # why\n\tset $a ${b}c;}\n")]
    [InlineData("log_format a '{ \"b\": 1; }' # not the end;\n  \"\\\"#\" a#b c}d;\n")]
    public void a_parsed_file_keeps_its_text(string text) => Assert.Equal(text, NginxBlock.Parse(text).ToString());

    [Fact]
    public void a_removed_directive_moves_no_other_one_into_a_comment()
    {
        var block = NginxBlock.Parse("# why\na 1; b 2;");
        block.Replace("a", []);
        Assert.Equal("# why\n b 2;", block.ToString());
    }

    [Theory]
    [InlineData("a;\nserver {\n  b;\n", "Line 2 of the result opens a block that has no `}`.")]
    [InlineData("a;\n}", "Line 2 of the result has a `}` that closes no block.")]
    [InlineData("server {\n  b 1\n}", "Line 2 of the result has a directive without `;` at its end.")]
    [InlineData("a \\", "Line 1 of the result has a directive without `;` at its end.")]
    [InlineData("a;\nb 'c;", "Line 2 of the result has a quote that isn't closed.")]
    [InlineData("a;;", "Line 1 of the result has `;` without a directive.")]
    public void a_syntax_error_names_its_line(string text, string message) =>
        Assert.Equal(message, Assert.Throws<FormatException>(() => NginxBlock.Parse(text)).Message);

    [Theory]
    [InlineData("\"10.1.2.1:53\"", "10.1.2.1:53", "10.1.2.1:53 udp")]
    [InlineData("\"53 backlog=9 reuseport\"", "53 backlog=9 reuseport", "53 reuseport udp")]
    [InlineData("[\"53\", \"54 udp\"]", "53", "54 udp")]
    [InlineData("\"53 udp\"", "10.1.2.1:8600", "53 udp")]
    public void the_servers_for_dns_keep_their_protocols(string listen, string tcp, string udp)
    {
        var bundle = Inputs.Build(
            $$"""
            agent: { addresses: { dns: 0.0.0.0 } }
            datacenters:
              dc1:
                servers: { hosts: { "s[1:3]": { address: "10.1.0.[1:3]" } } }
                load_balancers:
                  listeners: { servers: [dns] }
                  nginx: { dns: { listen: {{listen}} } }
                  hosts: { lb1: { address: 10.1.2.1 } }
            """
        );

        var streams = NginxBlock.Parse(bundle.Text("hosts/dc1/lb1/rootfs/etc/nginx/stream.d/consul.conf"));

        var sockets = streams.Find("server").SelectMany(server => server.Block!.Find("listen"));
        Assert.Equal([tcp, udp], sockets.Select(socket => string.Join(' ', socket.Arguments)));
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
        Assert.Throws<FormatException>(() => Nginx.Override(new(), Map(("a;b", Text("c"))), isUpstream: false));
}
