namespace ConsulGen.Tests.Consumers;

/// <summary>supervisor reads the installed program files.</summary>
public class SupervisorConsumerTests
{
    private const string Python = "python3:supervisor.options";

    public static TheoryData<string> Hosts => BundleHost.With(IsProgram);

    [ConditionalTheory(Python)]
    [MemberData(nameof(Hosts))]
    public void supervisor_reads_the_program_as_meant(string key)
    {
        var host = BundleHost.Of(key);
        using var root = host.Installed();
        Directory.CreateDirectory(root["var/log"]);
        var text = host.Read(host.Files.Single(IsProgram));
        Assert.Contains($"\nuser={host.Setting("user")}\n", text, StringComparison.Ordinal);
        // The user and the log's directory must exist on this machine.
        text = text.Replace($"\nuser={host.Setting("user")}\n", "\nuser=root\n", StringComparison.Ordinal);
        text = Regex.Replace(text, "^(std(?:out|err)_logfile=)/", $"$1{root.Path}/", RegexOptions.Multiline);

        var ran = Run.Program(
            Programs.Path(Python),
            [
                "-W",
                "ignore",
                "-c",
                """
                import json, shlex, sys
                from supervisor.options import ServerOptions
                options = ServerOptions()
                options.realize(['-c', sys.argv[1]])
                (group,) = options.process_group_configs
                (program,) = group.process_configs
                json.dump({
                    'argv': shlex.split(program.command), 'name': group.name, 'process': program.name,
                    'exitcodes': program.exitcodes, 'stopsignal': int(program.stopsignal),
                    'patient': program.stopwaitsecs > 15, 'stopasgroup': program.stopasgroup,
                    'killasgroup': program.killasgroup, 'autorestart': program.autorestart.__name__,
                    'directory': program.directory,
                }, sys.stdout)
                """,
                root.Write("supervisord.conf", "[supervisord]\n" + text),
            ]
        );

        Assert.True(ran.ExitCode == 0, ran.Error);
        using var program = JsonDocument.Parse(ran.Out);
        var words = program.RootElement.GetProperty("argv").EnumerateArray().Select(a => a.GetString() ?? "").ToList();
        // With secrets, a shell first tests the file that precedes the command.
        Assert.Equal(
            [host.Setting("binary"), "agent", $"-config-dir={host.Setting("config_dir")}"],
            words is ["/bin/sh", "-c", _, _, ..] ? words[4..] : words
        );
        Assert.Equal(host.Setting("unit"), program.RootElement.GetProperty("name").GetString());
        Assert.Equal(host.Setting("unit"), program.RootElement.GetProperty("process").GetString());
        // A client must leave cleanly. QUIT would be 3, and print Go's stacks.
        Assert.Equal(15, program.RootElement.GetProperty("stopsignal").GetInt32());
        Assert.True(program.RootElement.GetProperty("patient").GetBoolean());
        Assert.False(program.RootElement.GetProperty("stopasgroup").GetBoolean());
        Assert.True(program.RootElement.GetProperty("killasgroup").GetBoolean());
        // A restart would undo "consul leave".
        Assert.Equal("RestartWhenExitUnexpected", program.RootElement.GetProperty("autorestart").GetString());
        Assert.Equal("[0]", program.RootElement.GetProperty("exitcodes").GetRawText());
        if (program.RootElement.GetProperty("directory").GetString() is { } directory)
            Assert.True(Directory.Exists(root.Path + directory), directory);
    }

    private static bool IsProgram(string file) => file.StartsWith("/etc/supervisor", StringComparison.Ordinal);
}
