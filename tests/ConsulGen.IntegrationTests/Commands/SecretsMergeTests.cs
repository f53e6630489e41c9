namespace ConsulGen.Tests.Commands;

/// <summary>Real Git merges the encrypted secrets of two branches, and no value is lost.</summary>
public sealed class SecretsMergeTests : SecretsFixture
{
    private const string Index = "keys/index.json";

    private string _password = "OLD";

    public SecretsMergeTests()
    {
        Now = DateTimeOffset.UtcNow;
        Scratch.Write("OLD", "old password\n");
        Scratch.Write("NEW", "new password\n");
        Scratch.Write(".gitignore", "/*\n!/keys\n");
        Git("init", "-q", "-b", "main");
        Git("config", "user.name", "test");
        Git("config", "user.email", "test@example.org");
        Commit("a1 w1", "--new-cluster");
    }

    private string[] Vault => ["--vault-password-file", Scratch[_password]];

    [ConditionalTheory("git")]
    [InlineData("a1 a2 w1", "a1 w1 w2", "a1 a2 w1 w2")]
    [InlineData("a1 w1 w2", "a1 w1 ops", "a1 w1 w2 ops")]
    [InlineData("w1", "a1 w1 ci", "w1 ci")]
    [InlineData("w1", "a1", "")]
    public void hosts_and_tokens_merge_even_during_a_rotation(string ours, string theirs, string merged)
    {
        Commit("a1 w1", "--rotate", "tokens.json");
        Branch("ours", ours);
        Branch("theirs", theirs);

        Assert.Empty(Merge());

        Succeed(Inventory(merged), "--check");
        var files = Files();
        Repair(merged);
        Assert.Empty(ChangedSince(files));
        Commit(merged, "--drop-previous", "tokens.json");
        Assert.DoesNotContain("previous", Read("index.json"), StringComparison.Ordinal);
    }

    [ConditionalTheory("git")]
    [InlineData("merge", "merge")]
    [InlineData("rebase", "diff3")]
    public void prepare_repairs_the_index_of_neighbors(string command, string style)
    {
        Git("config", "merge.conflictStyle", style);
        Branch("ours", "a1 w2");
        var ours = Show("dc1.w2.agent", "hosts/dc1/w2-key.pem");
        Branch("theirs", "a1 w1 w3");
        var theirs = Show("dc1.w3.agent", "hosts/dc1/w3-key.pem");

        Assert.Equal([Index], Merge(command));
        Says("index.json has a merge conflict", Fail(Inventory("a1 w2 w3"), "--check"));
        Repair("a1 w2 w3");

        Assert.Equal(ours, Show("dc1.w2.agent", "hosts/dc1/w2-key.pem"));
        Assert.Equal(theirs, Show("dc1.w3.agent", "hosts/dc1/w3-key.pem"));
        Assert.DoesNotContain("w1", Read("index.json"), StringComparison.Ordinal);
    }

    [ConditionalFact("git")]
    public void taking_one_side_of_the_index_loses_no_token_of_the_other()
    {
        Branch("ours", "a1 w1 ci");
        Branch("theirs", "a1 w1 ops");
        var token = Show("ops");
        Merge();

        Git("checkout", "--ours", Index);
        Repair("a1 w1 ci ops");

        Assert.Equal(token, Show("ops"));
    }

    [ConditionalFact("git")]
    public void the_check_finds_a_new_token_whose_file_was_not_committed()
    {
        Succeed(Inventory("a1 w1 ci"), Vault);
        Git("commit", "-qam", "token");
        Git("clean", "-qf");

        Says(FileOf("tokens.json#ci") + " is missing", Fail(Inventory("a1 w1 ci"), "--check"));
    }

    [ConditionalFact("git")]
    public void an_old_index_deletes_no_newer_token()
    {
        Branch("ours", "a1 w1", "--rotate", "dc1.w1.agent");
        Git("checkout", "main", Index);

        Says("has a value of dc1.w1.agent that index.json doesn't list", Fail(Inventory("a1 w1"), Vault));
    }

    [ConditionalFact("git")]
    public void a_file_goes_with_its_last_token_and_a_removed_token_never_returns()
    {
        Commit("a1 w1 ci w2");
        var file = FileOf("tokens.json#ci");
        var removed = Show("dc1.w1.agent");
        Branch("ours", "a1 ci");
        Branch("theirs", "a1 w1 w2");

        Assert.Empty(Merge());
        Repair("a1 w1");

        Assert.DoesNotContain(file, Files().Keys);
        Assert.NotEqual(removed, Show("dc1.w1.agent"));
    }

