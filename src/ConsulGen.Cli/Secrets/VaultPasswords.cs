using System.Diagnostics;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// Finds the passwords of Ansible Vault as Ansible does: "Managing vault passwords" and "The configuration file" in its
/// manual. Asking Ansible would take half a second. Each password is read once, when it is first needed.
/// </summary>
internal sealed partial class VaultPasswords : IVaultPasswords
{
    private readonly List<(string Label, Lazy<byte[]> Password)> _identities = [];
    private readonly List<string> _paths = [];
    private readonly CliContext _context;
    private readonly string? _configFile;
    private readonly List<IniLine> _options;
    private readonly string? _encryptionLabel;

    private VaultPasswords(string? passwordFile, CliContext context)
    {
        _context = context;
        _configFile = FindConfigFile();
        _options = _configFile is null ? [] : ReadOptions(_configFile);
        var label = ReadSetting("vault_identity")?.Text ?? AnsibleVault.DefaultLabel;
        var file = passwordFile is null ? ReadSetting("vault_password_file") : (passwordFile, ".");
        if (file is var (path, directory))
            Add(label, LocalPath.WithSlashes(Path.Combine(directory, Expand(path))));
        foreach (var item in ReadSetting("vault_identity_list")?.Text.Split(',', StringSplitOptions.TrimEntries) ?? [])
            AddIdentity(item.Trim('"', '\''), label);
        var chosen = passwordFile is null ? ReadSetting("vault_encrypt_identity")?.Text : null;
        var encryptsWithFirst = file is not null || _identities.Count == 1;
        _encryptionLabel = chosen ?? (encryptsWithFirst ? _identities[0].Label : null);
    }

    /// <summary>Null if neither the option nor Ansible's settings name a password file.</summary>
    /// <param name="passwordFile">Replaces <c>vault_password_file</c>, and encrypts. Can be null.</param>
    public static AnsibleVault? FindVault(string? passwordFile, CliContext context)
    {
        var passwords = new VaultPasswords(passwordFile, context);
        return passwords._identities.Count == 0 ? null : new AnsibleVault(passwords, context.Progress);
    }

    /// <summary>The files that contain a password, as opposed to scripts that print one. It reads none.</summary>
    /// <inheritdoc cref="FindVault" path="/param"/>
    public static List<string> ListPlainFiles(string? passwordFile, CliContext context) =>
        new VaultPasswords(passwordFile, context)._paths.FindAll(path => File.Exists(path) && !IsScript(path));

    /// <summary>Gives one of Ansible's programs this password file, unless it is null.</summary>
    public static ProcessStartInfo WithPassword(ProcessStartInfo start, string? passwordFile)
    {
        // Unlike the option, the variable replaces a password file in ansible.cfg.
        if (passwordFile is not null)
            start.Environment["ANSIBLE_VAULT_PASSWORD_FILE"] = Path.GetFullPath(passwordFile);
        return start;
    }

    /// <summary>Like Ansible, it skips passwords that it can't read, unless none is right.</summary>
    /// <exception cref="SecretsException">After the others: a password can't be read.</exception>
    public IEnumerable<byte[]> ReadAll()
    {
        SecretsException? failure = null;
        foreach (var (_, source) in _identities)
        {
            byte[] password;
            try
            {
                password = source.Value;
            }
            catch (SecretsException e)
            {
                failure ??= e;
                continue;
            }

            yield return password;
        }

        if (failure is not null)
            throw failure;
    }

    /// <exception cref="SecretsException">The password can't be read, or the settings don't choose one.</exception>
    public (string Label, byte[] Password) ReadForEncryption()
    {
        foreach (var (label, password) in _identities)
            if (label == _encryptionLabel)
                return (label, password.Value);
        throw new SecretsException(
            $"Choose the vault ID for the secrets: {string.Join(", ", _identities.Select(i => i.Label))}. "
                + "Set vault_encrypt_identity in ansible.cfg, or add --vault-password-file FILE."
        );
    }

    /// <param name="identity"><c>LABEL@SOURCE</c> or only the source. Prompts are left out.</param>
    private void AddIdentity(string identity, string defaultLabel)
    {
        var parts = identity.Split('@', 2);
        var source = parts[^1];
        if (source is "" or "prompt" or "prompt_ask_vault_pass")
            return;
        var hasLabel = parts.Length == 2 && parts[0].Length > 0;
        Add(hasLabel ? parts[0] : defaultLabel, Expand(source));
    }

    private void Add(string label, string path)
    {
        _paths.Add(path);
        _identities.Add((label, new(() => Read(label, path))));
    }

