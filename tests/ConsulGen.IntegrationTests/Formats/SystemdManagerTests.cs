using System.Runtime.Versioning;

namespace ConsulGen.Tests.Formats;

/// <summary>A real systemd reads back our directives.</summary>
[SupportedOSPlatform("linux")]
public class SystemdManagerTests
{
    [ConditionalFact("systemd-analyze")]
    public void systemd_accepts_a_unit_with_quotes_everywhere()
    {
        using var directory = new ScratchDirectory();
        var arguments = string.Join(' ', EdgeCaseStrings.Texts(300).Select(Systemd.Argument));
        var unit = $"""
            [Unit]
            Description={Systemd.Line("Consul \"n1\" 100% # ; \\")}
            [Service]
            Type=exec
            ExecStart={Systemd.Executable("/bin/true")} {arguments}
            WorkingDirectory={Systemd.WholePath("/var/a \"b\" 100%")}
            ReadWritePaths={Systemd.PathWord("/var/lib/a \"b\"\\100%")}

            """;

        var ran = Run.Program(
            Programs.Path("systemd-analyze"),
            ["verify", directory.Write("a.service", unit)]
        );

        Assert.Equal("", ran.Error + ran.Out);
    }

    /// <summary>systemd prints each path that isn't absolute.</summary>
    [ConditionalFact("systemd-analyze")]
    public void reads_back_paths()
    {
        using var directory = new ScratchDirectory();
        var paths = EdgeCaseStrings.Lines(500).Select(t => $"x{t}x").ToList();
        var unit =
            "[Service]\nExecStart=/bin/true\n"
            + string.Concat(paths.Select(path => $"ReadWritePaths={Systemd.PathWord(path)}\n"));

        var ran = Run.Program(Programs.Path("systemd-analyze"), ["verify", directory.Write("a.service", unit)]);

        const string marker = "ignoring: ";
        Assert.Equal(
            paths,
            ran.Error.Split('\n')[..^1].Select(l => l[(l.IndexOf(marker, StringComparison.Ordinal) + marker.Length)..])
        );
    }

    [ConditionalFact("systemd", "setpriv")]
    public void reads_back_arguments_and_descriptions()
    {
        using var directory = new ScratchDirectory();
        var arguments = EdgeCaseStrings.Texts(500);
        var descriptions = EdgeCaseStrings.Lines(300).Select(t => $"x{t}\\").ToList();
        foreach (var (i, text) in descriptions.Index())
            directory.Write(
                $"run/d{i}.service",
                $"[Unit]\nDescription={Systemd.Line(text)}\n[Service]\nExecStart=/bin/true\n"
            );
        directory.Write(
            "run/a.service",
            "[Unit]\nAfter=basic.target\n"
                + string.Concat(descriptions.Select((_, i) => $"Wants=d{i}.service\n"))
                + $"[Service]\nExecStart=/bin/echo {string.Join(' ', arguments.Select(Systemd.Argument))}\n"
        );
        var dump = Dump(directory);

        const string command = "Command Line: /bin/echo ";
        var line = dump.First(l => l.Contains(command, StringComparison.Ordinal));
        // A doubled dollar becomes a single one when the program starts.
        Assert.Equal(
            arguments.Select(a => a.Replace("$", "$$", StringComparison.Ordinal)),
            Words(line[(line.IndexOf(command, StringComparison.Ordinal) + command.Length)..])
        );
        const string description = "\t\tDescription: ";
        Assert.Superset(
            descriptions.ToHashSet(),
            dump.Where(l => l.StartsWith(description, StringComparison.Ordinal))
                .Select(l => l[description.Length..])
                .ToHashSet()
        );
    }

    /// <summary>Loads all units with a user's manager, which doesn't work for root.</summary>
    private static string[] Dump(ScratchDirectory directory)
    {
        File.SetUnixFileMode(directory.Path, (UnixFileMode)0b111_101_101);
        File.SetUnixFileMode(directory["run"], (UnixFileMode)0b111_111_111);
        string[] manager =
        [
            "env",
            $"XDG_RUNTIME_DIR={directory["run"]}",
            $"HOME={directory["run"]}",
            $"SYSTEMD_UNIT_PATH={directory["run"]}:",
            Programs.Path("systemd"),
            "--test",
            "--user",
            "--unit=a.service",
            "--log-target=console",
        ];
        string[] user = Environment.IsPrivilegedProcess ? ["--reuid=65534", "--clear-groups"] : [];
        return Run.Program(Programs.Path("setpriv"), [.. user, .. manager]).Out.Split('\n');
    }

    /// <summary>The words of a command line that systemd printed, with shell quotes and C escapes.</summary>
    private static List<string> Words(string line)
    {
        var words = new List<string>();
        var bytes = new List<byte>();
        var utf8 = Encoding.UTF8.GetBytes(line);
        var quoted = false;
        for (var i = 0; i <= utf8.Length; i++)
        {
            var c = i < utf8.Length ? (char)utf8[i] : ' ';
            if (c == ' ' && !quoted)
            {
                words.Add(Encoding.UTF8.GetString([.. bytes]));
                bytes.Clear();
            }
            else if (c == '"')
            {
                quoted = !quoted;
            }
            else if (c != '\\')
            {
                bytes.Add((byte)c);
            }
            else if (char.IsAsciiDigit((char)utf8[++i]))
            {
                bytes.Add(Convert.ToByte(Encoding.ASCII.GetString(utf8, i, 3), 8));
                i += 2;
            }
            else
            {
                bytes.Add(
                    utf8[i] switch
                    {
                        (byte)'n' => 10,
                        (byte)'t' => 9,
                        (byte)'r' => 13,
                        (byte)'a' => 7,
                        (byte)'b' => 8,
                        (byte)'f' => 12,
                        (byte)'v' => 11,
                        var other => other,
                    }
                );
            }
        }

        return words;
    }
}
