using System.Diagnostics;
using static ConsulGen.Tests.Support.Documents;

namespace ConsulGen.Tests.Formats;

/// <summary>Real programs read back exactly the text that our writers quoted.</summary>
public sealed class ReadBackTests
{
    [ConditionalFact("nginx")]
    public async Task nginx_reads_back_every_word()
    {
        using var directory = new ScratchDirectory();
        var words = EdgeCaseStrings.Lines(500).Where(w => !w.Contains('$', StringComparison.Ordinal)).ToList();
        var locations = words.Select((word, i) => $"location = /{i} {{ return 200 {Nginx.Word(word)}; }}");
        var config = directory.Write(
            "nginx.conf",
            $$"""
            daemon off;
            master_process off;
            pid {{directory["pid"]}};
            error_log stderr;
            events {}
            http {
              access_log off;
              server {
                listen unix:{{directory["s"]}};
                default_type text/plain;
                {{string.Join('\n', locations)}}
              }
            }
            """
        );
        string[] arguments = ["-p", directory.Path, "-c", config, "-e", "stderr"];

        var tried = Run.Program(Programs.Path("nginx"), ["-t", "-q", .. arguments]);
        Assert.Equal("", tried.Error);
        File.Delete(directory["s"]);
        File.Delete(directory["pid"]);

        using var nginx = Run.Start(Programs.Path("nginx"), arguments);
        try
        {
            Assert.Equal(words, await Served(directory, nginx, words.Count));
        }
        finally
        {
            nginx.Kill();
            await nginx.WaitForExitAsync();
        }
    }

    [ConditionalTheory("bash", "sh")]
    [InlineData("bash")]
    [InlineData("sh")]
    public void shells_read_back_every_word(string shell)
    {
        var words = EdgeCaseStrings.Texts(1000);

        var ran = Run.Program(
            Programs.Path(shell),
            ["-s"],
            $"printf '%s\\0' {string.Join(' ', words.Select(Shell.Quote))}\n"
        );

        Assert.Equal("", ran.Error);
        Assert.Equal(words, ran.Out.Split('\0')[..^1]);
    }

    [ConditionalFact("python3:supervisor.options")]
    public void supervisor_reads_back_words_and_values()
    {
        using var directory = new ScratchDirectory();
        var words = EdgeCaseStrings.Lines(1000);
        var values = words.Where(IsValue).ToList();
        var file = string.Concat([
            "[supervisord]\n",
            $"[program:words]\ncommand=/bin/echo {string.Join(' ', words.Select(Supervisor.CommandWord))}\n",
            .. values.Select((v, i) => $"[program:v{i:d4}]\ncommand=/bin/true\ndirectory={Supervisor.Value(v)}\n"),
        ]);

        var ran = Run.Program(
            Programs.Path("python3:supervisor.options"),
            [
                "-W",
                "ignore",
                "-c",
                """
                import json, shlex, sys
                from supervisor.options import ServerOptions
                options = ServerOptions()
                options.realize(['-c', sys.argv[1]])
                programs = [g.process_configs[0] for g in sorted(options.process_group_configs, key=lambda g: g.name)]
                json.dump([shlex.split(programs[-1].command)[1:], [p.directory for p in programs[:-1]]], sys.stdout)
                """,
                directory.Write("a.conf", file),
            ]
        );

        Assert.True(ran.ExitCode == 0, ran.Error);
        var read = JsonSerializer.Deserialize<string[][]>(ran.Out) ?? [];
        Assert.Equal(words, read[0]);
        Assert.Equal(values, read[1]);
    }