    [ConditionalFact("git")]
    public void rotations_of_neighbors_both_stay()
    {
        Branch("ours", "a1 w1", "--rotate", "dc1.a1.agent");
        Commit("a1 w1", "--rotate", "a1");
        var ours = Show("dc1.a1.agent", "hosts/dc1/a1-key.pem");
        Branch("theirs", "a1 w1", "--rotate", "dc1.m1.agent");
        Commit("a1 w1", "--rotate", "gossip.key");
        var theirs = Show("dc1.m1.agent", "gossip.key");

        Assert.Equal([Index], Merge());
        Repair("a1 w1");

        Assert.Equal(ours, Show("dc1.a1.agent", "hosts/dc1/a1-key.pem"));
        Assert.Equal(theirs, Show("dc1.m1.agent", "gossip.key"));
    }

    [ConditionalFact("git")]
    public void certificates_that_both_branches_renew_are_issued_again()
    {
        Now = Now.AddDays(350);
        Branch("ours", "a1 w1");
        Branch("theirs", "a1 w1");

        Assert.Contains("keys/hosts/dc1/w1.pem", Merge());
        Succeed(Inventory("a1 w1"), Vault);

        Succeed(Inventory("a1 w1"), ["--check", .. Vault]);
        Assert.Empty(Git("diff", "--name-only", "main", "--", "*-key.pem"));
    }

    [ConditionalTheory("git", "bash")]
    [InlineData("a1 w1 w2", null, "hosts/dc1/w2-key.pem", "dc1.w2.agent")]
    [InlineData("a1 w1", "dc1.w1.agent", "dc1.w1.agent")]
    [InlineData("a1 w1", "gossip.key", "gossip.key")]
    [InlineData("a1 w1", "ca", "ca.pem", "next-ca-key.pem")]
    public void the_recipes_keep_either_of_two_values(string hosts, string? rotated, params string[] secrets)
    {
        string[] options = rotated is null ? [] : ["--rotate", rotated];
        Branch("ours", hosts, options);
        var ours = Show(secrets);
        Branch("theirs", hosts + " ci", options);
        var theirs = Show(secrets);
        var unrelated = Show("ci");

        foreach (var (recipe, expected) in new[] { ours, theirs }.Index())
        {
            Assert.Contains(Index, Merge());
            var commands = ReadRecipes(hosts + " ci")[recipe];
            RunInShell(commands[..^1]);
            var prepared = Tool.Run(commands[^1].Split(' ')[1..]);

            Assert.True(prepared.ExitCode == 0, prepared.Error);
            Succeed(Inventory(hosts + " ci"), ["--check", .. Vault]);
            Assert.Equal(expected, Show(secrets));
            Assert.Equal(unrelated, Show("ci"));
            Assert.Empty(Git("ls-files", "--others", "--exclude-standard"));
        }
    }

    [ConditionalFact("git")]
    public void a_new_host_meets_each_step_of_a_ca_rotation()
    {
        Branch("theirs", "a1 w1 w2");
        var host = Show("hosts/dc1/w2-key.pem", "dc1.w2.agent");
        Git("branch", "ours", "main");
        foreach (var step in (string[])["--rotate", "--activate", "--drop-previous"])
        {
            Git("checkout", "-qf", "ours");
            Commit("a1 w1", step, "ca");
            var ca = Show("ca.pem", "ca-key.pem");

            Merge();
            Repair("a1 w1 w2");

            Assert.Equal(ca, Show("ca.pem", "ca-key.pem"));
            var merged = Show("hosts/dc1/w2-key.pem", "dc1.w2.agent");
            // The new CA signs only new keys.
            Assert.Equal(step == "--rotate", host[0] == merged[0]);
            Assert.Equal(host[1], merged[1]);
        }
    }

    [ConditionalFact("git", "bash", "ansible-vault")]
    public void a_new_host_that_missed_a_rekey_fails_the_check_and_gets_a_recipe()
    {
        Branch("theirs", "a1 w1 w2");
        var host = Show("hosts/dc1/w2-key.pem", "dc1.w2.agent");
        Git("checkout", "-qb", "ours", "main");
        RunInShell(
            "ansible-vault rekey --vault-password-file OLD --new-vault-password-file NEW $(git grep -l ANSIBLE_VAULT)"
        );
        Git("commit", "-qam", "rekey");
        Succeed(Inventory("a1 w1"), "--check");

        Assert.Empty(Merge());

        Says("can have an old Vault password", Fail(Inventory("a1 w1 w2"), "--check"));
        Says("The Vault password is wrong", Fail(Inventory("a1 w1 w2"), Vault));
        _password = "NEW";
        RunInShell(Assert.Single(ReadRecipes("a1 w1 w2")));
        Repair("a1 w1 w2");
        Assert.Equal(host, Show("hosts/dc1/w2-key.pem", "dc1.w2.agent"));
    }

