using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Reports what <c>policy/secrets.py</c> of the engine refuses.</summary>
internal sealed class SecretsReplaced : RiskRule
{
    public override void Check(TopologyChange change, Report report)
    {
        const string Help = "Restore the directory from Git, and run `prepare`. To replace a secret, rotate it.";
        foreach (var secrets in change.Secrets)
        {
            foreach (var message in ListProblems(secrets))
                report(Severity.Error, secrets.Span, message, Help, secrets.Datacenters);
            if (secrets is { IsOldUnreadable: true, New: not null })
                report(
                    Severity.Error,
                    secrets.Span,
                    "The index of the secrets can't be read in the base revision, so these can be other secrets.",
                    "Use the last deployed commit as `--base`. If a filter such as git-crypt stores the index there, "
                        + "set up that filter.",
                    secrets.Datacenters
                );
        }
    }

    private static List<string> ListProblems(SecretsChange secrets)
    {
        if (secrets.New is null)
            return ["The index of the secrets is missing, is damaged, or has the format of a newer ConsulGen."];
        if (secrets.Old is { } old && old.Id != secrets.New.Id)
            return ["The secrets are those of another cluster, or were created again."];

        var problems = new List<string>();
        Add("go back to an older value", entry => entry.GoesBack);
        Add("get a previous value back that was dropped", entry => entry.RevertsDrop);
        Add("get a value that no rotation has created", entry => IsUnrelated(entry) && !FollowsCancel(entry));
        Add("are deleted, although the cluster needs them", entry => entry.New is null && IsShared(entry.Reference));
        if (secrets.LostFiles is [var first, ..] files)
            problems.Add($"The index lists {Quantity.Format(files.Length, "lost file")}, such as {first.Truncate()}.");
        return problems;

        void Add(string consequence, Predicate<EntryChange> matches)
        {
            if (secrets.Entries.FindAll(matches) is [_, ..] entries)
                problems.Add($"These secrets {consequence}: {secrets.Describe(entries.Select(e => e.Reference))}.");
        }

        // After a cancel, the key of another new CA has no predecessor.
        bool FollowsCancel(EntryChange entry) =>
            entry.Reference == SecretReference.NextCaKey && secrets.Find(SecretReference.Ca).GoesForward;

        bool IsShared(SecretReference reference) =>
            secrets.Cluster.SharedValues.Any(value => value.Reference == reference)
            || (reference == SecretReference.Ca && secrets.Cluster.NeedsCa);
    }

    /// <summary>
    /// Whether a value is neither newer nor older than the one that it replaces. Certificates don't count, because two
    /// branches can each renew one. Their keys and their CA are checked instead.
    /// </summary>
    private static bool IsUnrelated(EntryChange entry) =>
        entry is { ReplacesValue: true, GoesForward: false, GoesBack: false, IsCertificate: false };
}
