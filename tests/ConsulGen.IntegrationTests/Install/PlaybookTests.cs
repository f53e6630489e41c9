namespace ConsulGen.Tests.Install;

/// <summary>The playbook without a cluster. <c>LiveDeployTests</c> runs it on one.</summary>
public sealed class PlaybookTests : IDisposable
{
    private readonly ScratchDirectory _directory = new();

    public PlaybookTests()
    {
        var text = File.ReadAllText(Repository.PathOf("tests/lab/scenarios/prod.yml"));
        Inventory = _directory.Write("prod.yml", text + "deploy: { vendor: true }\n");
        Assert.Equal(0, Tool.Run("build", Inventory, "-o", _directory.Path).ExitCode);
    }

    private string Inventory { get; }

    public void Dispose() => _directory.Dispose();

    [ConditionalFact("ansible-lint", "bash")]
    public void it_passes_the_strictest_profile_of_ansible_lint()
    {
        _directory.Write("prod/collect.yml", CollectedHost.Playbook);

        var ran = Run.Program(
            "ansible-lint",
            ["--offline", "--nocolor", "--strict", "--profile", "production", "deploy/site.yml", "collect.yml"],
            directory: _directory["prod"],
            minutes: 10,
            environment: [("HOME", _directory.Path), ("LC_ALL", "C.UTF-8")]
        );

        Assert.True(ran.ExitCode == 0, ran.Out + ran.Error);
    }

    [ConditionalFact("ansible-playbook")]
    public void it_fails_without_a_host_to_deploy()
    {
        const string External = "deploy: { vendor: true, hosts: external, api: \"https://10.0.0.1:8501\" }";
        _directory.Write("prod.yml", File.ReadAllText(Repository.PathOf("tests/lab/scenarios/prod.yml")) + External);
        Assert.Equal(0, Tool.Run("build", Inventory, "-o", _directory.Path).ExitCode);

        var ran = Run.Program(
            "ansible-playbook",
            ["-i", "server1,", "deploy/site.yml"],
            directory: _directory["prod"],
            environment: [("HOME", _directory.Path), ("LC_ALL", "C.UTF-8")]
        );

        Assert.NotEqual(0, ran.ExitCode);
        Assert.Contains("deploy.hosts", ran.Out + ran.Error, StringComparison.Ordinal);
    }

    /// <summary>Python writes its cache beside the plugins.</summary>
    [Fact]
    public void a_run_leaves_the_bundle_up_to_date()
    {
        _directory.Write("prod/deploy/action_plugins/__pycache__/consulgen.pyc", "");

        var ran = Tool.Run("build", Inventory, "-o", _directory.Path, "--check");

        Assert.Equal(0, ran.ExitCode);
        Assert.DoesNotContain("pycache", ran.Out + ran.Error, StringComparison.Ordinal);
    }
}
