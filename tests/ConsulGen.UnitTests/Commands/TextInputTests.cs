using System.Diagnostics.CodeAnalysis;

namespace ConsulGen.Tests.Commands;

/// <summary>Files as people save them, and the limits of their sizes.</summary>
[Collection(CurrentDirectory.Name)]
[SuppressMessage("Globalization", "CA1307", Justification = "xunit compares text ordinally.")]
public sealed class TextInputTests : IDisposable
{
    private const string Inventory = """
        consul: { version: 2.1.1 }
        acl: false
        datacenters: { dc1: { servers: { hosts_from: { file: hosts.json }, zone: zürich } } }

        """;

    private const string Hosts = """{ "s1": "10.0.0.1", "s2": "10.0.0.2", "s3": "10.0.0.3" }""";
    private const string Token = "6f1b7f3e-1111-4222-8333-0123456789ab";

    private readonly ScratchDirectory _scratch = new();

    public TextInputTests()
    {
        _scratch.WriteExactly("inventory.yml", Inventory);
        _scratch.WriteExactly("hosts.json", Hosts);
    }

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public void a_byte_order_mark_names_the_encoding_of_each_input(string name)
    {
        var clean = Consulgen(0, "inspect --host s1");
        Consulgen(0, "lint --baseline baseline.json --write-baseline");
        var encoding = Encoding.GetEncoding(name);
        foreach (var file in Directory.GetFiles(_scratch.Path))
            File.WriteAllText(file, File.ReadAllText(file).ReplaceLineEndings("\r\n"), encoding);

        Assert.Equal(clean, Consulgen(0, "inspect --host s1"));
        Consulgen(0, "lint --baseline baseline.json --fail-on info");

        File.WriteAllText(_scratch["inventory.yml"], Inventory.Replace("acl: ", "acl："), encoding);
        Consulgen(0, "lint --fix");
        Assert.Equal(encoding.GetBytes('\ufeff' + Inventory), File.ReadAllBytes(_scratch["inventory.yml"]));
    }

    [Theory]
    [InlineData("", "latin1", "inventory.yml:3:75: This byte isn't UTF-8")]
    [InlineData("ï»¿", "latin1", "inventory.yml:3:75: This byte isn't UTF-8")]
    [InlineData("", "utf-16", "inventory.yml isn't UTF-8")]
    public void other_bytes_are_called_no_utf8(string start, string encoding, string message)
    {
        var text = start + (encoding == "latin1" ? Inventory : "acl: false\n");
        File.WriteAllBytes(_scratch["inventory.yml"], Encoding.GetEncoding(encoding).GetBytes(text));

        Assert.Contains(message, Consulgen(2, "lint"));
    }

    [Fact]
    public void a_pasted_character_in_json_is_named()
    {
        _scratch.WriteExactly("hosts.json", Hosts.Replace(", ", ",\u00a0"));

        Assert.Contains("a non-breaking space (U+00A0)", Consulgen(2, "lint"));
    }

    [Theory]
    [InlineData("\ufeff" + Token + "\r\n", null)]
    [InlineData(Token + " ", "a space at its start or end")]
    [InlineData(Token + "\u200b", "U+200B")]
    [InlineData("\u00a0" + Token, "U+00A0")]
    [InlineData("“" + Token + "”", "U+201C")]
    public void a_secret_with_stray_characters_is_cleaned_or_refused(string text, string? refusal)
    {
        _scratch.WriteExactly("inventory.yml", Inventory.Replace("acl: false", "gossip: false\ntls: false\nacl: true"));
        _scratch.WriteExactly("old/management.token", text);

        var output = Consulgen(refusal is null ? 0 : 1, "secrets inventory.yml -o keys --from old --new-cluster");

        Assert.Contains(refusal ?? "", output);
        if (refusal is null)
            Assert.Equal(Encoding.ASCII.GetBytes(Token + "\n"), File.ReadAllBytes(_scratch["keys/management.token"]));
    }

    [Theory]
    [InlineData("[defaults]\nVAULT_PASSWORD_FILE : password ; ours\n")]
    [InlineData("[DEFAULT]\nvault_password_file=password\n[defaults]")]
    [InlineData("  [defaults] ; all\r\n  forks = 5\r\n  vault_password_file =\r\n\r\n    password\r\n")]
    public void the_vault_password_is_found_where_ansible_finds_it(string config)
    {
        Assert.Equal(0, CreateSecrets(config).ExitCode);

        Assert.StartsWith("$ANSIBLE_VAULT", File.ReadAllText(_scratch["keys/gossip.key"]));
    }

    [Fact]
    public void no_plain_secret_is_written_while_the_settings_of_ansible_are_broken()
    {
        Assert.Contains("ansible.cfg:2: This line is", CreateSecrets("[defaults]\nvault_password_file password").Error);

        Assert.False(Directory.Exists(_scratch["keys"]));
    }

    [Theory]
    [InlineData("vars: {")]
    [InlineData("# Zürich")]
    public void a_base_also_stands_for_a_child_that_cannot_be_read(string line)
    {
        _scratch.WriteExactly("base.yml", "gossip: true\n");
        _scratch.WriteExactly("inventory.yml", "extends: base.yml\n" + Inventory);
        File.WriteAllText(_scratch["other.yml"], $"extends: base.yml\n{line}\n", Encoding.Latin1);

        Assert.Contains("other.yml:", Consulgen(2, "lint base.yml"));
    }

    [Fact]
    public void secrets_are_not_taken_from_agents_while_one_of_their_files_cannot_be_read()
    {
        _scratch.WriteExactly("inventory.yml", Inventory + "gossip: true\n");
        _scratch.WriteExactly("old/consul.d/gossip.hcl", "encrypt = \"");

        Assert.Contains("gossip.hcl:1:", Consulgen(1, "secrets inventory.yml --from old --new-cluster"));
    }

    [Fact]
    public void bases_count_for_the_size_of_an_inventory()
    {
        _scratch.WriteExactly("inventory.yml", "extends: [a.yml, b.yml]\n" + Inventory);
        _scratch.WriteExactly("a.yml", "vars: {}\n");
        File.WriteAllBytes(_scratch["b.yml"], new byte[Limits.Bytes - 10]);

        Assert.Contains("With b.yml, the inventory's files are larger than their limit", Consulgen(2, "lint"));
    }

    private ProgramResult CreateSecrets(string config)
    {
        _scratch.WriteExactly("inventory.yml", Inventory + "gossip: true\n");
        _scratch.WriteExactly("password", "example");
        Dictionary<string, string> variables = new() { ["ANSIBLE_CONFIG"] = _scratch.Write("ansible.cfg", config) };
        return Tool.RunIn(variables, ["secrets", _scratch["inventory.yml"], "-o", _scratch["keys"], "--new-cluster"]);
    }

    private string Consulgen(int exitCode, string line)
    {
        var ran = CurrentDirectory.Run(_scratch.Path, line.Split(' '));
        Assert.True(ran.ExitCode == exitCode, $"{line}: {ran}");
        return ran.Out + ran.Error;
    }
}
