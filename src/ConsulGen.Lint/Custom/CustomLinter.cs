using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>Runs the custom rules of an inventory on each of its datacenters, hosts and services.</summary>
public sealed class CustomLinter
{
    private const int MaxMessageLength = 500;

    private readonly RuleEvaluator _evaluator;
    private readonly FindingBag _findings;

    /// <summary>
    /// The positions that each rule has reported, so that hosts that share a line get only one finding.
    /// </summary>
    private readonly HashSet<(CustomRule Rule, SourceSpan Span)> _reported = [];
    /// <summary>The rules whose evaluation has failed. Each is reported once, and doesn't run again.</summary>
    private readonly HashSet<CustomRule> _failed = [];
    private readonly ILookup<string, CustomRule> _rules;

    private CustomLinter(ImmutableArray<CustomRule> rules, SecretFinder secrets, FindingBag findings)
    {
        _rules = rules.Where(rule => rule.IsValid).ToLookup(rule => rule.Subject);
        // Values that may contain a secret are masked, so that no message shows them.
        _evaluator = new RuleEvaluator(value =>
            value.Span.Exists && secrets.MayContainSecret(value.Span, value.Text) ? ScalarValue.From("***") : value
        );
        _findings = findings;
    }

    /// <summary>Adds the findings of the rules, and an error for each rule that can't be evaluated.</summary>
    public static void Run(
        ImmutableArray<CustomRule> rules,
        Topology topology,
        SecretFinder secrets,
        FindingBag findings
    )
    {
        if (rules.IsEmpty)
            return;
        var linter = new CustomLinter(rules, secrets, findings);
        linter._evaluator.Set("name", topology.Name);
        foreach (var datacenter in topology.AsRegistered().Datacenters)
            linter.CheckDatacenter(datacenter);
    }

    private void CheckDatacenter(Datacenter datacenter)
    {
        var hosts = new Dictionary<Host, MapValue>(ReferenceEqualityComparer.Instance);
        foreach (var host in datacenter.Hosts)
            hosts[host] = RuleVariables.DescribeHost(host);
        Check("datacenter", RuleVariables.DescribeDatacenter(datacenter, hosts), datacenter.Span);
        foreach (var host in datacenter.Hosts)
        {
            Check("host", hosts[host], host.Span);
            foreach (var service in hosts[host]["services"].ListItems<MapValue>())
                Check("service", service, Locate(service, (Agent)host));
        }
    }

    private void Check(string subject, MapValue value, SourceSpan span)
    {
        _evaluator.Set(subject, value);
        foreach (var rule in _rules[subject])
        {
            if (_evaluator.IsExhausted || _findings.FirstOmitted is not null)
                return;
            if (!_failed.Contains(rule))
                Check(rule, span);
        }
    }

    private void Check(CustomRule rule, SourceSpan span)
    {
        try
        {
            var applies = rule.When is null || _evaluator.IsTrue(rule.When);
            if (!applies || _evaluator.IsTrue(rule.Assert!))
                return;
            // Many hosts can share a position. Only the first of them is reported.
            var isFirst = _reported.Add((rule, span));
            if (!isFirst)
                return;
            var message = _evaluator.Render(rule.Message!).ReplaceLineEndings(" ").Truncate(MaxMessageLength);
            _findings.Add(rule.Name, span, message, rule.Help?.Truncate(MaxMessageLength));
        }
        catch (FormatException e)
        {
            _failed.Add(rule);
            rule.ReportInvalid(rule.Span, e.Message, _findings);
        }
    }

    /// <summary>The service's key below <c>services</c>, or its definition if it is somewhere else.</summary>
    private static SourceSpan Locate(MapValue service, Agent agent)
    {
        var entry = agent.DeclaredServices.Find(service.Text("id") ?? "")
            ?? agent.DeclaredServices.Entries.FirstOrDefault(declared => declared.Value.Span == service.Span);
        return entry is { KeySpan.Exists: true } ? entry.KeySpan : agent.SpanOfDefinition(service);
    }
}
