using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>Reads the inventory's <c>apps</c>, and checks their options against their presets.</summary>
internal sealed class AppReader(FindingBag findings)
{
    private const int MaxNameLength = 31;

    private static readonly ImmutableArray<string> CommonKeys =
    ["files", "policies", "policy", "preset", "registers", "roles", "uses"];

    private readonly AppTemplateReader _templates = new(findings);

    /// <param name="declared">The host's block, after inheritance.</param>
    /// <returns>Without the apps that have errors.</returns>
    public ImmutableArray<App> Read(MapValue declared, Placeholders placeholders)
    {
        if (declared.IsEmpty)
            return [];
        var apps = Merge.Prune(placeholders.Expand(declared, "apps")).Entries.Select(Read).OfType<App>();
        return [.. apps.Select(app => _templates.AddTo(app, placeholders))];
    }

    private App? Read(Entry entry)
    {
        // The schema check reports other types.
        if (entry is not (var name, var span, MapValue settings))
            return null;
        var before = findings.Findings.Count;
        if (name.Length > MaxNameLength || !NamePatterns.IsDatacenter(name))
            findings.Add(
                "invalid-name",
                span,
                $"`{name.Truncate()}` can't be the name of an app.",
                "Use up to 31 lower-case letters, digits, `-` and `_`. Begin with a letter or digit."
            );
        if (AppPreset.Find(entry) is not { } preset)
        {
            findings.Add(
                "value-not-allowed",
                settings["preset"]!.Span,
                $"There is no preset `{settings.Text("preset")!.Truncate()}`.",
                Suggestion.DescribeChoices(settings.Text("preset")!, [.. AppPreset.All.Keys])
            );
            return null;
        }

        string[] known = [.. CommonKeys, .. preset.Options.Entries.Select(e => e.Key)];
        foreach (var other in settings.Entries.Where(e => !known.Contains(e.Key)))
            findings.Add(
                "unknown-key",
                other.KeySpan,
                $"The preset `{preset.Name}` has no key `{other.Key.Truncate()}`.",
                Suggestion.DescribeChoices(other.Key, known)
            );
        var options = MapValue.Derived(preset.Options.Entries.Select(o => (o.Key, ReadOption(entry, o))));
        return findings.Findings.Count > before ? null : new App(name, span, preset, Merge.Maps(settings, options));
    }

    private Value ReadOption(Entry app, Entry option)
    {
        var definition = (MapValue)option.Value;
        var takesName = definition.Flag("defaults_to_name") is true && Matches(app.Key);
        var fallback = takesName ? ScalarValue.From(app.Key) : definition["default"];
        var expected = definition.Text("expected") ?? "the name of a user";
        if (((MapValue)app.Value)[option.Key] is not { } value)
        {
            if (fallback is null)
                findings.Add(
                    "missing-key",
                    app.KeySpan,
                    $"The app `{app.Key.Truncate()}` has no `{option.Key}`.",
                    option.Key == "user" && Suggestion.For(app.Key, AppPreset.All.Keys) is { } close
                        ? $"Did you mean the preset `{close}`?"
                        : $"Set `{option.Key}` to {expected}."
                );
            return AppPreset.MoveTo(fallback ?? MapValue.Empty, new(app.KeySpan, new(LevelKind.App, app.Key)));
        }

        var items = fallback is ListValue ? (value as ListValue)?.Items : [value];
        if (items?.All(item => item is ScalarValue scalar && Matches(scalar.Spelling)) is not true)
            findings.Add(
                "value-not-allowed",
                value.Span,
                $"This value is not allowed for `{option.Key}`.",
                $"Set it to {expected}."
            );
        return value;

        bool Matches(string text) =>
            definition.Text("pattern") is { } pattern
                ? Regex.IsMatch(text, $@"^({pattern})\z", RegexOptions.None, TimeSpan.FromSeconds(5))
                : NamePatterns.IsAccount(text);
    }
}
