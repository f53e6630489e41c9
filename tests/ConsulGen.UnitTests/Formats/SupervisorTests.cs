using static ConsulGen.Tests.Support.Documents;

namespace ConsulGen.Tests.Formats;

public class SupervisorTests
{
    [Theory]
    [InlineData("-config-dir=/etc/consul.d", "-config-dir=/etc/consul.d")]
    [InlineData("", "''")]
    [InlineData("a b", "'a b'")]
    [InlineData("it's", "'it'\"'\"'s'")]
    [InlineData("100%", "'100%%'")]
    [InlineData("a ;b #c", "'a '';b ''#c'")]
    public void writes_a_word_of_a_command(string word, string written) =>
        Assert.Equal(written, Supervisor.CommandWord(word));

    [Theory]
    [InlineData("/var/log/a b.log", "/var/log/a b.log")]
    [InlineData("100%", "100%%")]
    [InlineData("a;b#c", "a;b#c")]
    public void writes_a_plain_value(string text, string written) => Assert.Equal(written, Supervisor.Value(text));

    [Theory]
    [InlineData("a ;b")]
    [InlineData("a #b")]
    [InlineData("a\u00a0#b")]
    [InlineData("a\u2028;b")]
    [InlineData(" a")]
    [InlineData("a ")]
    [InlineData("a\rautostart=false")]
    [InlineData("a\n b")]
    public void refuses_a_value_that_supervisor_would_cut(string text) =>
        Assert.Throws<FormatException>(() => Supervisor.Value(text));

    [Fact]
    public void writes_a_program_with_overrides()
    {
        var program = Override(
            "# made by a test\n\n[program:consul]\ncommand=/usr/local/bin/consul agent\nuser=root\nstopsignal=TERM\n",
            Map(
                ("startsecs", Number(5)),
                ("stdout_logfile", Text("/var/log/%(program_name)s.log")),
                ("stopsignal", Null),
                ("exitcodes", List(Number(0), Number(2))),
                ("autorestart", Flag(true)),
                ("user", Text("consul"))
            )
        );

        Assert.Equal(
            """
            # made by a test

            [program:consul]
            command=/usr/local/bin/consul agent
            user=consul
            autorestart=true
            exitcodes=0,2
            startsecs=5
            stdout_logfile=/var/log/%(program_name)s.log

            """,
            program
        );
    }

    [Fact]
    public void rejects_an_override_that_adds_other_options()
    {
        Assert.Throws<FormatException>(() => Override("", Map(("user", Text("a\ncommand=b")))));
        Assert.Throws<FormatException>(() => Override("", Map(("user=a\rcommand", Text("b")))));
        Assert.Throws<FormatException>(() => Override("", Map(("user", Map()))));
    }

    [Fact]
    public void an_override_leaves_other_programs_alone() =>
        Assert.Equal(
            "[program:consul]\nuser=consul\n\n[program:exporter]\nuser=nobody\n",
            Override("[program:consul]\nuser=root\n\n[program:exporter]\nuser=nobody\n", Map(("user", Text("consul"))))
        );

    private static string Override(string text, MapValue overrides)
    {
        var file = IniFile.ParseSupervisor(new("", text));
        Supervisor.Override(file, "program:consul", overrides);
        return file.ToString();
    }
}
