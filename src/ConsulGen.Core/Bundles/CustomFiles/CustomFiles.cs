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

    /// <summary>The steps that a template gets for each host that it can list.</summary>
    private const int StepsPerHost = 16;

    private readonly Inventory _inventory;
    private readonly ReferencedFiles _read;
    private readonly FindingBag _findings;
    private readonly CustomFileVariables _variables;

    /// <summary>By name and position. Null for a template that can't be used.</summary>
    private readonly Dictionary<(string Name, SourceSpan Span), (SourceText? Text, Template Template)?> _templates = [];
    private readonly Dictionary<(string Name, SourceSpan Span), string?> _copies = [];
    private long _characters;

    private CustomFiles(Topology topology, Inventory inventory, ReferencedFiles read, FindingBag findings)
    {
        _inventory = inventory;
        _read = read;
        _findings = findings;
        _variables = new CustomFileVariables(topology);
    }

    private bool HasTooMuchText => Interlocked.Read(ref _characters) > Limits.OwnFilesText;

    /// <summary>Adds the rendered files to the topology.</summary>
    public static Topology RenderAll(Topology topology, Inventory inventory, ReferencedFiles read, FindingBag findings)
    {
        var hosts = topology.Managed.Hosts.Where(h => !h.CustomFiles.IsEmpty).ToList();
        if (hosts.Count == 0)
            return topology;
        var files = new CustomFiles(topology, inventory, read, findings);
        var all = hosts.SelectMany(host => host.CustomFiles).ToList();
        var listing = all.FindAll(files.ListsHosts);
        var hostCount = topology.Hosts.Count();
        if ((long)listing.Count * hostCount > Limits.ListedHosts)
        {
            Limits.Report(
                findings,
                listing[^1].Span,
                $"{Limits.Count(Limits.ListedHosts)} hosts in templates, counted once for each file that uses `hosts`",
                "Write these files on fewer hosts, or let their programs ask Consul."
            );
            return topology;
        }

        // Files that list hosts have their own steps, so that many small files don't starve a load balancer's.
        var plainLimits = ShareSteps(all.Count - listing.Count, MinSteps);
        var listingLimits = ShareSteps(listing.Count, MinSteps + (StepsPerHost * hostCount));
        // The threads only look up what this one has read.
        foreach (var file in all.Where(file => file.IsCopied))
            files.Copy(file.Source);
        var problems = findings.CreateSibling();
        var expanded = problems.ReadAll(hosts, (host, own) =>
            host.CustomFiles
                .Select(file => files.Expand(file, host, files.ListsHosts(file) ? listingLimits : plainLimits, own))
                .OfType<ExpandedFile>()
                .ToImmutableArray()
        );
        if (files.HasTooMuchText)
        {
            Limits.Report(
                findings,
                all[^1].Span,
                $"{Limits.Count(Limits.OwnFilesText)} characters in custom files",
                "Use shorter files, or write them on fewer hosts."
            );
            return topology;
        }

        findings.Add(problems);
        var byHost = new Dictionary<string, ImmutableArray<ExpandedFile>>();
        foreach (var (host, own) in hosts.Zip(expanded))
            byHost[host.BundlePath] = own;
        return topology.With(byHost);
    }

    private static TemplateLimits ShareSteps(int files, int minimum) =>
        new(Math.Max(minimum, TemplateLimits.TotalSteps / Math.Max(1, files)), MaxCharacters);

    private bool ListsHosts(CustomFile file) =>
        !file.IsCopied && TemplateOf(file)?.Template.Uses(CustomFileVariables.HostList) is true;

    private ExpandedFile? Expand(CustomFile file, Host host, TemplateLimits limits, FindingBag findings)
    {
        if (HasTooMuchText)
            return null;
        if ((file.IsCopied ? Copy(file.Source) : Render(file, host, limits, findings)) is not { } text)
            return null;
        Interlocked.Add(ref _characters, text.Length);
        return new ExpandedFile(file, text) { Template = file.IsCopied ? "" : TemplateOf(file)!.Value.Template.Text };
    }

    private string? Copy(ScalarValue name) =>
        _copies.GetOrAdd((name.Text, name.Span), _ => _read.ReadContent(name, Rule, _findings)?.Text);

    private string? Render(CustomFile file, Host host, TemplateLimits limits, FindingBag findings)
    {
        if (TemplateOf(file) is not var (source, template))
            return null;
        var variables = _variables.For(file, host, ListsHosts(file));
        var (text, problems) = template.Render(variables, Escapes.ForPath(file.Path), limits);
        foreach (var problem in problems)
        {
            var message = $"{problem.Message.TrimEnd('.')} on {host.Name}.";
            Report(findings, file, source, problem with { Message = message });
        }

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
        var text = source?.Text ?? LiquidSource.Read(file.Source);
        var (template, problem) = Template.Parse(text, dropsTagLines: false);
        if (problem is not null)
            Report(_findings, file, source, problem with { Help = SyntaxHelp });
        if (template is null)
            return null;
        foreach (var mistake in ComparedNames.FindMistakes(template))
            Report(_findings, file, source, mistake);
        foreach (var absent in ComparedNames.FindAbsent(template, _inventory))
            Report(_findings, file, source, absent, ComparedNames.Rule);
        if (source is not null)
            StrayPlaceholders.ReportInTemplate(file.Source, source.Text, _findings);
        return (source, template);
    }

    /// <summary>Its cause makes one finding of an error in a template that many hosts share.</summary>
    private static void Report(
        FindingBag findings,
        CustomFile file,
        SourceText? source,
        TemplateProblem problem,
        string rule = Rule
    ) =>
        findings.Add(
            rule,
            source is null ? file.Source.Span : problem.SpanIn(source),
            problem.Message,
            problem.Help,
            cause: problem.Offset.ToString(CultureInfo.InvariantCulture)
        );
}
