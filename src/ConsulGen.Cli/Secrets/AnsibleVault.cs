using System.Diagnostics;

namespace ConsulGen.Cli;

/// <summary>Encrypts and decrypts with <c>ansible-vault</c>. Plain text only passes through pipes.</summary>
/// <param name="passwordFile">Null for the one in Ansible's own settings.</param>
internal sealed partial class AnsibleVault(string? passwordFile, ProgressLine progress)
{
    private const string PasswordVariable = "ANSIBLE_VAULT_PASSWORD_FILE";

    private bool _hasRun;

    /// <summary>Whether Ansible's own settings name a password file. Asking Ansible would take half a second.</summary>
    /// <remarks>Ansible reads only the first file that it finds: "The configuration file" in its manual.</remarks>
    public static bool IsConfigured(Func<string, string?> variable)
    {
        string?[] files =
        [
            variable("ANSIBLE_CONFIG"),
            "ansible.cfg",
            variable("HOME") + "/.ansible.cfg",
            "/etc/ansible/ansible.cfg",
        ];
        return variable(PasswordVariable) is [_, ..]
            || (Array.Find(files, File.Exists) is { } file && PasswordSetting().IsMatch(File.ReadAllText(file)));
    }

    /// <summary>Gives one of Ansible's programs this password file, unless it is null.</summary>
    public static ProcessStartInfo WithPassword(ProcessStartInfo start, string? passwordFile)
    {
        // Unlike the option, the variable replaces a password file in ansible.cfg.
        if (passwordFile is not null)
            start.Environment[PasswordVariable] = Path.GetFullPath(passwordFile);
        return start;
    }

    public static bool IsEncrypted(string text) => text.StartsWith("$ANSIBLE_VAULT;", StringComparison.Ordinal);

    /// <summary>
    /// Whether an encrypted file has all its parts in hex: a salt, an HMAC of 32 bytes, and whole AES blocks. Only the
    /// password shows other damage. Source: "Ansible Vault payload format 1.1 - 1.2" in Ansible's documentation.
    /// </summary>
    public static bool IsComplete(string text)
    {
        var payload = string.Concat(text.Split('\n', StringSplitOptions.TrimEntries).Skip(1));
        return payload.Length % 2 == 0
            && payload.All(char.IsAsciiHexDigit)
            && Encoding.ASCII.GetString(Convert.FromHexString(payload)).Split('\n') is [_, { Length: 64 }, var data]
            && data.Length > 0
            && data.Length % 32 == 0;
    }

    /// <param name="file">For messages.</param>
    /// <exception cref="SecretsException">The password is wrong, or the file is damaged.</exception>
    public string Decrypt(string text, string file) => Run(text, file, "decrypt");

    /// <summary>The encrypted texts, in the same order. Each takes half a second of one processor.</summary>
    /// <exception cref="SecretsException"><c>ansible-vault</c> fails.</exception>
    public string[] Encrypt(List<(string Text, string File)> files)
    {
        progress.Begin("Encrypting file", files.Count);
        try
        {
            return [.. files.AsParallel().AsOrdered().Select(Encrypt)];
        }
        catch (AggregateException e) when (e.InnerException is SecretsException first)
        {
            throw first;
        }
    }

    private string Encrypt((string Text, string File) file)
    {
        progress.Count();
        return Run(file.Text, file.File, "encrypt", "--encrypt-vault-id=default");
    }

    private string Run(string text, string file, params string[] arguments)
    {
        var start = WithPassword(new ProcessStartInfo("ansible-vault", [.. arguments, "--output=-"]), passwordFile);
        // The password file can be a program that asks for a passphrase the first time.
        var result = _hasRun
            ? ExternalProgram.Run(start, text)
            : progress.Pause(() => ExternalProgram.Run(start, text));
        _hasRun = true;
        return result.ExitCode == 0
            ? result.Output
            : throw new SecretsException($"ansible-vault can't {arguments[0]} {file}: {result.Error.Split('\n')[^1]}");
    }

    [GeneratedRegex(@"^vault_password_file[ \t]*[=:][ \t]*\S", RegexOptions.Multiline)]
    private static partial Regex PasswordSetting();
}
