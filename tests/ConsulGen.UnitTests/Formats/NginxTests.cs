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
    public void writes_directives_blocks_and_comments()
    {
        var file = NginxBlock
            .File()
            .Add(
                new NginxBlock("upstream", "consul_http")
                    .AddRaw("hash", "$remote_addr consistent")
                    .Add("server", "172.16.0.1:8500", "max_fails=3")
            )
            .Comment("the agents' API")
            .Add(
                new NginxBlock("server")
                    .Add("listen", "172.16.0.10:8500", "udp")
                    .Comment("a blocking query\nlasts")
                    .Add("proxy_timeout", "11m")
                    .Add(new NginxBlock("location", "=", "/a b").Add("internal"))
            );

        Assert.Equal(
            """
            # made by a test

            upstream consul_http {
              hash $remote_addr consistent;
              server 172.16.0.1:8500 max_fails=3;
            }

            # the agents' API
            server {
              listen 172.16.0.10:8500 udp;

              # a blocking query
              # lasts
              proxy_timeout 11m;

              location = "/a b" {
                internal;
              }
            }

            """,
            file.Write("made by a test")
        );
    }

    [Fact]
    public void writes_one_block_alone() => Assert.Equal("events {\n}\n", new NginxBlock("events").Write());

    [Fact]
    public void applies_overrides()
    {
        var block = new NginxBlock("server")
            .Add("listen", "1")
            .Add("proxy_timeout", "11m")
            .Add("listen", "2")
            .Add("proxy_bind", "a");

        block.Override(
            Map(
                ("listen", Texts("3 udp", "4")),
                ("proxy_bind", Null),
                ("access_log", Text("/a \"x;y\" if=$z")),
                ("tcp_nodelay", Flag(false))
            )
        );

        Assert.Equal(
            "server {\n  listen 3 udp;\n  listen 4;\n  proxy_timeout 11m;\n  access_log /a \"x;y\" if=$z;\n  "
                + "tcp_nodelay off;\n}\n",
            block.Write()
        );
    }

    [Fact]
    public void an_upstream_has_directives_without_words()
    {
        var block = new NginxBlock("upstream", "u").Add("least_conn").Add("zone", "u", "64k");

        block.Override(
            Map(("least_conn", Flag(false)), ("random", Flag(true)), ("zone", Text("u 1m"))),
            isUpstream: true
        );

        Assert.Equal("upstream u {\n  zone u 1m;\n  random;\n}\n", block.Write());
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
        Assert.Throws<FormatException>(() => new NginxBlock("server").Add("a;b"));
}