    [ConditionalFact("git")]
    public void a_checkout_with_crlf_is_up_to_date()
    {
        var certificate = Show("ca.pem");
        Git("config", "core.autocrlf", "true");
        Directory.Delete(Keys, recursive: true);
        Git("checkout", "keys");
        var files = Files();
        Assert.All(files.Values, text => Says("\r\n", text));

        Repair("a1 w1");

        Assert.Empty(ChangedSince(files));
        Assert.Equal(certificate, Show("ca.pem"));
    }

    /// <param name="names">Clients, such as <c>w1</c>, and tokens, whose names have no digit.</param>
    private static string Inventory(string names)
    {
        var words = names.Split(' ', StringSplitOptions.RemoveEmptyEntries).ToLookup(name => name.Any(char.IsDigit));
        var clients = words[true].Append("m1").Select(name => $"{name}: {{ address: 10.0.{(int)name[0]}.{name[1]} }}");
        var tokens = words[false].Select(name => $"{name}: {{ policies: [reader] }}");
        return $$"""
            {{Version}}
            gossip: {}
            tls: {}
            acl:
              policies: { reader: { key_prefix: { "": read } } }
              api_tokens: { {{string.Join(", ", tokens)}} }
            datacenters:
              dc1:
                servers: { hosts: { s1: { address: 10.0.0.1 } } }
                clients: { hosts: { {{string.Join(", ", clients)}} } }
            """;
    }

    private void Branch(string branch, string names, params string[] options)
    {
        Git("checkout", "-qb", branch, "main");
        Commit(names, options);
    }

    private void Commit(string names, params string[] options)
    {
        Succeed(Inventory(names), [.. options, .. Vault]);
        Git("add", "-A");
        Git("commit", "-qm", "change");
    }

    /// <summary>Combines the branches <c>ours</c> and <c>theirs</c>, and returns the paths with conflicts.</summary>
    private string[] Merge(string command = "merge")
    {
        Git("checkout", "-qf", "--detach", "ours");
        var merged = Run.Program("git", [command, "theirs"], directory: Scratch.Path);
        var conflicts = Git("diff", "--name-only", "--diff-filter=U");
        Assert.True(merged.ExitCode == 0 || conflicts.Length > 0, merged.Error);
        return conflicts;
    }

    private ProgramResult Prepare(string names)
    {
        var inventory = Scratch.Write(InventoryFile, Inventory(names));
        return Tool.Run(["prepare", inventory, "--secrets", Keys, "-o", Scratch["output"], .. Vault]);
    }

    private void Repair(string names)
    {
        var prepared = Prepare(names);
        Assert.True(prepared.ExitCode == 0, prepared.Out + prepared.Error);
        Succeed(Inventory(names), "--check");
        Succeed(Inventory(names), ["--check", .. Vault]);
    }

    /// <summary>The blocks of commands in the error of <c>prepare</c>, which must change nothing.</summary>
    private List<string[]> ReadRecipes(string names)
    {
        var files = Files();
        var refused = Prepare(names);
        Assert.Equal(1, refused.ExitCode);
        Assert.Empty(ChangedSince(files));
        var blocks = Regex.Matches(refused.Error, "(\n    .*)+");
        return [.. blocks.Select(block => block.Value.Trim().Split('\n', StringSplitOptions.TrimEntries))];
    }

    private string[] Show(params string[] names) =>
        Array.ConvertAll(names, name =>
        {
            var shown = Tool.Run(["secrets", Scratch[InventoryFile], "-o", Keys, "--show", name, .. Vault]);
            Assert.True(shown.ExitCode == 0, shown.Error);
            return shown.Out;
        });

    private void RunInShell(params string[] lines)
    {
        var ran = Run.Program("bash", ["-ec", string.Join('\n', lines)], directory: Scratch.Path);
        Assert.True(ran.ExitCode == 0, ran.Error);
    }

    private string[] Git(params string[] arguments)
    {
        var ran = Run.Program("git", arguments, directory: Scratch.Path);
        Assert.True(ran.ExitCode == 0, ran.Out + ran.Error);
        return ran.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
