namespace ConsulGen.Tests.Gates;

/// <summary>Runs the steps of <c>action.yml</c> like GitHub, with a fake GitHub client.</summary>
[Trait("Category", "Process")]
public sealed partial class GitHubActionTests
{
    private static readonly YamlMapping Action = YamlReader.Read(
        new SourceText("action.yml", File.ReadAllText(Repository.PathOf("action.yml"))),
        new FindingBag()
    ) ?? throw new InvalidOperationException("action.yml is not YAML");

    /// <summary>Stores comments in a file and filters them like the real client.</summary>
    private static readonly string Client = TestScript.Read("gates/fake-gh.sh");

    [ConditionalFact("git", "jq")]
    public void a_pull_request_is_checked_and_gets_one_comment()
    {
        using var request = new PullRequest();
        request.AddProgram("gh", Client);
        var comments = Path.Join(request.Temp, "comments.json");
        File.WriteAllText(comments, """[{"id": 1, "user": {"type": "User"}, "body": "<!-- consulgen -->"}]""");

        var lint = Step(request, "Check the inventories");
        Assert.Equal(0, lint.ExitCode);
        Assert.Contains("::warning file=inventories/lab.yml,", lint.Out, StringComparison.Ordinal);
        Assert.Contains(
            "\"2.1.0\"",
            File.ReadAllText(Path.Join(request.Temp, "consulgen.sarif")),
            StringComparison.Ordinal
        );

        var stale = Step(request, "Compare the bundles");
        Assert.Equal(1, stale.ExitCode);
        Assert.Contains("output/lab is up to date", stale.Out + stale.Error, StringComparison.Ordinal);
        Assert.Contains("consul.hcl", stale.Out, StringComparison.Ordinal);

        Assert.Equal(0, Step(request, "Show what the change does").ExitCode);
        var first = File.ReadAllText(comments);
        Assert.Contains("# `inventories/prod.yml`", first, StringComparison.Ordinal);
        Assert.Contains("log_level", first, StringComparison.Ordinal);
        Assert.DoesNotContain("lab", first, StringComparison.Ordinal);

        // The author reverts the change.
        var inventory = Path.Join(request.Job, "inventories/prod.yml");
        File.WriteAllText(inventory, File.ReadAllText(inventory).Replace("DEBUG", "INFO", StringComparison.Ordinal));
        Assert.Equal(0, Step(request, "Show what the change does").ExitCode);
        var second = File.ReadAllText(comments);
        Assert.Contains("no longer changes a cluster.", second, StringComparison.Ordinal);
        Assert.Equal(2, Id().Count(second));
    }

    [ConditionalFact("git", "jq")]
    public void the_steps_run_in_the_working_directory()
    {
        using var request = new PullRequest();
        request.Build();
        var infra = Directory.CreateDirectory(Path.Join(request.Job, "infra")).FullName;
        foreach (var name in (string[])["inventories", "output"])
            Directory.Move(Path.Join(request.Job, name), Path.Join(infra, name));

        var lint = Step(request, "Check the inventories", directory: "infra");
        Assert.Contains("::warning file=infra/inventories/lab.yml,", lint.Out, StringComparison.Ordinal);
        Assert.Equal(0, Step(request, "Compare the bundles", directory: "infra").ExitCode);
        Assert.Equal(0, Step(request, "Show what the change does", "false", directory: "infra").ExitCode);
    }

    /// <summary>With and without comments.</summary>
    [ConditionalFact("git", "jq")]
    public void a_pull_request_may_add_servers_and_not_remove_them()
    {
        using var request = new PullRequest();
        request.AddProgram("gh", Client);
        const string accepted =
            "risks: [{ accept: failure-tolerance-lowered, hosts: [server2, server3], reason: a test cluster }]\n";
        foreach (var comment in (string[])["true", "false"])
        {
            request.SetServers(5);
            Assert.Equal(0, Step(request, "Show what the change does", comment).ExitCode);
            request.SetServers(1);
            Assert.Equal(1, Step(request, "Show what the change does", comment).ExitCode);
            var summary = File.ReadAllText(Path.Join(request.Temp, "summary.md"));
            Assert.Contains("failure-tolerance-lowered", summary, StringComparison.Ordinal);
            request.SetServers(1, accepted);
            Assert.Equal(0, Step(request, "Show what the change does", comment).ExitCode);
        }
    }

