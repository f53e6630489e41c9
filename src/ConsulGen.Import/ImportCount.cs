using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>What became of the settings that an import read.</summary>
/// <param name="Settings">In configuration files and in commands.</param>
/// <param name="Files">With at least one of these settings.</param>
/// <param name="ToCheck">Settings that the inventory doesn't have. A note names each of them, or its file.</param>
public sealed record ImportCount(int Settings, int Files, int ToCheck)
{
    /// <summary>
    /// Counts the imported settings. Also adds a finding for each setting that is neither in a host nor in another
    /// finding.
    /// </summary>
    public static ImportCount Create(
        IReadOnlyCollection<ConfigFile> files,
        IReadOnlyCollection<Launch> launches,
        ImmutableArray<ImportedHost> hosts,
        FindingBag findings
    )
    {
        var imported = new HashSet<(string, int, int)>();
        foreach (var host in hosts)
        {
            AddPositions(host.Agent, imported);
            AddPositions(host.Services, imported);
        }

        var reported = findings
            .Findings.Where(f => ImportRules.SeverityOf(f.Rule) > Severity.Info)
            .Select(f => Position(f.Span))
            .ToHashSet();
        var owners = hosts
            .SelectMany(h => h.Found.Files.Select(f => (File: f, Host: h)))
            .ToLookup(o => o.File, o => o.Host, (IEqualityComparer<ConfigFile>)ReferenceEqualityComparer.Instance);
        var counted = new HashSet<(string Path, int Line, int Column)>();
        var toCheck = 0;
        foreach (var file in files)
            foreach (var setting in file.Settings)
            {
                // A file can be imported twice, but each of its settings counts once.
                if (!counted.Add(Position(setting.Key)))
                    continue;
                if (setting.Values.Append(setting.Key).Any(p => imported.Contains(Position(p))))
                    continue;
                if (IsRepeated(file, setting, owners[file]))
                    continue;
                toCheck++;
                var spans = setting.Around.Concat(setting.Values).Append(setting.Key);
                var hasFinding = spans.Any(span => reported.Contains(Position(span)));
                if (!hasFinding && owners[file].Any())
                    findings.Add(
                        ImportRules.Overridden,
                        setting.Key,
                        $"This `{TruncatedText.Truncate(setting.Name)}` has no effect, because another file or the "
                            + "command sets it again. The inventory doesn't have it.",
                        "If the files configure different agents, move each to its own directory."
                    );
            }

        var (flags, lostFlags) = CountFlags(launches, hosts);
        return new ImportCount(
            counted.Count + flags,
            counted.Select(c => c.Path).Concat(launches.Select(l => l.Source.Path)).Distinct().Count(),
            toCheck + lostFlags
        );
    }

    private static (int All, int Lost) CountFlags(IEnumerable<Launch> launches, ImmutableArray<ImportedHost> hosts)
    {
        var flags = 0;
        var lost = 0;
        var started = hosts
            .Where(h => h.Found.Launch is not null)
            .ToLookup(h => h.Found.Launch!, (IEqualityComparer<Launch>)ReferenceEqualityComparer.Instance);
        foreach (var launch in launches)
        {
            var host = started[launch].FirstOrDefault();
            var command = launch.Command;
            MapValue[] sources = [command.Lists, command.Values, .. command.Fragments.Select(f => f.Config)];
            foreach (var flag in sources.SelectMany(Setting.FindAll))
            {
                if (!flag.Key.Exists)
                    continue;
                flags++;
                var others = AgentKeys.Instance.Find(flag.Name) is { } key ? KeySpellings.FindAlternatives(key) : [];
                if (others.Select(k => k.Path).Append(flag.Name).All(path => host?.Agent.At(path.Split('.')) is null))
                    lost++;
            }
        }

        return (flags, lost);
    }

    private static (string Path, int Line, int Column) Position(SourceSpan span) => (span.Path, span.Line, span.Column);

    private static void AddPositions(Value value, HashSet<(string, int, int)> places)
    {
        if (value.Span.Exists && value is not MapValue)
            places.Add(Position(value.Span));
        switch (value)
        {
            case MapValue map:
                foreach (var entry in map.Entries)
                {
                    if (entry.KeySpan.Exists && entry.Value is not MapValue { IsEmpty: false })
                        places.Add(Position(entry.KeySpan));
                    AddPositions(entry.Value, places);
                }

                break;
            case ListValue list:
                foreach (var item in list.Items)
                    AddPositions(item, places);
                break;
        }
    }

    /// <summary>The host has the same value from another place, or a service has it as its key.</summary>
    private static bool IsRepeated(ConfigFile file, Setting setting, IEnumerable<ImportedHost> hosts)
    {
        var found = Find(file.Config, Position(setting.Key), []);
        if (found is null)
            return false;
        var (path, value) = found.Value;
        if (hosts.Any(host => ValueComparison.AreEqual(value, host.Agent.At([.. path]))))
            return true;
        if (path is not ["services" or "service", "id" or "name"] || value is not ScalarValue name)
            return false;
        var services = hosts.SelectMany(host => host.Services.Entries);
        return services.Any(service => service.Key == name.Text || service.Key == name.Text.TrimEnd('+'));
    }

    private static (ImmutableArray<string> Path, Value Value)? Find(
        MapValue map,
        (string, int, int) place,
        ImmutableArray<string> around
    )
    {
        foreach (var entry in map.Entries)
        {
            if (Position(entry.KeySpan) == place)
                return ([.. around, entry.Key], entry.Value);
            IEnumerable<MapValue> inner = entry.Value switch
            {
                MapValue block => [block],
                ListValue list => list.Items.OfType<MapValue>(),
                ScalarValue or SecretValue or PendingMerge => [],
            };
            foreach (var block in inner)
                if (Find(block, place, [.. around, entry.Key]) is { } found)
                    return found;
        }

        return null;
    }
}
