using System.Runtime.Versioning;

namespace ConsulGen.Tests.Commands;

/// <summary>With the same settings, ConsulGen and the real <c>ansible-vault</c> read each other's files.</summary>
[SupportedOSPlatform("linux")]
public sealed class SecretsVaultTests : SecretsFixture
{
    public SecretsVaultTests()
    {
        Scratch.Write("password", " pässword \r\n");
        Scratch.Write("other", "other\n");
        (Variables["HOME"], Variables["ANSIBLE_CONFIG"]) = (Scratch.Path, Scratch.Path);
    }

    [ConditionalTheory("ansible-vault")]
    [InlineData("vault_password_file = password ; beside this file", "1.1;AES256")]
    [InlineData("vault_password_file: ~/script", "1.1;AES256")]
    [InlineData("vault_identity_list = prod@${HOME}/keyring-client.sh", "1.2;AES256;prod")]
    [InlineData("vault_identity_list = a@~/other,\n  b@$HOME/password\nvault_encrypt_identity=b", "1.2;AES256;b")]
    public void both_programs_read_the_files_of_the_other(string settings, string header)
    {
        WriteScript("script", "echo ' from a script '");
        WriteScript("keyring-client.sh", "[ \"$1\" = --vault-id ] && echo \"password of $2\"");
        Configure(settings);
        Succeed(Secured, "--new-cluster");
        Assert.StartsWith($"$ANSIBLE_VAULT;{header}\n", Read("gossip.key"), StringComparison.Ordinal);
        string[] files = [$"{Keys}/gossip.key", $"{Keys}/{FindFile("tokens/")}", $"{Keys}/ca-key.pem"];

        RunAnsibleVault(["decrypt", .. files]);
        var key = Read("gossip.key");
        Assert.Matches("^[A-Za-z0-9+/]{43}=$", key);
        RunAnsibleVault(["encrypt", .. files]);

        Assert.Equal("", Succeed(Secured).Out);
    }

    [ConditionalFact(Needs.Unix)]
    public void a_script_runs_once_and_a_password_that_is_missing_is_skipped()
    {
        WriteScript("counting", "echo run >>\"$0.log\"; echo password");
        Configure("vault_identity_list = dev@~/missing, prod@~/counting\nvault_encrypt_identity = prod");
        Succeed(Secured, "--new-cluster");
        Succeed(Edit(Secured, "[1:2]", "[1:9]"));
        Assert.Equal("run\nrun\n", File.ReadAllText(Scratch["counting.log"]));
    }

    [Theory]
    [InlineData("vault_identity_list = a@~/other, b@~/password", "Choose the vault ID for the secrets: a, b.")]
    [InlineData("vault_password_file = missing", "missing doesn't exist")]
    [InlineData("vault_password_file = empty", "is empty")]
    public void writes_nothing_without_a_password(string settings, string error)
    {
        Scratch.Write("empty", "\n");
        Configure(settings);
        Says(error, Fail(Secured, "--new-cluster"));
    }

    [ConditionalFact(Needs.Unix)]
    public void writes_nothing_if_the_script_fails()
    {
        WriteScript("failing", "echo password; exit 3");
        Configure("vault_password_file = failing");
        Says("failed with exit code 3", Fail(Secured, "--new-cluster"));
    }

    [Theory]
    [InlineData("hosts/dc1/web1-key.pem")]
    [InlineData("tokens/")]
    public void notices_one_changed_digit_in_a_verified_file(string kind)
    {
        Configure("vault_password_file = password");
        Succeed(Secured, "--new-cluster");
        var file = FindFile(kind);
        var text = Read(file);
        Write(file, text[..^2] + (text.EndsWith("30", StringComparison.Ordinal) ? "31" : "30"));
        Says($"Can't decrypt {Keys}/{file}", Fail(Secured));
    }

    [Fact]
    public void a_later_date_in_the_index_hides_no_expiry()
    {
        Configure("vault_password_file = password");
        Succeed(Secured, "--new-cluster");
        Write("index.json", Edit(Read("index.json"), "\"expires\": \"2027", "\"expires\": \"2029"));
        Now = Now.AddDays(350);
        Says("renewed     certificate of server1, web1, web2", Succeed(Secured).Out);
    }

    private void Configure(string settings) =>
        Scratch.Write("ansible.cfg", $"[defaults]\n# vault_identity = x\n{settings}\n[mine]\nvault_identity = y\n");

    private void WriteScript(string name, string line) =>
        File.SetUnixFileMode(Scratch.Write(name, $"#!/bin/sh\n{line}\n"), (UnixFileMode)0b111_000_000);

    private void RunAnsibleVault(string[] arguments)
    {
        var ran = Run.Program("ansible-vault", arguments, environment: [.. Variables.Select(v => (v.Key, v.Value))]);
        Assert.True(ran.ExitCode == 0, ran.Error);
    }
}
