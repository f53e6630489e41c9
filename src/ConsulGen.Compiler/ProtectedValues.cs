using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Compiler;

/// <summary>Lists what an inventory reads from files that the team protects.</summary>
internal static partial class ProtectedValues
{
    /// <param name="origins">Null if nobody can ask Git. Only an export's own marks count then.</param>
    public static ImmutableArray<ProtectedValue> List(
        InventoryFiles input,
        InventoryDocument document,
        ReferencedFiles files,
        ISecretOrigins? origins
    )
    {
        var values = document.ListProtectedVariables(path => origins?.FindProtection(path)).ToList();
        if (origins is null)
            return [.. values];
        var lists = document.HostLists.Select(list => list.Location).ToHashSet();
        foreach (var (file, name) in files.Names.Where(file => !lists.Contains(file.Key.Location)))
            if (origins.FindProtection(file.Location) is { } protection)
                values.Add(FromFile(file, name, protection, document.Trees.GetValueOrDefault(file)));

        // A single file that Git ignores is only a trial, so most inventories work where Git isn't installed.
        if (input.Sources is [var only] && !origins.MayHaveFilter(only.Location))
            return [.. values];
        var own = input.Sources.ToDictionary(file => file, file => origins.FindProtection(file.Location));
        // An inventory that Git ignores as a whole is only a trial.
        if (own.Values.All(protection => protection?.Kind == ProtectionKind.Ignored))
            return [.. values];
        foreach (var (file, protection) in own)
            if (protection is not null && document.Trees.GetValueOrDefault(file) is { Entries: [var first, ..] } tree)
                values.Add(FromFile(file, first.Key.Span, protection, tree));
        return [.. values];
    }

    /// <summary>Marks the custom files that have one of the values, so that plans hide their text.</summary>
    public static Topology MarkFiles(Topology topology, ImmutableArray<ProtectedValue> values)
    {
        if (values.IsEmpty)
            return topology;
        var files = new Dictionary<string, ImmutableArray<ExpandedFile>>();
        foreach (var host in topology.Managed.Hosts)
            files[host.BundlePath] =
            [
                .. from file in topology.GetCustomFiles(host)
                select file with { IsProtected = values.Any(value => Reaches(value, file)) },
            ];
        return topology.With(files);
    }

    /// <summary>Whether a custom file has the value as its source, or its template reads it.</summary>
    public static bool Reaches(ProtectedValue value, ExpandedFile own) =>
        IsSourceOf(value, own.File) || value.IsReadBy(own.Template);

    public static bool IsSourceOf(ProtectedValue value, CustomFile file) =>
        value.Location is { } location
        && !file.IsInline
        && ReferencedFiles.Resolve(file.Source.Text, file.Source.Span) == location;

    /// <param name="settings">Null unless it is a part of the inventory, which can reach each file in any form.</param>
    private static ProtectedValue FromFile(SourceText file, SourceSpan name, Protection protection, YamlNode? settings)
    {
        var help = protection.Kind == ProtectionKind.Ignored
            ? "If it has a secret, put it on the host with your own tools. Otherwise, add it with `git add --force`, "
                + "because a fresh clone needs it too."
            : "Put its secrets on the host with your own tools, or give the generated files the same filter in "
                + $"`.gitattributes`. {SecretInBundle.FalseAlarm}";
        // A condition can leave out any line of a template.
        var texts = LiquidTag().IsMatch(file.Text) ? LiquidTag().Replace(file.Text, "\n").Split('\n') : [file.Text];
        return new(protection, SecretInBundle.Rule, name, $"{protection.Describe(file.Path)}, but its content", help)
        {
            Location = file.Location,
            Texts = [.. settings is null ? texts : ListScalars(settings)],
            Traces = settings is null ? [.. texts.Select(ProtectedValue.FindTrace).Where(trace => trace != "")] : [],
        };
    }

    private static IEnumerable<string> ListScalars(YamlNode node) =>
        node switch
        {
            YamlMapping map => map.Entries.SelectMany(entry => ListScalars(entry.Value)),
            YamlSequence list => list.Items.SelectMany(ListScalars),
            YamlScalar scalar => [scalar.Text],
        };

    [GeneratedRegex(@"\{\{[^{}]{0,500}\}\}|\{%[^{}]{0,500}%\}")]
    private static partial Regex LiquidTag();
}
