namespace ConsulGen.Tests.Commands;

/// <summary>No plain secret is written where Git takes it, and no check passes if Git has one.</summary>
public sealed class SecretLeakTests : SecretsFixture
{
    [ConditionalFact("git")]
    public void a_tracked_plain_secret_fails_the_check_and_is_not_replaced()
    {
        Git("init", "-q");
        Succeed(Secured, "--new-cluster");
        Git("add", "--force", "keys");

        Says("Git tracks plain secrets", Fail(Secured, "--check"));
        Says("Git tracks files", Fail(Secured, "--rotate", "all"));
    }

    [ConditionalFact("git")]
    public void the_teams_own_ignore_file_must_hide_the_secrets()
    {
        Git("init", "-q");
        Write(".gitignore", "*.bak\n");

        Says("Git would commit plain secrets", Fail(Secured, "--new-cluster"));
    }

    [ConditionalFact("git", "base64")]
    public void a_filter_counts_only_if_it_has_changed_the_file()
    {
        Git("init", "-q");
        Scratch.Write(".gitattributes", "keys/** filter=hide\n");
        Git("config", "filter.hide.clean", "base64");
        Git("config", "filter.hide.smudge", "base64 -d");
        Succeed(Secured, "--new-cluster");
        Git("add", "keys");
        Succeed(Secured, "--check");

        Git("config", "--remove-section", "filter.hide");
        Git("add", "--renormalize", "keys");
        Says("Git tracks plain secrets", Fail(Secured, "--check"));
    }

    [ConditionalFact("git")]
    public void a_tracked_vault_password_fails_the_check()
    {
        Git("init", "-q");
        Scratch.Write(".gitignore", "/password\n");
        string[] vault = ["--vault-password-file", Scratch.Write("password", "correct horse\n")];
        Succeed(Secured, ["--new-cluster", .. vault]);
        Git("add", ".");
        Succeed(Secured, ["--check", .. vault]);

        Git("add", "--force", "password");
        Says("Git tracks the Vault password", Fail(Secured, ["--check", .. vault]));
    }

    private void Git(params string[] arguments)
    {
        var ran = Run.Program("git", arguments, directory: Scratch.Path);
        Assert.True(ran.ExitCode == 0, ran.ToString());
    }
}
