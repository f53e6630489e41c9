using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli;

/// <summary>
/// One update of a directory of secrets. <see cref="Prepare"/> locks it, and lets <see cref="SecretsUpdater"/> decide
/// what changes. <see cref="Save"/> writes that, and <see cref="Dispose"/> releases the lock.
/// </summary>
internal sealed class SecretsTransaction(SecretsArguments arguments, CliContext context) : IDisposable
{
    private readonly string _path = arguments.Directory;
    private SecretsDirectory? _locked;

    /// <summary>Null if the secrets are plain text.</summary>
    public AnsibleVault? Vault { get; } = arguments.FindVault(context);

    public bool IsEncrypted => Vault is not null;

    /// <summary>
    /// Returns the files to save, or the problems. It writes no new secret, but <see cref="SecretsDirectory"/> finishes
    /// the work of a killed run when it takes the lock.
    /// </summary>
    /// <exception cref="InputException">The request is wrong, for example because it names no secret.</exception>
    public SecretsUpdate Prepare(SecretsRequest request)
    {
        try
        {
            _locked = Path.Exists(_path) ? new SecretsDirectory(_path, IsEncrypted) : null;
        }
        catch (SecretsException e)
        {
            return new SecretsUpdate { Problems = [e.Problem] };
        }

        // The user may repeat a killed --new-cluster, although taking the lock has just finished its work.
        if (_locked is { WasInterrupted: true })
            request = request with { RefusesExisting = false };
        var stored = arguments.Open(Vault);
        var now = context.Clock.GetUtcNow();
        var update = SecretsUpdater.Update(arguments.Topology, stored, request, now, context.Progress);

        SecretsReport.ThrowIfUsageError(update.Problems);
        foreach (var warning in update.Warnings)
            context.Error.WriteLine("warning: " + warning);
        if (update.Problems.Count > 0)
            return update;
        var leaks = new SecretLeaks(context);
        update = leaks.UpdateIgnoreFile(update, _path, IsEncrypted);
        var passwords = IsEncrypted ? VaultPasswords.ListPlainFiles(arguments.VaultPasswordFile, context) : [];
        return leaks.FindRefusal(update, arguments, passwords) is { } refusal
            ? new SecretsUpdate { Problems = [new SecretsProblem(refusal)] }
            : update;
    }

    /// <summary>Writes all files of the update, or none.</summary>
    /// <returns>Why nothing was written: the update's own problems, or one with the directory.</returns>
    public IReadOnlyList<SecretsProblem> Save(SecretsUpdate update)
    {
        if (update.Problems.Count > 0)
            return update.Problems;
        try
        {
            var directory = _locked ?? CreateDirectory();
            context.Progress.Begin("Writing the secrets");
            directory.Commit([.. update.Files.Select(f => (f.Key, f.Value is null ? null : new Content(f.Value)))]);
        }
        catch (SecretsException e)
        {
            return [e.Problem];
        }

        return [];
    }

    public void Dispose() => _locked?.Dispose();

    /// <summary>The directory didn't exist in <see cref="Prepare"/>, so no lock has kept other runs away.</summary>
    private SecretsDirectory CreateDirectory()
    {
        _locked = new SecretsDirectory(_path, IsEncrypted);
        var indexes = arguments.Topology.RequiredSecrets.Clusters.Select(cluster => cluster.PathOf(SecretFiles.Index));
        if (indexes.Any(new LocalDirectory(_path).Has))
            throw new SecretsException($"Another run has created {_path}. Run the command again.");
        return _locked;
    }
}
