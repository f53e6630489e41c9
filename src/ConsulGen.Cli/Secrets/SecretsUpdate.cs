namespace ConsulGen.Cli;

/// <summary>
/// Brings a directory of secrets up to date: keeps what is valid, and creates, renews or deletes the rest. It decides
/// everything before it writes anything.
/// </summary>
/// <param name="source">The directory to take secrets over from; null if there is none.</param>
internal sealed class SecretsUpdate(
    RequiredSecrets required,
    SecretsDirectory directory,
    SecretsDirectory? source,
    SecretsUpdate.Settings settings
)
{
    private const string CaFile = "ca.pem";
    private const string CaKeyFile = "ca-key.pem";

    private readonly SecretsReport _report = new();
    private readonly SecretValues _values = new(directory, source, settings.IsNewCluster, settings.Variable);
    private readonly List<(string Path, string Text)> _files = [];

    /// <param name="Inventory">As the user has typed it, for commands in messages.</param>
    /// <param name="Directory">As the user has typed it.</param>
    /// <param name="Variable">The value of an environment variable; null if it is not set.</param>
    public sealed record Settings(
        string Inventory,
        string Directory,
        bool IsNewCluster,
        TimeSpan RenewBefore,
        DateTimeOffset Now,
        Func<string, string?> Variable
    );

    /// <exception cref="SecretsException">Something is missing, and nothing has been written.</exception>
    public SecretsReport Run()
    {
        foreach (var value in required.Values)
            AddValue(value);
        if (required.CaCopies.Count + required.Certificates.Count > 0)
        {
            using var ca = FindCa();
            if (ca is not null)
                AddCertificates(ca);
        }

        ThrowIfIncomplete();
        directory.Claim(_files.Select(f => f.Path));
        foreach (var (path, text) in _files)
            if (directory.Write(path, text))
                _report.WrittenFiles++;
        var needed = _files.Select(f => f.Path).ToHashSet(StringComparer.Ordinal);
        _report.DeletedFiles = directory.DeleteUnneeded(needed.Contains);
        return _report;
    }

    public static string Date(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    private void AddValue(RequiredValue value)
    {
        if (_values.Find(value) is not var (text, origin))
            return;
        var isToken = value.Kind == SecretKind.Token;
        if (isToken)
            _report.Tokens++;
        if (origin is not null)
            AddChange(origin, isToken ? "ACL token" : value.Name, isToken ? value.ShortName : "");

        // Servers create the management token from these files, unless ACLs are set up already. They are written before
        // the token's own file: if this run is killed in between, the next one still finds no management token, and
        // starts again.
        var initial = required
            .InitialManagementFiles.Where(f => f.ManagementToken == value.Name)
            .Select(f => f.File)
            .ToList();
        if (origin == SecretValues.Created || initial.Exists(f => directory.Read(f.Path) is not null))
            foreach (var file in initial)
                AddFile(file.Path, file.ToText(text));
        foreach (var file in value.Files.Reverse())
            AddFile(file.Path, file.ToText(text));
    }

    /// <returns>Null if the cluster's CA is missing.</returns>
    private CertificateAuthority? FindCa()
    {
        var certificate = directory.Read(CaFile);
        var keyText = directory.Read(CaKeyFile);
        if (source?.Read(CaFile) is { } former)
        {
            if (certificate is null)
                AddChange("taken over", "CA");
            else if (certificate != former)
                throw new SecretsException($"{settings.Directory} has another CA than --from. Delete the wrong one.");
            (certificate, keyText) = (former, keyText ?? source.Read(CaKeyFile));
        }

        var key = keyText is null
            ? null
            : PrivateKey.TryParse(keyText)
                ?? throw new SecretsException(
                    $"{CaKeyFile} is not an RSA or ECDSA key, or it has a password. Remove that with openssl pkey."
                );
        if (certificate is null)
        {
            if (!settings.IsNewCluster)
            {
                _values.MissingClusterSecrets.Insert(0, "CA");
                return null;
            }

            // A run that was killed may have left the key.
            key ??= PrivateKey.Create();
            keyText ??= key.Pem;
            certificate = CertificateAuthority.CreateCertificate(key, settings.Now);
            AddChange("created", "CA");
        }

        var ca = CertificateAuthority.Load(certificate, key);
        var expiresIn = ca.ExpiresAt - settings.Now - settings.RenewBefore;
        if (ca.IsOwn && key is not null && expiresIn <= CertificateAuthority.CertificateLifetime)
        {
            certificate = CertificateAuthority.CreateCertificate(key, settings.Now);
            ca = CertificateAuthority.Load(certificate, key);
            AddChange("renewed", "CA", reason: "its key stays the same, so all certificates stay valid");
        }
        else if (expiresIn <= TimeSpan.Zero)
        {
            _report.Notes.Add($"Your CA expires on {Date(ca.ExpiresAt)}. Renew it, and replace {CaFile}.");
        }

        if (keyText is not null)
            AddFile(CaKeyFile, keyText);
        AddFile(CaFile, certificate);
        foreach (var copy in required.CaCopies)
            AddFile(copy, certificate);
        return ca;
    }

    private void AddCertificates(CertificateAuthority ca)
    {
        var check = new CertificateCheck(ca, settings.Now, settings.RenewBefore);
        var missing = 0;
        foreach (var certificate in required.Certificates)
        {
            var text = ReadAnywhere(certificate.Path);
            var keyText = ReadAnywhere(certificate.KeyPath);
            using var key = keyText is null ? null : PrivateKey.TryParse(keyText);
            var result =
                text is null || key is null ? CertificateCheck.Result.Missing : check.Check(text, key, certificate);
            if (result.IsValid)
            {
                if (directory.Read(certificate.Path) is null)
                    AddChange("taken over", "certificate", certificate.Holder);
                AddCertificate(certificate, text!, keyText!, result.ExpiresAt);
            }
            else if (ca.CanIssue)
            {
                using var newKey = key is null ? PrivateKey.Create() : null;
                var issued = ca.Issue(certificate, key ?? newKey!, settings.Now);
                AddCertificate(certificate, issued, newKey?.Pem ?? keyText!, ca.ExpiryOfNew(settings.Now));
                if (result.IsMissing)
                    AddChange("created", "certificate", certificate.Holder);
                else if (result.IsRenewal)
                    AddChange("renewed", "certificate", certificate.Holder);
                else
                    AddChange("replaced", "certificate", certificate.Holder, result.Reason);
            }
            else if (result.IsMissing)
            {
                missing++;
            }
            else
            {
                var reason = $"{result.Reason}, and {CaKeyFile} is missing";
                _values.Problems.Add($"Replace {certificate.Path} yourself: {reason}.");
            }
        }

        if (missing > 0)
            _report.Notes.Add(
                $"{Quantity.Format(missing, "certificate")} could not be created without {CaKeyFile}. Your hosts must "
                    + "have them already."
            );
    }

    private string? ReadAnywhere(string path) =>
        directory.Read(path) ?? source?.Read(path) ?? source?.Read(OldSecretPath.Find(path));

    /// <summary>
    /// The key comes first. If this run is killed in between, the next one issues a certificate for it; a certificate
    /// without its key would be lost.
    /// </summary>
    private void AddCertificate(RequiredCertificate certificate, string text, string key, DateTimeOffset expiresAt)
    {
        AddFile(certificate.KeyPath, key);
        AddFile(certificate.Path, text);
        _report.Certificates++;
        if (_report.FirstExpiry is not { } first || expiresAt < first)
            _report.FirstExpiry = expiresAt;
    }

    private void AddFile(string path, string text) => _files.Add((path, text));

    private void AddChange(string action, string kind, string name = "", string reason = "") =>
        _report.Changes.Add(new SecretsReport.Change(action, kind, name, reason));

    private void ThrowIfIncomplete()
    {
        var lines = new List<string>();
        if (_values.MissingClusterSecrets.Count > 0)
        {
            var missing = string.Join(", ", _values.MissingClusterSecrets);
            var command = Shell.Line("consulgen", "secrets", settings.Inventory, "-o", settings.Directory);
            lines.Add((source is null ? $"{settings.Directory} lacks" : "Neither directory has") + $": {missing}.");
            lines.Add($"  If the cluster already runs, take its secrets over: {command} --from DIRECTORY");
            lines.Add($"  If it never ran with them, create them: {command} --new-cluster");
        }

        if (_values.MissingVariables.Count > 0)
            lines.Add($"Set {string.Join(", ", _values.MissingVariables)} in the environment, as the inventory says.");
        lines.AddRange(_values.Problems);
        if (lines.Count > 0)
            throw new SecretsException(string.Join('\n', lines));
    }
}

/// <summary>What a run of <c>consulgen secrets</c> has done. It contains no secret.</summary>
internal sealed class SecretsReport
{
    /// <summary>In the order of the run: "CA", "gossip_key", "certificate of server1".</summary>
    public List<Change> Changes { get; } = [];

    public int DeletedFiles { get; set; }

    /// <summary>Files for hosts that have changed, also those that only got a copy.</summary>
    public int WrittenFiles { get; set; }

    public int Certificates { get; set; }

    public int Tokens { get; set; }

    /// <summary>When the first certificate expires; null if there is none.</summary>
    public DateTimeOffset? FirstExpiry { get; set; }

    /// <summary>Sentences for the user.</summary>
    public List<string> Notes { get; } = [];

    public bool HasChanges => WrittenFiles + DeletedFiles > 0;

    /// <param name="Action">"created", "renewed", "replaced" or "taken over".</param>
    /// <param name="Kind">What several of them are called together: "certificate".</param>
    /// <param name="Name">Which one; empty if there is only one.</param>
    /// <param name="Reason">Empty if the action says it all.</param>
    public readonly record struct Change(string Action, string Kind, string Name, string Reason = "");
}

/// <summary>
/// <c>consulgen secrets</c> can't go on. The message tells the user why, and how to fix it. It contains no secret.
/// </summary>
internal sealed class SecretsException(string message) : Exception(message);
