using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>
/// Joins the two sides of an index with merge conflicts. It keeps the secrets of both, because the inventory decides
/// later which are still needed. It never chooses between two unrelated values of one secret.
/// </summary>
internal sealed class IndexMerge(SecretStore store, SecretIndex ours, SecretIndex theirs)
{
    private readonly Dictionary<SecretReference, IndexEntry> _merged = [];
    private readonly List<SecretReference> _undecided = [];

    /// <param name="command">What the user runs after choosing a value.</param>
    /// <exception cref="SecretsException">A secret has two values. The message says how to keep either.</exception>
    public SecretIndex Merge(string command)
    {
        foreach (var reference in ours.Secrets.Keys.Union(theirs.Secrets.Keys))
            Add(reference);
        if (_undecided.Count > 0)
            throw new SecretsException(DescribeChoice(command));
        // If both branches have created the directory, the cluster's ID belongs to the secrets that stay.
        ours.Secrets.TryGetValue(SecretReference.StateKey, out var ourKey);
        var owner = _merged.GetValueOrDefault(SecretReference.StateKey) == ourKey ? ours : theirs;
        return owner with { Secrets = _merged };
    }

    private void Add(SecretReference reference)
    {
        ours.Secrets.TryGetValue(reference, out var our);
        theirs.Secrets.TryGetValue(reference, out var their);
        if (our is null || their is null)
        {
            // If its file is gone, the other branch has removed the secret.
            if (reference.IsInGroup || store.HasFile(reference))
                _merged[reference] = our ?? their!;
        }
        else if (reference.IsIssued && !reference.IsPrivateKey && store.Files.HasConflict(reference.Text))
        {
            // Both branches have renewed the certificate. The CA issues it once more.
            store.Files.Delete(reference.Text);
            _merged[reference] = our.InheritLineage(their);
        }
        else if (Choose(reference, our, their) is { } chosen)
        {
            _merged[reference] = chosen;
        }
        else
        {
            _undecided.Add(reference);
        }
    }

    /// <returns>Null if only the user can choose.</returns>
    private IndexEntry? Choose(SecretReference reference, IndexEntry our, IndexEntry their)
    {
        if (our == their)
            return our;
        if (!reference.IsInGroup && store.Files.HasConflict(reference.Text))
            return null;
        if (our.Hash == their.Hash)
        {
            // A cancelled CA has its old value again, but the cluster may still run the value in between. So prefer the
            // side with the longer history.
            if (our.Lineage.Length != their.Lineage.Length)
                return our.IsNewerThan(their) ? our : their;
            // A side without the previous value has dropped it.
            var isOursComplete = our.ListValues(reference).All(value => store.Files.Has(value.File));
            return isOursComplete && (our.Previous is null || their.Previous is not null) ? our : their;
        }

        // Git or the user has already chosen between the files.
        if (!store.Holds(their.Locate(reference)))
            return our;
        if (!store.Holds(our.Locate(reference)))
            return their;
        if (our.IsNewerThan(their))
            return our;
        return their.IsNewerThan(our) ? their : null;
    }

    private string DescribeChoice(string command)
    {
        var names = HostNames.Short(_undecided.Select(reference => reference.Name));
        string[] lines =
        [
            $"The branches have different values in {store.Directory}: {names}.",
            "  Keep those that are deployed, before you finish the merge. The others stay in their branch's commit.",
            "  To keep the values of HEAD (in a rebase, that is the upstream branch), run:",
            .. ListCommands("--ours", ours, theirs).Append(command).Select(line => "    " + line),
            "  To keep the values of the other branch, run:",
            .. ListCommands("--theirs", theirs, ours).Append(command).Select(line => "    " + line),
        ];
        return string.Join('\n', lines);
    }

    /// <summary>The commands that remove one side's undecided values, and nothing else of its branch.</summary>
    private IEnumerable<string> ListCommands(string side, SecretIndex kept, SecretIndex discarded)
    {
        var ownFiles = _undecided.FindAll(reference => !reference.IsInGroup).ConvertAll(reference => reference.Text);
        if (ownFiles.Count > 0)
            yield return Shell.Line(["git", "checkout", side, "--", .. ownFiles.Select(store.Files.Describe)]);

        var needed = ListFiles(_merged, _merged.Keys).Concat(ListFiles(kept.Secrets, _undecided)).ToHashSet();
        var unneeded = ListFiles(discarded.Secrets, _undecided).Except(needed).Where(store.Files.Has).ToList();
        // If a table has other secrets too, only the value's line in the index can go.
        var deletions = _undecided
            .Where(reference => reference.IsInGroup)
            .Select(reference => discarded.Secrets[reference].Locate(reference))
            .Where(value => needed.Contains(value.File))
            .Select(value => $"/{value.Hash}/d")
            .ToList();
        if (deletions.Count > 0)
        {
            // GNU and BSD sed agree on -i only with a suffix.
            yield return Shell.Line("sed", "-i.old", string.Join(';', deletions), store.IndexPath);
            unneeded.Add(SecretFiles.Index + ".old");
        }

        if (unneeded.Count > 0)
            yield return Shell.Line(["rm", .. unneeded.Select(store.Files.Describe)]);
    }

    private static IEnumerable<string> ListFiles(
        IDictionary<SecretReference, IndexEntry> index,
        IEnumerable<SecretReference> secrets
    ) => secrets.SelectMany(reference => index[reference].ListValues(reference)).Select(value => value.File);
}