    private static bool IsScript(string path)
    {
        const UnixFileMode AnyExecute =
            UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;
        return !OperatingSystem.IsWindows() && (File.GetUnixFileMode(path) & AnyExecute) != 0;
    }

    /// <summary>
    /// Reads a password file, or runs it if it is executable. The error messages of a script aren't shown, because they
    /// can contain the password.
    /// </summary>
    private byte[] Read(string label, string path)
    {
        if (!File.Exists(path))
            throw new SecretsException($"The Vault password file {path} doesn't exist.");
        byte[] password;
        if (!IsScript(path))
        {
            using var file = File.OpenRead(path);
            var bytes = file.ReadUpTo(ExternalSecrets.MaxSecretBytes)
                ?? throw new SecretsException($"The Vault password file {path} is larger than 1 MB.");
            password = bytes.AsSpan().Trim(" \t\n\r\v\f"u8).ToArray();
        }
        else
        {
            var isClient = Path.GetFileNameWithoutExtension(path).EndsWith("-client", StringComparison.Ordinal);
            var start = new ProcessStartInfo(Path.GetFullPath(path), isClient ? ["--vault-id", label] : []);
            // The script can ask for a passphrase.
            var result = _context.Progress.Pause(() =>
                ExternalProgram.Run(start, maxBytes: ExternalSecrets.MaxSecretBytes)
            );
            if (result.ExitCode == ExternalProgram.TooMuchOutput)
                throw new SecretsException($"The Vault password script {path} has printed more than 1 MB.");
            if (result.ExitCode != 0)
                throw new SecretsException(
                    $"The Vault password script {path} failed with exit code {result.ExitCode}. To see why, run it "
                        + "yourself. If it isn't a script, remove its execute permission."
                );
            password = result.Bytes.AsSpan().Trim("\r\n"u8).ToArray();
        }

        // Refuse an encrypted password file, which Ansible would first decrypt with another password.
        if (password is [] || password.AsSpan().StartsWith("$ANSIBLE_VAULT"u8))
            throw new SecretsException($"The Vault password from {path} is empty, or is encrypted itself.");
        return password;
    }

    /// <summary>
    /// Finds the first ansible.cfg that exists. Like Ansible, it skips the current directory if everyone can write
    /// there.
    /// </summary>
    private string? FindConfigFile()
    {
        var named = _context.Variable("ANSIBLE_CONFIG") is { } path ? Expand(path) : null;
        var isSafe = OperatingSystem.IsWindows() || !File.GetUnixFileMode(".").HasFlag(UnixFileMode.OtherWrite);
        string?[] files =
        [
            Directory.Exists(named) ? Path.Join(named, "ansible.cfg") : named,
            isSafe ? "ansible.cfg" : null,
            Expand("~/.ansible.cfg"),
            "/etc/ansible/ansible.cfg",
        ];
        return Array.Find(files, File.Exists);
    }

    /// <exception cref="InputException">Ansible would refuse the file, which can name the password.</exception>
    private static List<IniLine> ReadOptions(string path)
    {
        var file = IniFile.ParseAnsible(new SourceText(path, TextFile.Read(path)));
        return file.Lines.FirstOrDefault(line => line.Kind == IniLineKind.Invalid) is { } invalid
            ? throw new InputException(
                $"{path}:{invalid.Span.Line}: This line is neither a section nor an option of one, so Ansible can't "
                    + "read its settings for Vault."
            )
            : [.. file.ListOptions()["defaults"]];
    }

    /// <summary>A variable or a key of <c>[defaults]</c>, and where its relative path starts. Null if unset.</summary>
    private (string Text, string Directory)? ReadSetting(string key)
    {
        if (_context.Variable("ANSIBLE_" + key.ToUpperInvariant()) is [_, ..] variable)
            return (variable, ".");
        var text = _options.Find(line => line.Setting?.Key == key)?.Setting?.Value.Trim().Trim('"', '\'') ?? "";
        return text.Length == 0 ? null : (text, Path.GetDirectoryName(Path.GetFullPath(_configFile!))!);
    }

    private string Expand(string path) =>
        Variable().Replace(path, m => (m.Value == "~" ? Home : _context.Variable(m.Groups["name"].Value)) ?? m.Value);

    private string? Home => _context.Variable("HOME") ?? _context.Variable("USERPROFILE");

    [GeneratedRegex(@"^~(?=/)|\$(?<name>\w+)|\$\{(?<name>\w+)\}")]
    private static partial Regex Variable();
}
