namespace ConsulGen.Core;

/// <summary>Reads a host's firewall and backup blocks. Hosts of a group share the results.</summary>
internal sealed class HostTasksReader(FindingBag findings)
{
    /// <summary>In minutes.</summary>
    private const int Year = 60 * 24 * 365;

    private readonly SourceReader _sources = new(findings);
    private readonly Dictionary<MapValue, Backup> _backups = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<MapValue, Firewall?> _firewalls = new(ReferenceEqualityComparer.Instance);

    /// <param name="declared">The host's <c>firewall</c>.</param>
    public Firewall? Firewall(MapValue declared, Placeholders placeholders) =>
        declared.IsEmpty ? null : placeholders.Read(declared, _firewalls, ReadFirewall);

    /// <param name="declared">The host's <c>backup</c>. An empty block in the inventory means the defaults.</param>
    public Backup? Backup(MapValue declared, Placeholders placeholders) =>
        declared.IsEmpty && !declared.Span.Exists
            ? null
            : placeholders.Read(declared, _backups, block => ReadBackup(block, declared.Span));

    private Backup ReadBackup(MapValue block, SourceSpan span)
    {
        var usual = new Backup(span);
        return usual with
        {
            Source = block,
            EveryMinutes = GoDuration.Seconds(block.Text("every")) is >= 60 and var seconds
                ? (int)Math.Min(seconds / 60, Year)
                : usual.EveryMinutes,
            Keep = block.Number("keep") is > 0 and var keep ? keep : usual.Keep,
            Dir = Path("dir") ?? usual.Dir,
            TokenFile = Path("token_file"),
            TextfileDir = Path("textfile_dir") ?? usual.TextfileDir,
            OnEveryServer = block.Text("run_on") == "all",
            After = [.. block["after"].ListItems<ScalarValue>().Select(word => word.Spelling)],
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
        FirewallTool? tool = block.Text(LevelKey.FirewallTool) switch
        {
            "nftables" => FirewallTool.Nftables,
            "firewalld" => FirewallTool.Firewalld,
            "ufw" => FirewallTool.Ufw,
            _ => null, // which the schema reports
        };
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

/// <summary>Reads addresses and networks from which connections are allowed: one or a list.</summary>
internal sealed class SourceReader(FindingBag findings)
{
    /// <param name="key">For findings.</param>
    /// <param name="word">A word that is allowed besides addresses.</param>
    public ImmutableArray<string> Read(string key, Value? value, string? word = null)
    {
        IEnumerable<Value> items =
            value is ListValue list ? list.Items
            : value is null ? []
            : [value];
        var sources = ImmutableArray.CreateBuilder<string>();
        foreach (var item in items.OfType<ScalarValue>().Where(i => i.Kind != ScalarKind.Null))
        {
            if (Network.IsValid(item.Text))
                sources.Add(item.Text);
            else if (item.Text == word)
                sources.Add(word);
            else
                findings.Add(
                    "invalid-address",
                    item.Span,
                    $"`{item.Text.Truncate()}` in `{key}` "
                        + (
                            !Network.IsCidr(item.Text) ? "is not an IP address or a network."
                            : item.Text.EndsWith("/0", StringComparison.Ordinal)
                                ? "means all addresses, because its prefix length is 0."
                            : "could mean one host or its whole network."
                        ),
                    item.Text.Contains('/', StringComparison.Ordinal)
                        ? "For one host, write only its address. For a network, write its first address and its "
                            + $"prefix length, such as `{ExampleNetwork(item.Text)}`."
                        : "Use an IP address, or a network such as `10.0.0.0/8`."
                            + (word is null ? "" : $" To allow everyone, use `{word}`.")
                );
        }

        return sources.ToImmutable();

        static string ExampleNetwork(string text) =>
            text.Contains(':', StringComparison.Ordinal) ? "2001:db8::/64" : "10.0.1.0/24";
    }
}