    [ConditionalFact("git", "jq")]
    public void a_merge_queue_plans_all_its_commits_and_writes_no_comment()
    {
        using var request = new PullRequest();
        request.AddProgram("gh", Client);
        var main = Run.Program("git", ["ls-remote", "origin", "refs/heads/main"], directory: request.Job).Out[..40];
        request.SetServers(1);
        string[] commit = ["-c", "user.name=t", "-c", "user.email=t@example.org", "commit", "-am", "second"];
        Assert.Equal(0, Run.Program("git", commit, directory: request.Job).ExitCode);

        Assert.Equal(1, Step(request, "Show what the change does", queueBase: main).ExitCode);

        var summary = File.ReadAllText(Path.Join(request.Temp, "summary.md"));
        Assert.Contains("failure-tolerance-lowered", summary, StringComparison.Ordinal);
        Assert.False(File.Exists(Path.Join(request.Temp, "comments.json")));
    }

    [ConditionalFact("shellcheck")]
    public void the_steps_pass_shellcheck()
    {
        // The script expands the inventories, which come from an environment variable.
        foreach (var (_, script, _) in Steps())
        {
            var ran = Run.Program("shellcheck", ["--shell", "bash", "--exclude", "SC2086,SC2016", "-"], script);
            Assert.True(ran.ExitCode == 0, ran.Out);
        }
    }

    /// <summary>
    /// GitHub replaces expressions before a shell reads the script, so a pull request's title could run as a command.
    /// </summary>
    [Fact]
    public void scripts_contain_no_workflow_expressions() =>
        Assert.All(Steps(), step => Assert.DoesNotContain("${{", step.Script, StringComparison.Ordinal));

    private static ProgramResult Step(
        PullRequest request,
        string name,
        string comment = "true",
        string queueBase = "",
        string directory = ""
    )
    {
        var (_, script, environment) = Steps().First(s => s.Name == name);
        var head = Run.Program("git", ["rev-parse", "HEAD"], directory: request.Job).Out.Trim();
        var values = environment.ToDictionary(
            e => e.Key,
            e => Expression().Replace(e.Value, m => Value(m.Groups[1].Value)),
            StringComparer.Ordinal
        );
        if (values.ContainsKey("WANTS_COMMENT"))
            values["WANTS_COMMENT"] = comment;
        if (values.ContainsKey("QUEUE_BASE"))
            values["QUEUE_BASE"] = queueBase;
        values["DIRECTORY"] = directory;
        values["GITHUB_SHA"] = head;
        values["GITHUB_REPOSITORY"] = "me/it";
        values["GITHUB_ACTION_PATH"] = Repository.Root;
        values["GITHUB_STEP_SUMMARY"] = Path.Join(request.Temp, "summary.md");
        values["RUNNER_TEMP"] = request.Temp;
        return request.Step(script, values);
    }

    private static string Value(string expression) =>
        expression switch
        {
            "inputs.token" => "secret",
            "inputs.sarif" => "true",
            "github.event.pull_request.number" => "7",
            "github.event.merge_group.base_sha" => "",
            _ => Text(
                (Action["inputs"] as YamlMapping)?[expression["inputs.".Length..]] is YamlMapping input
                    ? input["default"]
                    : null
            ),
        };

    private static IEnumerable<(
        string Name,
        string Script,
        IEnumerable<KeyValuePair<string, string>> Environment
    )> Steps() =>
        from step in ((Action["runs"] as YamlMapping)?["steps"] as YamlSequence)?.Items.OfType<YamlMapping>() ?? []
        where step["run"] is not null
        select (
            Text(step["name"]),
            Text(step["run"]),
            (step["env"] as YamlMapping)?.Entries.Select(e => KeyValuePair.Create(e.Key.Text, Text(e.Value))) ?? []
        );

    private static string Text(YamlNode? node) =>
        node is YamlScalar scalar ? scalar.Text : throw new InvalidOperationException("a text is missing");

    [GeneratedRegex(@"\$\{\{ ([^}]+) \}\}")]
    private static partial Regex Expression();

    [GeneratedRegex("\"id\":")]
    private static partial Regex Id();
}
