using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Renders the custom files of the inventory.</summary>
public sealed class CustomFiles
{
    public const string Rule = "invalid-custom-file";

    private const string SyntaxHelp =
        "Correct the Liquid. To copy a file unchanged, such as a Go template, name it in `source` instead.";

    private const int MaxCharacters = 1024 * 1024;

    /// <summary>Each file gets at least this many of <see cref="TemplateLimits.TotalSteps"/>.</summary>
    private const int MinSteps = 2_000;

    private readonly Topology _topology;
    private readonly ReferencedFiles _read;
    private readonly FindingBag _findings;
    private readonly TemplateLimits _limits;
    private readonly ListValue _datacenters;
    private readonly Dictionary<string, ListValue> _servers;

    /// <summary>By name and position. Null for a template that can't be used.</summary>
    private readonly Dictionary<(string Name, SourceSpan Span), (SourceText? Text, Template Template)?> _templates = [];
    private readonly Dictionary<(string Name, SourceSpan Span), string?> _copies = [];
    private long _characters;

    private CustomFiles(Topology topology, int files, ReferencedFiles read, FindingBag findings)
    {
        _topology = topology;
        _read = read;
        _findings = findings;
        _limits = new TemplateLimits(Math.Max(MinSteps, TemplateLimits.TotalSteps / files), MaxCharacters);
        _datacenters = new ListValue([.. topology.Datacenters.Select(Datacenter)]);
        // Leave out datacenters whose servers are a pool, which has no list of addresses. A template that uses
        // `servers` gets a finding there.
        _servers = topology
            .Datacenters.Where(d => d.ServerPool is null)
            .ToDictionary(d => d.Name, d => ListValue.From(d.Servers.Select(s => s.Address)));
    }

    /// <summary>Adds the rendered files to the topology.</summary>
    public static Topology RenderAll(Topology topology, ReferencedFiles read, FindingBag findings)
    {
        var hosts = topology.Managed.Hosts.Where(h => !h.CustomFiles.IsEmpty).ToList();
        if (hosts.Count == 0)
            return topology;
        var files = new CustomFiles(topology, hosts.Sum(h => h.CustomFiles.Length), read, findings);
        var expanded = new Dictionary<string, ImmutableArray<ExpandedFile>>();
        foreach (var host in hosts)
            expanded[host.BundlePath] = [.. host.CustomFiles.Select(f => files.Expand(f, host)).OfType<ExpandedFile>()];
        return topology.With(expanded);
    }

    private ExpandedFile? Expand(CustomFile file, Host host)
    {
        if (_characters > Limits.OwnFilesText)
            return null;
        if ((file.IsCopied ? Copy(file.Source) : Render(file, host)) is not { } text)
            return null;
        _characters += text.Length;
        if (_characters > Limits.OwnFilesText)
            Limits.Report(
                _findings,
                file.Span,
                $"{Limits.Count(Limits.OwnFilesText)} characters in custom files",
                "Use shorter files, or write them on fewer hosts."
            );
        return new ExpandedFile(file, text);
    }

    private string? Copy(ScalarValue name) =>
        _copies.GetOrAdd((name.Text, name.Span), _ => _read.ReadContent(name, Rule, _findings)?.Text);

    private string? Render(CustomFile file, Host host)
    {
        if (TemplateOf(file) is not var (source, template))
            return null;
        var (text, problems) = template.Render(Variables(file, host), Escapes.ForPath(file.Path), _limits);
        foreach (var problem in problems)
            Report(file, source, problem, host);
        return text.EndsWith('\n') || text.Length == 0 ? text : text + "\n";
    }

    private (SourceText? Text, Template Template)? TemplateOf(CustomFile file)
    {
        // An inline template is cached by its position. A template file is cached once for each file that names it.
        var key = (file.Source.Text, file.IsInline ? file.Source.Span : new(file.Source.Span.Source, 1, 1, 0));
        return _templates.GetOrAdd(key, _ => Read(file));
    }

    private (SourceText? Text, Template Template)? Read(CustomFile file)
    {
        var source = file.IsInline ? null : _read.ReadContent(file.Source, Rule, _findings);
        if (!file.IsInline && source is null)
            return null;
        var (template, problem) = Template.Parse(source?.Text ?? file.Source.Text, dropsTagLines: false);
        if (problem is not null)
            Report(file, source, problem with { Help = SyntaxHelp }, null);
        return template is null ? null : (source, template);
    }

    /// <summary>The variables of a template: the same names as placeholders, and the topology.</summary>
    private MapValue Variables(CustomFile file, Host host)
    {
        // Templates can test {% if agent %}, because load balancers have none.
        var agent = host as Agent;
        List<(string Name, Value Value)> variables =
        [
            ("datacenters", _datacenters),
            ("name", ScalarValue.From(_topology.Name)),
            ("agent", agent?.Config ?? (Value)Nothing),
            ("consul_version", agent is null ? Nothing : ScalarValue.From(agent.Version.ToString())),
            ("services", new ListValue([.. agent?.Services.Select(s => s.Definition) ?? []])),
        ];
        if (_servers.TryGetValue(host.Datacenter, out var servers))
            variables.Add(("servers", servers));
        variables.AddRange(file.Variables.Entries.Select(entry => (entry.Key, entry.Value)));
        return MapValue.Derived(variables.DistinctBy(variable => variable.Name));
    }

    private void Report(CustomFile file, SourceText? source, TemplateProblem problem, Host? host)
    {
        // Reports an error of a shared template once, not for each host.
        _findings.Add(
            Rule,
            source is null ? file.Source.Span : problem.SpanIn(source),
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
            .. hosts.Where(h => h.Pool is null).Select(h =>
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
