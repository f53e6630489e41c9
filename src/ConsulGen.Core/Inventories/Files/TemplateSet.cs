using System.Collections.Concurrent;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// The templates of a bundle: each <c>NAME.liquid</c> of this project, or the file that the inventory's
/// <c>templates</c> names instead. In both, a line with only one tag prints nothing.
/// </summary>
public sealed class TemplateSet
{
    public const string Rule = "invalid-template";

    private const string ResourcePrefix = "templates/";

    /// <summary>A full cache starts again, so that it stays small if each host has another file.</summary>
    private const int MaxCachedFiles = 1024;

    private static readonly string[] WithoutHost = ["README.md", "alerts.md", "alerts.yml"];

    private static readonly ConcurrentDictionary<string, Template> Parsed = [];

    private readonly Dictionary<string, OwnTemplate> _replacements;

    private TemplateSet(Dictionary<string, OwnTemplate> replacements) => _replacements = replacements;

    public static TemplateSet BuiltIn { get; } = new([]);

    /// <summary>What the team's templates see beside their models. Empty except after <see cref="ForHost"/>.</summary>
    private MapValue Variables { get; init; } = MapValue.Empty;

    /// <summary>The variables of each host, by its path in the bundle.</summary>
    private MapValue Hosts { get; init; } = MapValue.Empty;

    /// <summary>The files that hosts share. Null except after <see cref="WithCache"/>.</summary>
    private ConcurrentDictionary<(object Inputs, WrittenValue Variables), Lazy<object>>? Cache { get; init; }

    /// <summary>The entries of <c>templates</c> that are <c>false</c>.</summary>
    public ImmutableArray<Entry> LeftOut { get; private init; } = [];

    /// <summary>Whether the inventory replaces or leaves out a template.</summary>
    public bool IsCustomized => _replacements.Count > 0 || !LeftOut.IsEmpty;

    /// <summary>Whether the team has its own template for a file that belongs to no host.</summary>
    public bool ReplacesClusterFiles => WithoutHost.Any(IsReplaced);

    /// <summary>Whether the team has its own template for a file of hosts.</summary>
    public bool ReplacesHostFiles => _replacements.Count > WithoutHost.Count(IsReplaced);

    /// <summary>The names of the built-in templates, in ordinal order.</summary>
    public static IEnumerable<string> Names => Resources.List(ResourcePrefix);

    /// <param name="name">One of <see cref="Names"/>.</param>
    public static string BuiltInText(string name) => Resources.Text(ResourcePrefix + name);

    /// <summary>Reads the inventory's templates, and reports unknown names and syntax errors.</summary>
    /// <param name="files">The inventory's <c>templates</c>.</param>
    public static TemplateSet Read(MapValue files, ReferencedFiles read, FindingBag findings)
    {
        var replacements = new Dictionary<string, OwnTemplate>();
        foreach (var entry in files.Entries)
        {
            var (name, span, value) = entry;
            if (!Names.Contains(name))
            {
                findings.Add(
                    Rule,
                    span,
                    $"There is no built-in template `{name.Truncate()}`.",
                    Suggestion.Ask(name, Names) ?? "To list them, run `consulgen template`."
                );
                continue;
            }

            if (files.Flag(name) is true)
                findings.Add(Rule, value.Span, "`true` names no template.", "For the built-in one, remove this key.");
            if (value is not ScalarValue { Kind: ScalarKind.String } file)
                continue;
            if (read.ReadContent(file, Rule, findings) is not { } source)
                continue;
            var (template, problem) = Template.Parse(source.Text, dropsTagLines: true);
            if (template is not null)
                replacements[name] = new OwnTemplate(entry, source, template);
            else
                findings.Add(OwnTemplate.Describe(name, source, AddAlertHelp(name, source, problem!)));
            // A model's own `role` or `hosts` can have other values.
            if (template is not null && !LoadBuiltIn(name).Uses("role") && !LoadBuiltIn(name).Uses("hosts"))
                foreach (var mistake in ComparedNames.FindMistakes(template))
                    findings.Add(OwnTemplate.Describe(name, source, mistake));
        }

        return new(replacements) { LeftOut = [.. FindLeftOut(files)] };
    }

    /// <summary>The entries of the inventory's <c>templates</c> that set a built-in one to <c>false</c>.</summary>
    public static IEnumerable<Entry> FindLeftOut(MapValue files) =>
        files.Entries.Where(entry => files.Flag(entry.Key) is false && Names.Contains(entry.Key));

    /// <summary>Reports the problems of the team's templates, after all of their files have been rendered.</summary>
    internal void Report(FindingBag findings)
    {
        foreach (var template in _replacements.Values)
            template.Report(findings);
    }

    internal TemplateSet WithHosts(MapValue hosts) => new(_replacements) { Hosts = hosts, LeftOut = LeftOut };

    /// <summary>A copy with an empty cache, or without any. Both render the same files.</summary>
    internal TemplateSet WithCache(bool isOn = true) =>
        new(_replacements) { Hosts = Hosts, LeftOut = LeftOut, Cache = isOn ? [] : null };

    /// <summary>The templates for the files of the host that has this path in the bundle.</summary>
    internal TemplateSet ForHost(string path) => new(_replacements) { Variables = Hosts.Map(path), Cache = Cache };

