namespace ConsulGen.Tests.Gates;

/// <summary>
/// Runs the script of <c>packaging/gitlab-ci.yml</c> like a runner, with a fake curl instead of GitLab.
/// </summary>
[Trait("Category", "Process")]
public sealed class GitLabJobTests
{
    private const string Token = "glpat-hidden";

    /// <summary>Stores one note. The token must come from standard input.</summary>
    private static readonly string Curl = TestScript.Read("gates/fake-curl.sh");

    [ConditionalFact("git", "jq")]
    public void a_merge_request_is_checked_and_gets_one_note()
    {
        using var request = new PullRequest();
        request.AddProgram("curl", Curl);
        var note = Path.Join(request.Temp, "note");
        var first = Job(request);
        Assert.Equal(1, first.ExitCode);
        Assert.Contains("output/lab is up to date", first.Out + first.Error, StringComparison.Ordinal);
        Assert.StartsWith("[", File.ReadAllText(Path.Join(request.Job, "consulgen.json")), StringComparison.Ordinal);
        Assert.Contains("# `inventories/prod.yml`", File.ReadAllText(note), StringComparison.Ordinal);

        request.Build();
        File.WriteAllText(note, "**What this change does to Consul** before");
        var second = Job(request);
        Assert.True(second.ExitCode == 0, second.Error);
        Assert.Contains("# `inventories/prod.yml`", File.ReadAllText(note), StringComparison.Ordinal);
        Assert.Equal(4, File.ReadAllLines(note + ".calls").Length);
    }

    [ConditionalFact("git", "jq")]
    public void a_merge_request_that_lowers_the_failure_tolerance_fails()
    {
        using var request = new PullRequest();
        request.AddProgram("curl", Curl);
        request.SetServers(1);
        request.Build();

        Assert.Equal(1, Job(request).ExitCode);
        var note = File.ReadAllText(Path.Join(request.Temp, "note"));
        Assert.Contains("failure-tolerance-lowered", note, StringComparison.Ordinal);
    }

    private static ProgramResult Job(PullRequest request)
    {
        const string file = "packaging/gitlab-ci.yml";
        var job =
            YamlReader
                .Read(new SourceText(file, File.ReadAllText(Repository.PathOf(file))), new FindingBag())
                ?["consulgen"] as YamlMapping;
        var lines = (job?["script"] as YamlSequence)?.Items.OfType<YamlScalar>().Select(s => s.Text) ?? [];
        // The job clones the scripts to this path.
        var script = string.Join('\n', lines)
            .Replace("/tmp/consulgen/", Repository.Root + "/", StringComparison.Ordinal);
        var environment = (job?["variables"] as YamlMapping)?.Entries.ToDictionary(
            e => e.Key.Text,
            e => ((YamlScalar)e.Value).Text,
            StringComparer.Ordinal
        ) ?? [];
        environment["CI_MERGE_REQUEST_IID"] = "7";
        environment["CI_MERGE_REQUEST_DIFF_BASE_SHA"] = Run.Program(
                "git",
                ["ls-remote", "origin", "refs/heads/main"],
                directory: request.Job
            )
            .Out.Split('\t')[0];
        environment["CI_API_V4_URL"] = "https://gitlab.example.org/api/v4";
        environment["CI_PROJECT_ID"] = "3";
        environment["CONSULGEN_TOKEN"] = Token;
        return request.Step(script, environment);
    }
}