    [ConditionalFact("python3:yaml")]
    public void python_reads_the_same_document_as_in_json()
    {
        using var directory = new ScratchDirectory();
        var texts = EdgeCaseStrings.Texts(1000);
        var document = Map([
            .. texts
                .Distinct()
                .Select(
                    (t, i) => (t, (Value)List(Map((t, Text(t)), ("on", Null)), Texts(t, "a"), Number(i), Flag(true)))
                ),
            ("floats", List(Float("1E+20"), Float("-0.5"), Float("1E-07"))),
            ("all", Texts(texts)),
        ]);
        var yaml = directory.Write("a.yml", YamlWriter.Write(document, "comment: [x"));
        var json = directory.Write("a.json", JsonWriter.Write(document));

        var ran = Run.Program(
            Programs.Path("python3:yaml"),
            [
                "-c",
                "import json,sys,yaml; L=getattr(yaml,'CSafeLoader',yaml.SafeLoader); "
                    + "print(yaml.load(open(sys.argv[1],encoding='utf-8'),L)"
                    + "==json.load(open(sys.argv[2],encoding='utf-8')))",
                yaml,
                json,
            ]
        );

        Assert.Equal("True\n", ran.Out + ran.Error);
    }

    /// <summary>The files' readers get the same values as in the inventory.</summary>
    [ConditionalFact("bash", "python3:yaml")]
    public void custom_files_keep_values_within_their_quotes()
    {
        using var directory = new ScratchDirectory();
        foreach (
            var value in EdgeCaseStrings
                .Lines(150)
                .Where(v => ForbiddenCharacters.IndexIn(v, allowLineFeed: false) < 0)
                // An invisible character needs an escape, which single quotes don't have.
                .Where(v => v.All(c => char.GetUnicodeCategory(c) != UnicodeCategory.Format))
                .Chunk(50)
        )
        {
            var vars = string.Join(
                ", ",
                value.Select(
                    (v, i) =>
                        $"v{i}: '"
                        + v.Replace("'", "''", StringComparison.Ordinal).Replace("${", "$${", StringComparison.Ordinal)
                        + "'"
                )
            );
            var names = Enumerable.Range(0, value.Length).Select(i => $"v{i}").ToList();
            directory.Write(
                "json.liquid",
                "{ " + string.Join(", ", names.Select(n => $"\"{n}\": \"{{{{ vars.{n} }}}}\"")) + " }\n"
            );
            directory.Write(
                "sh.liquid",
                string.Join('\n', names.Select(n => $"printf '%s\\0' \"{{{{ vars.{n} }}}}\"")) + "\n"
            );
            var inventory = directory.Write(
                "own.yml",
                $$"""
                consul: { version: 1.21.4 }
                vars: { {{vars}} }
                files:
                  json: { template: json.liquid, dest: /etc/a.json }
                  yaml: { template: json.liquid, dest: /etc/a.yml }
                  sh: { template: sh.liquid, dest: /etc/a.sh }
                datacenters: { dc1: { servers: { hosts: { "node[1:3]": { address: "10.0.0.[1:3]" } } } } }

                """
            );
            var built = Tool.Run("build", inventory, "-o", directory.Path, "--force");
            Assert.True(built.ExitCode == 0, built.Out);
            var files = directory["own/hosts/dc1/node1/rootfs/etc/"];
            Assert.Equal(
                value,
                JsonNode.Parse(File.ReadAllText(files + "a.json"))!.AsObject().Select(v => (string?)v.Value)
            );
            const string Yaml =
                "import sys, yaml; sys.stdout.buffer.write(b''.join(v.encode() + b'\\0' for v in "
                + "yaml.safe_load(open(sys.argv[1])).values()))";
            Assert.Equal(value, Run.Program("python3", ["-c", Yaml, files + "a.yml"]).Out.Split('\0')[..^1]);
            Assert.Equal(value, Run.Program("bash", [files + "a.sh"]).Out.Split('\0')[..^1]);
        }
    }

    private static async Task<List<string>> Served(ScratchDirectory directory, Process nginx, int count)
    {
        // The socket exists before it listens. nginx writes its process ID afterwards.
        for (var tries = 0; tries < 3000 && !File.Exists(directory["pid"]) && !nginx.HasExited; tries++)
            await Task.Delay(10);
        using var client = SocketClient.Of(directory["s"]);
        var served = new List<string>();
        for (var i = 0; i < count; i++)
            served.Add(await client.GetStringAsync(new Uri($"http://nginx/{i}")));
        return served;
    }

    // Without a directory, the value is missing and not empty.
    private static bool IsValue(string text)
    {
        try
        {
            return Supervisor.Value(text).Length > 0;
        }
        catch (FormatException)
        {
            return false;
        }
    }
}