    /// <summary>Whether both have the same templates, and give them the same variables of a host.</summary>
    internal bool IsSameAs(TemplateSet other) =>
        _replacements.Count == other._replacements.Count
        && _replacements.All(own =>
            own.Value.Source.Text == other.FindReplacement(own.Key)?.Text
            && ListUsedVariables(own.Key) == other.ListUsedVariables(own.Key)
        );

    /// <summary>A host's variables whose names occur in one of the team's templates.</summary>
    /// <param name="path">The host's path in the bundle.</param>
    public MapValue ListMentionedVariables(string path) =>
        MapValue.Sorted(
            from variable in Hosts.Map(path).Entries
            where _replacements.Values.Any(own => own.Source.Text.Contains(variable.Key, StringComparison.Ordinal))
            select variable
        );

    /// <summary>A hash of each replaced template, and false for each that is left out.</summary>
    public MapValue Hashes() =>
        MapValue.Derived(
            _replacements
                .Select(r => (r.Key, (Value)ScalarValue.From(new Content(r.Value.Source.Text).Hash[..8])))
                .Concat(LeftOut.Select(entry => (entry.Key, entry.Value)))
        );

    public bool IsLeftOut(string name) => LeftOut.Any(entry => entry.Key == name);

    /// <summary>The team's own file for a template, or null if the built-in one is used.</summary>
    public SourceText? FindReplacement(string name) => _replacements.GetValueOrDefault(name)?.Source;

    /// <summary>Parses each template once.</summary>
    internal static Template LoadBuiltIn(string name) => Parsed.GetOrAdd(name, ParseBuiltIn);

    internal bool IsReplaced(string name) => _replacements.ContainsKey(name);

    /// <summary>Renders a built-in template, or the file that the inventory names instead.</summary>
    /// <param name="escape">How values are printed in the file's syntax, such as <see cref="Escapes.Word"/>.</param>
    /// <param name="model">An <see cref="ITemplateModel"/>, or a <see cref="MapValue"/>.</param>
    internal string Render(string name, Func<string, string> escape, object model)
    {
        if (_replacements.TryGetValue(name, out var own))
            return own.Render(model, escape, Variables);
        var (text, problems) = LoadBuiltIn(name).Render(model, escape, limits: null);
        return problems is [var first, ..] ? throw new InvalidOperationException($"{name}: {first.Message}") : text;
    }

    /// <summary>Whether the inventory has its own template of this name, and that uses the variable.</summary>
    internal bool OwnTemplateUses(string name, string variable) =>
        _replacements.GetValueOrDefault(name)?.Template.Uses(variable) is true;

    /// <summary>
    /// Renders a file once for all hosts with equal inputs. The team's template can also read variables of the host, so
    /// those that it names are part of the key.
    /// </summary>
    internal TFile RenderOnce<TFile>(IFileInputs<TFile> inputs)
        where TFile : class
    {
        if (Cache is null)
            return inputs.Render(this);
        var key = (inputs, ListUsedVariables(inputs.Template));
        if (Cache.TryGetValue(key, out var known))
            return (TFile)known.Value;
        if (Cache.Count >= MaxCachedFiles)
            Cache.Clear();
        return (TFile)Cache.GetOrAdd(key, new Lazy<object>(() => inputs.Render(this))).Value;
    }

    /// <inheritdoc cref="RenderOnce{TFile}(IFileInputs{TFile})"/>
    /// <param name="model">A record. Its lists are <see cref="EquatableList{T}"/>s.</param>
    internal Content RenderOnce<TModel>(string name, Func<string, string> escape, TModel model)
        where TModel : ITemplateModel, IEquatable<TModel> => RenderOnce(new TemplateInputs(name, escape, model));

    /// <summary>Reports that the text from a template isn't what its emitter needs.</summary>
    internal void Reject(string name, string message) => Reject(name, new TemplateProblem(message, 0, 1));

    internal void Reject(string name, TemplateProblem problem)
    {
        if (!_replacements.TryGetValue(name, out var own))
            throw new InvalidOperationException($"{name}: {problem.Message}");
        own.Reject(problem);
    }

    /// <summary>The host's variables that a template names. A built-in template gets none.</summary>
    private WrittenValue ListUsedVariables(string name) =>
        _replacements.TryGetValue(name, out var own)
            ? new(MapValue.Sorted(Variables.Entries.Where(variable => own.Template.Uses(variable.Key))))
            : default;

    /// <summary>Prometheus's own templates, such as <c>{{ $labels.node }}</c>, have Liquid's braces.</summary>
    private static TemplateProblem AddAlertHelp(string name, SourceText source, TemplateProblem problem) =>
        name == "alerts.yml" && Regex.IsMatch(source.Line(problem.SpanIn(source).Line), @"\{\{[^}]*(\$\w| \.[A-Z])")
            ? problem with
            {
                Help = "Put Prometheus's braces between `{% raw %}` and `{% endraw %}`. Or use no template: "
                    + OwnPrometheusFiles.AlertHelp,
            }
            : problem;

    private static Template ParseBuiltIn(string name)
    {
        var (template, problem) = Template.Parse(BuiltInText(name), dropsTagLines: true);
        return template ?? throw new InvalidOperationException($"{name}, at {problem?.Offset}: {problem?.Message}");
    }
}
