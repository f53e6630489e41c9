namespace ConsulGen.Tests.Gates;

/// <summary>
/// Runs the action with act, and the job for GitLab with gitlab-ci-local. Each test is a function in
/// <c>Scripts/gates</c>. <c>.ci/labs</c> installs both programs.
/// </summary>
public sealed class JobTests
{
    public static TheoryData<string> ListTests(string script) =>
        [.. Regex.Matches(TestScript.Read("gates/" + script), @"(?m)(?<=^test_)\w+").Select(match => match.Value)];

    [ConditionalTheory(Needs.Namespaces, "act", "curl", "git", "jq", "python3")]
    [MemberData(nameof(ListTests), "github.sh")]
    public void on_github(string test) => RunTest("github.sh", test);

    [ConditionalTheory(Needs.Namespaces, "gitlab-ci-local", "curl", "git", "jq", "python3", "rsync")]
    [MemberData(nameof(ListTests), "gitlab.sh")]
    public void on_gitlab(string test) => RunTest("gitlab.sh", test);

    /// <summary>GitHub would replace an expression in a script, so a pull request's title could run.</summary>
    [Fact]
    public void each_step_of_the_action_only_starts_a_file()
    {
        var steps = ReadList("action.yml", "runs", "steps").Cast<YamlMapping>();
        var scripts = steps.Select(step => step["run"]).OfType<YamlScalar>().ToList();
        Assert.NotEmpty(scripts);
        Assert.All(scripts, run => Assert.Matches(@"\A""\$GITHUB_ACTION_PATH/packaging/ci/[a-z-]+""\z", run.Text));
    }

    [ConditionalFact("shellcheck")]
    public void the_lines_that_fetch_the_job_for_gitlab_pass_shellcheck()
    {
        var script = (YamlScalar)Assert.Single(ReadList("packaging/gitlab-ci.yml", "consulgen", "script"));
        var ran = Run.Program("shellcheck", ["--shell", "bash", "-"], script.Text);
        Assert.True(ran.ExitCode == 0, ran.Out);
    }

    private static ImmutableArray<YamlNode> ReadList(string file, string parent, string key)
    {
        var root = YamlReader.Read(new SourceText(file, File.ReadAllText(Repository.PathOf(file))), new FindingBag())!;
        return ((YamlSequence)((YamlMapping)root[parent]!)[key]!).Items;
    }

    private static void RunTest(string script, string test)
    {
        using var scratch = new ScratchDirectory();
        var path = Repository.PathOf("tests/ConsulGen.IntegrationTests/Scripts/gates/" + script);
        var ran = Namespaces.Bash("bash \"$@\"", path, scratch.Path, Tool.Command, test);
        Assert.True(ran.ExitCode == 0, ran.Out + ran.Error);
    }
}
