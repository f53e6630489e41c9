using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>Reads a host's firewall and backup blocks. Hosts of a group share the results.</summary>
internal sealed class HostTasksReader(FindingBag findings)
{
    private const int MinutesPerYear = 60 * 24 * 365;

    private readonly NetworkListReader _sources = new(findings);
    private readonly Dictionary<MapValue, Backup> _backups = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<MapValue, Firewall?> _firewalls = new(ReferenceEqualityComparer.Instance);

    /// <param name="declared">The host's <c>firewall</c>.</param>
    public Firewall? Firewall(MapValue declared, Placeholders placeholders) =>
        declared.IsEmpty ? null : placeholders.Read(declared, "firewall", _firewalls, ReadFirewall);

    /// <param name="declared">The host's <c>backup</c>. An empty block in the inventory means the defaults.</param>
    public Backup? Backup(MapValue declared, Placeholders placeholders) =>
        declared.IsEmpty && !declared.Span.Exists
            ? null
            : placeholders.Read(declared, "backup", _backups, block => ReadBackup(block, declared.Span));

    private Backup ReadBackup(MapValue block, SourceSpan span)
    {
        var defaults = new Backup(span);
        var seconds = GoDuration.Seconds(block.Text("every")) ?? 0;
        ImmutableArray<string> after = [.. block["after"].ListItems<ScalarValue>().Select(word => word.Spelling)];
        return defaults with
        {
            Source = block,
            EveryMinutes = seconds >= 60 ? (int)Math.Min(seconds / 60, MinutesPerYear) : defaults.EveryMinutes,
            Keep = block.PositiveNumber("keep") ?? defaults.Keep,
            Dir = Path("dir") ?? defaults.Dir,
            TokenFile = Path("token_file"),
            TextfileDir = Path("textfile_dir") ?? defaults.TextfileDir,
            // Without a copy elsewhere, losing the leader would lose all snapshots.
            OnEveryServer = block.Text("run_on") is { } runOn ? runOn == "all" : after.IsEmpty,
            After = after,
        };

        string? Path(string key)
        {
            if (block[key] is not ScalarValue { Kind: ScalarKind.String } value)
                return null;
            if (NamePatterns.IsAbsolutePath(value.Text))
                return value.Text.TrimEnd('/');
            findings.Add(
                "invalid-path",
                value.Span,
                $"`{value.Text.Truncate()}` is not a valid value for `backup.{key}`.",
                NamePatterns.PathHelp
            );
            return null;
        }
    }

    private Firewall? ReadFirewall(MapValue block)
    {
        var tool = SettingWords.Parse<FirewallTool>(block.Text(LevelKey.FirewallTool));
        var allowed = block
            .Map("allow")
            .Entries.Select(e => new AllowedSources(
                e.Key,
                _sources.Read("firewall.allow." + e.Key, e.Value, AllowedSources.Anyone),
                e.KeySpan
            ))
            .ToImmutableArray();
        return tool is null ? null : new Firewall(tool.Value, block, allowed);
    }
}
