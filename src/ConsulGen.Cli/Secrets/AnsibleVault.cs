using System.Diagnostics;

namespace ConsulGen.Cli;

/// <summary>Encrypts and decrypts with <c>ansible-vault</c>. Plain text only passes through pipes.</summary>
internal sealed class AnsibleVault(string passwordFile, ProgressLine progress)
{
    private bool _hasRun;

    public static bool IsEncrypted(string text) => text.StartsWith("$ANSIBLE_VAULT;", StringComparison.Ordinal);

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
        var start = new ProcessStartInfo("ansible-vault", [.. arguments, "--output=-"]);
        // Unlike the option, the variable replaces a password file in ansible.cfg.
        start.Environment["ANSIBLE_VAULT_PASSWORD_FILE"] = Path.GetFullPath(passwordFile);
        // The password file can be a program that asks for a passphrase the first time.
        var result = _hasRun
            ? ExternalProgram.Run(start, text)
            : progress.Pause(() => ExternalProgram.Run(start, text));
        _hasRun = true;
        return result.ExitCode == 0
            ? result.Output
            : throw new SecretsException($"ansible-vault can't {arguments[0]} {file}: {result.Error.Split('\n')[^1]}");
    }
}
