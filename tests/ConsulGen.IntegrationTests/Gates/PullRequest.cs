namespace ConsulGen.Tests.Gates;

/// <summary>
/// A CI job's machine with a repository. The last commit merges a pull request that changes one of two inventories but
/// not its bundle. <see cref="Bin"/> contains <c>consulgen</c> and fake programs, and is first in the PATH.
/// </summary>
internal sealed class PullRequest : IDisposable
{
    private const string Servers =
        "consul: { version: 2.0.4 }\nagent: { log_level: INFO }\ndatacenters:\n  dc1:\n    servers:\n      hosts:\n";

    private readonly ScratchDirectory _scratch = new();

    public PullRequest()
    {
        Directory.CreateDirectory(Bin);
        AddProgram("consulgen", $"exec {Tool.Command} \"$@\"");
        _scratch.Write(
            "origin/inventories/prod.yml",
            Servers + "        \"server[1:3]\": { address: \"10.0.0.[1:3]\" }\n"
        );
        _scratch.Write("origin/inventories/lab.yml", Servers + "        lab1: { address: 10.0.9.1 }\n");
        Build("origin");
        // As in CI, the job only gets the merge commit of the pull request.
        Bash(
            """
            cd origin && git init -q -b main
            git config user.name t && git config user.email t@example.org
            git add . && git commit -q -m base && git checkout -q -b change
            sed -i 's/INFO/DEBUG/' inventories/prod.yml && git commit -q -a -m change
            git checkout -q --detach main && git merge -q --no-ff -m merge change &&
                git update-ref refs/pull/7/merge HEAD
            git checkout -q main && cd ..
            git init -q job && cd job && git remote add origin "file://$PWD/../origin"
            git fetch -q --depth=1 origin refs/pull/7/merge && git checkout -q FETCH_HEAD
            """
        );
    }

    public string Bin => _scratch["bin"];

    public string Job => _scratch["job"];

    /// <summary>A directory outside the repository.</summary>
    public string Temp => _scratch.Path;

    /// <summary>Commits the present bundles.</summary>
    public void Build(string repository = "job")
    {
        foreach (var name in (string[])["prod", "lab"])
            Assert.Equal(
                0,
                Tool.Run(
                    "build",
                    _scratch[$"{repository}/inventories/{name}.yml"],
                    "-o",
                    _scratch[$"{repository}/output"]
                ).ExitCode
            );
    }

    /// <summary>Changes the number of servers in the pull request, which was 3.</summary>
    /// <param name="more">Lines at the top of the inventory.</param>
    public void SetServers(int count, string more = "") =>
        File.WriteAllText(
            Path.Join(Job, "inventories/prod.yml"),
            more
                + Servers
                + FormattableString.Invariant($"        \"server[1:{count}]\": {{ address: \"10.0.0.[1:{count}]\" }}\n")
        );

    public void AddProgram(string name, string script)
    {
        var path = _scratch.Write("bin/" + name, $"#!/usr/bin/env bash\n{script}\n");
        Assert.Equal(0, Run.Program("chmod", ["755", path]).ExitCode);
    }

    /// <summary>Runs a step like a CI runner, which stops at the first failing command, even in a pipe.</summary>
    public ProgramResult Step(string script, IEnumerable<KeyValuePair<string, string>> environment) =>
        Run.Program(
            "env",
            [
                $"PATH={Bin}:{DeclaredProgramsAttribute.SearchPath}",
                .. environment.Select(e => $"{e.Key}={e.Value}"),
                "bash",
                "--noprofile",
                "--norc",
                "-eo",
                "pipefail",
                "-c",
                script,
            ],
            directory: Job
        );

    public void Dispose() => _scratch.Dispose();

    private void Bash(string script)
    {
        var ran = Run.Program("bash", ["-euc", script], directory: _scratch.Path);
        Assert.True(ran.ExitCode == 0, ran.Error);
    }
}
