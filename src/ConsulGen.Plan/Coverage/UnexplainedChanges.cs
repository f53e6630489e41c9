using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Describes what a change does besides its inventory, and what no rule judges.</summary>
internal sealed class UnexplainedChanges(TopologyChange change, ValueText text)
{
    /// <summary>How many different changes of files are shown with their lines.</summary>
    private const int MaxFiles = 6;

    /// <summary>How many settings are shown with their values. Only a planted bundle differs in more.</summary>
    private const int MaxSettings = 50;

    /// <summary>How many different changes of one setting are shown.</summary>
    private const int MaxVariants = 3;

    /// <summary>In characters. A longer list is compared by its items, so that truncation hides nothing.</summary>
    private const int MaxValue = 120;

    private const string DiffersFromCommit =
        "No change of the inventory explains this difference from the committed bundle.";

    private const string HasUnknownCause = "This file changes, and ConsulGen can't tell which key causes that.";

    /// <param name="deployedBy">As in <see cref="PlanSettings.DeployedBy"/>.</param>
    public IEnumerable<UncheckedChange> Find(
        ClusterObjects objects,
        BundleDifference? bundle,
        ImmutableArray<string> deployedBy
    )
    {
        foreach (var version in deployedBy)
            yield return ForVersion(version, "To see the lines that it changes, add --diff.");
        if (bundle is not null && bundle.OldVersion != Manifest.OwnVersion)
        {
            var update = ForVersion(bundle.OldVersion, "Read its changelog.");
            var restarts = change.Hosts.Any(host => host.Update is HostUpdate.Restart or HostUpdate.Replace);
            yield return restarts ? update : update with { Task = $"Review {update.Subject}, which restarts nothing" };
        }

        foreach (var setting in ForSettings(bundle?.Meanings.Settings ?? []))
            yield return setting;
        foreach (var files in ForFiles(bundle?.Meanings.Others ?? [], DiffersFromCommit))
            yield return files;
        foreach (var files in ForFiles([.. FileCauses.FindUnexplained(change, objects)]))
            yield return files;
        foreach (var secrets in change.Secrets.SelectMany(ForSecrets))
            yield return secrets;
    }

    private UncheckedChange ForVersion(string old, string advice) =>
        new(
            text.Format($"ConsulGen {old} -> {Manifest.OwnVersion}"),
            $"Another version can deploy the same inventory in another way. {advice}",
            SourceSpan.None
        );

    /// <summary>Names each setting once, with all its hosts.</summary>
    private IEnumerable<UncheckedChange> ForSettings(List<ChangedSetting> settings)
    {
        var keys = settings.GroupBy(setting => setting.Key).ToList();
        foreach (var key in keys.Take(MaxSettings))
        {
            var variants = key.GroupBy(setting => string.Join('\n', ListLines(setting))).ToList();
            List<string> lines = [.. variants.Take(MaxVariants).SelectMany(Describe)];
            if (variants.Count > MaxVariants)
                lines.Add($"@ and other values on {NameHosts(variants.Skip(MaxVariants).SelectMany(equal => equal))}");
            var subject = text.Format($"{key.Key.Truncate(200)} on {NameHosts(key)}");
            yield return new UncheckedChange(subject, DiffersFromCommit, SourceSpan.None) { Lines = [.. lines] };
        }

        if (keys.Count > MaxSettings)
        {
            var names = HostNames.Short(keys.Skip(MaxSettings).Select(key => key.Key.Truncate(200)));
            var subject = text.Format($"{Quantity.Format(keys.Count - MaxSettings, "more setting")}: {names}");
            yield return new(subject, $"{DiffersFromCommit} Review them with `git diff`.", SourceSpan.None);
        }

        IEnumerable<string> Describe(IEnumerable<ChangedSetting> equal) =>
            [
                text.Format($"@ {NameHosts(equal)}:{equal.First().File.Path.Truncate(200)}"),
                .. FileDifference.Shorten(ListLines(equal.First()), text),
            ];

        string NameHosts(IEnumerable<ChangedSetting> all) =>
            PlanText.Describe(all.Select(setting => setting.File.Host!).DistinctBy(host => host.BundlePath), change);
    }

