using System.Diagnostics;

namespace ConsulGen.Cli;

/// <summary>Encrypts and decrypts with <c>ansible-vault</c>. Plain text only passes through pipes.</summary>
internal sealed class AnsibleVault(string passwordFile)
{
    public static bool IsEncrypted(string text) => text.StartsWith("$ANSIBLE_VAULT;", StringComparison.Ordinal);

    /// <param name="file">For messages.</param>
    /// <exception cref="SecretsException">The password is wrong, or the file is damaged.</exception>
    public string Decrypt(string text, string file) => Run(text, file, "decrypt");

    /// <inheritdoc cref="Decrypt"/>
    public string Encrypt(string text, string file) => Run(text, file, "encrypt", "--encrypt-vault-id=default");

    private string Run(string text, string file, params string[] arguments)
    {
        var start = new ProcessStartInfo("ansible-vault", [.. arguments, "--output=-"]);
        // Unlike the option, the variable replaces a password file in ansible.cfg.
        start.Environment["ANSIBLE_VAULT_PASSWORD_FILE"] = Path.GetFullPath(passwordFile);
        var result = ExternalProgram.Run(start, text);
        return result.ExitCode == 0
            ? result.Output
            : throw new SecretsException($"ansible-vault can't {arguments[0]} {file}: {result.Error.Split('\n')[^1]}");
    }
}
