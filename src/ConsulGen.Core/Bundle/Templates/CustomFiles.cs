namespace ConsulGen.Core;

/// <summary>Renders the custom files of the inventory.</summary>
public sealed class CustomFiles
{
    public const string Rule = "invalid-custom-file";

    /// <summary>
    /// The limit of template steps for all files together, which take a few seconds, and for each file.
    /// </summary>
    private const int MaxSteps = 20_000_000;
    private const int EnoughSteps = 2_000;

    private readonly Topology _topology;
    private readonly TemplateReader? _read;
    private readonly FindingBag _findings;
    private readonly int _steps;
    private readonly ListValue _datacenters;
    private readonly Dictionary<string, ListValue> _servers;

    /// <summary>By name and position. Null for a template that can't be used.</summary>
    private readonly Dictionary<(string Name, SourceSpan Span), (SourceText? Text, Template Template)?> _templates =
    [];
    private long _characters;

    private CustomFiles(Topology topology, int files, TemplateReader? read, FindingBag findings)
    {
        (_topology, _read, _findings) = (topology, read, findings);
        _steps = Math.Max(EnoughSteps, MaxSteps / files);
        _datacenters = new ListValue([.. topology.Datacenters.Select(Datacenter)]);
        _servers = topology.Datacenters.ToDictionary(
            d => d.Name,
            d => ListValue.From(d.Servers.Select(s => s.Address)),
            StringComparer.Ordinal
        );
    }

    /// <summary>Adds the rendered files to the topology.</summary>
    public static Topology RenderAll(Topology topology, TemplateReader? read, FindingBag findings)
    {
        var hosts = topology.Managed.Hosts.Where(h => !h.CustomFiles.IsEmpty).ToList();
        if (hosts.Count == 0 && topology.ReadmeTemplate is null)
            return topology;
        var files = new CustomFiles(topology, hosts.Sum(h => h.CustomFiles.Length) + 1, read, findings);
        var expanded = new Dictionary<string, ImmutableArray<ExpandedFile>>(StringComparer.Ordinal);
        foreach (var host in hosts)
            expanded[host.BundlePath] = [.. host.CustomFiles.Select(f => files.Expand(f, host)).OfType<ExpandedFile>()];
        return topology.With(expanded, topology.ReadmeTemplate is { } page ? files.Expand(page, null)?.Text : null);
    }

    /// <param name="host">Null for the bundle's README.</param>
    private ExpandedFile? Expand(CustomFile file, Host? host)
    {
        if (_characters > Limits.OwnFilesText || TemplateOf(file) is not var (source, template))
            return null;
        var problems = new List<TemplateProblem>();
        var text = template.Render(
            source?.Text ?? file.Source.Text,
            Variables(file, host),
            QuotedEncoder.For(file.Path),
            problems
        );
        foreach (var problem in problems)
            Report(file, source, problem, host);
        _characters += text.Length;
        if (_characters > Limits.OwnFilesText)
            Limits.Report(
                _findings,
                file.Span,
                $"{Limits.Count(Limits.OwnFilesText)} characters in custom files",
                "Use shorter files, or write them on fewer hosts."
            );
        return new ExpandedFile(file, text.EndsWith('\n') || text.Length == 0 ? text : text + "\n");
    }

    private (SourceText? Text, Template Template)? TemplateOf(CustomFile file)
    {
        var key = (file.Source.Text, file.IsInline ? file.Source.Span : SourceSpan.None);
        return _templates.TryGetValue(key, out var known) ? known : _templates[key] = Read(file);
    }

    private (SourceText? Text, Template Template)? Read(CustomFile file)
    {
        if (!file.IsInline && _read is null)
            return null;
        var source = file.IsInline ? null : _read?.Invoke(file.Source.Text);
        if (source is { Text: null })
        {
            _findings.Add(
                Rule,
                file.Source.Span,
                $"The template `{TruncatedText.Truncate(file.Source.Text)}` can't be read. {source.Problem}",
                "Use a file in the directory of the inventory, or below it."
            );
            return null;
        }

        var (template, problem) = Template.Parse(source?.Text?.Text ?? file.Source.Text, _steps);
        if (problem is not null)
            Report(file, source?.Text, problem, null);
        if (template is null)
            return null;
        template.Share(_datacenters, "datacenters");
        foreach (var servers in _servers.Values)
            template.Share(servers, "servers");
        return (source?.Text, template);
    }

    /// <summary>The variables of a template: the same names as placeholders, and the topology.</summary>
    private MapValue Variables(CustomFile file, Host? host)
    {
        var variables = new List<(string, Value)>
        {
            ("datacenters", _datacenters),
            ("name", ScalarValue.From(_topology.Name)),
        };
        if (host is not null)
            variables.Add(("servers", _servers[host.Datacenter]));
        // Templates can test {% if agent %}, because load balancers have none.
        var agent = host as Agent;
        if (host is not null)
        {
            variables.Add(("agent", agent?.Config ?? (Value)Nothing));
            variables.Add(("consul_version", agent is null ? Nothing : ScalarValue.From(agent.Version.ToString())));
            variables.Add(("services", new ListValue([.. agent?.Services.Select(s => s.Definition) ?? []])));
        }

        return MapValue.Derived(
            variables.Concat(file.Variables.Entries.Select(e => (e.Key, e.Value))).DistinctBy(v => v.Item1)
        );
    }

    private void Report(CustomFile file, SourceText? source, TemplateProblem problem, Host? host)
    {
        var span = file.Source.Span;
        if (source is not null)
        {
            var (line, column) = source.PositionOf(Math.Min(problem.Offset, source.Text.Length));
            span = new SourceSpan(source, line, column, problem.Length);
        }

        // Reports an error of a shared template once, not for each host.
        _findings.Add(
            Rule,
            span,
            host is null ? problem.Message : $"{problem.Message.TrimEnd('.')} on {host.Name}.",
            problem.Help,
            shared: problem.Message
        );
    }

    private static Value Datacenter(Datacenter datacenter) =>
        MapValue.InOrder(
            ("name", ScalarValue.From(datacenter.Name)),
            ("servers", Hosts(datacenter.Servers)),
            ("clients", Hosts(datacenter.Clients)),
            ("load_balancers", Hosts(datacenter.LoadBalancers))
        );

    private static ListValue Hosts(IEnumerable<Host> hosts) =>
        new([
            .. hosts.Select(h =>
                (Value)
                    MapValue.InOrder(
                        ("node_name", ScalarValue.From(h.Name)),
                        ("address", ScalarValue.From(h.Address)),
                        ("zone", h.Sources.Zone ?? Nothing),
                        ("managed", ScalarValue.From(h.IsManaged))
                    )
            ),
        ]);

    private static readonly ScalarValue Nothing = new(ScalarKind.Null, "null");
}