    private List<string> ListLines(ChangedSetting setting)
    {
        var splits = new[] { setting.Old, setting.New }.Any(v => v is ListValue && text.Format(v).Length > MaxValue);
        return FileDifference.Compare(Write(setting.Old), Write(setting.New));

        string Write(Value? value) =>
            value switch
            {
                null => "",
                ListValue list when splits =>
                    string.Join('\n', list.Items.Select(item => $"{setting.Key}[] = {text.Format(item)}")),
                _ => $"{setting.Key} = {text.Format(value)}",
            };
    }

    /// <summary>Describes the changed files. Each path is shown once before any is shown again.</summary>
    public IEnumerable<UncheckedChange> ForFiles(List<UnexplainedFile> files, string reason = HasUnknownCause)
    {
        var variants = files
            .GroupBy(file => file.Path)
            .SelectMany(samePath => samePath.GroupBy(file => string.Join('\n', ListLines(file))).Index())
            .OrderBy(variant => (variant.Item.First().IsForEngine, variant.Index))
            .Select(variant => variant.Item.ToList())
            .ToList();
        foreach (var equal in variants.Take(MaxFiles))
        {
            var hosts = equal.Select(file => file.Host).OfType<Host>().ToList();
            var place = hosts.Count == 0 ? "" : $" on {PlanText.Describe(hosts, change)}";
            yield return new UncheckedChange(text.Format(equal[0].Path.Truncate(200) + place), reason, SourceSpan.None)
            {
                Lines = FileDifference.Shorten(ListLines(equal[0]), text),
            };
        }

        var others = variants.Skip(MaxFiles).SelectMany(variant => variant).ToList();
        if (others.Count > 0)
        {
            var paths = HostNames.Short(others.Select(file => file.Path.Truncate(200)).Distinct());
            var subject = text.Format($"{Quantity.Format(others.Count, "more file")}: {paths}");
            yield return new UncheckedChange(subject, $"{reason} Review them with `git diff`.", SourceSpan.None);
        }
    }

    private List<string> ListLines(UnexplainedFile file)
    {
        var ofHost = file.Host is null ? [] : change.New.GetCustomFiles(file.Host);
        var own = ofHost.FirstOrDefault(custom => custom.File.Path == file.Path);

        // Hide the lines of a removed file, because nothing says whether it was private.
        if (file.New == "")
            return ["- (the whole file)"];
        var isAligned = own is null && FileDifference.IsHcl(file.Path);
        return own is { IsHidden: true } ? [] : FileDifference.Compare(file.Old, file.New, isAligned);
    }

    private IEnumerable<UncheckedChange> ForSecrets(SecretsChange secrets)
    {
        var changed = secrets.Entries.FindAll(entry => entry.Kind == DifferenceKind.Changed);
        var own = changed.FindAll(entry => entry is { ReplacesValue: true, Reference.GroupOrFile: SecretFiles.Values });
        if (own.Count > 0)
            yield return Create(own, "Only its users know whether the new value works. It can restart agents.");

        if (secrets.ListFileMismatches() is [_, ..] mismatches)
            yield return Create(
                mismatches,
                "Its file and the index don't change together. A new Vault password does that, but so does a wrong "
                    + $"merge. To tell, run `{secrets.SecretsCommand} --check --vault-password-file FILE`."
            );
        if (secrets.Returning is null)
            yield return Create(
                [.. secrets.Added.Select(secrets.Find)],
                "This shallow clone doesn't show whether an earlier commit has removed the same value, which "
                    + "`apply` would refuse. Run `git fetch --unshallow`."
            );

        var ca = secrets.Find(SecretReference.Ca);
        if (ca is { ReplacesValue: true, Old.Previous: null, New.Previous: null })
            yield return Create([ca], "This is no step of a rotation. Check which CAs the hosts will trust.");
        if (secrets.New is not null && secrets.Find(SecretReference.CaKey) is { Old: not null, New: null } key)
            yield return Create([key], "Without it, ConsulGen can neither issue nor renew certificates.");

        if (changed.Count > 0 && change.New.Pools.Any(pool => secrets.Datacenters.Contains(pool.Datacenter)))
            yield return Create(
                changed,
                "No deployment reaches a pool. Follow \"Rotate secrets\" in docs/integrations/pools.md."
            );

        UncheckedChange Create(List<EntryChange> entries, string reason) =>
            new(text.Format($"secret {secrets.Describe(entries.Select(e => e.Reference))}"), reason, secrets.Span);
    }
}
