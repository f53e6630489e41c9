using System.Diagnostics;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>Reads the variables that <c>hosts_from.vars</c> lists from one file with hosts.</summary>
internal sealed class HostVariables(HostList list)
{
    private readonly HashSet<YamlScalar> _names = [];
    private readonly Dictionary<Entry, AnsibleReferences> _hosts = [];
    private readonly Dictionary<(Entry Host, string Name), (Value? Value, string? Problem)> _values = [];
    private readonly HashSet<string> _found = [];

    /// <summary>The hosts whose variable only Ansible knows, with the position of the first one's.</summary>
    private readonly Dictionary<(string Name, string Problem), (SourceSpan Span, HashSet<string> Hosts)> _unknown = [];

    /// <summary>The places in the inventory that list a variable which no selected host has.</summary>
    public IEnumerable<YamlScalar> Missing => _names.Where(name => !_found.Contains(name.Text));

    /// <summary>
    /// Keeps each listed variable of each selected host in the export, whichever group lists it. So if an export has a
    /// variable at all, a host without it really lacks it.
    /// </summary>
    public void UseAll()
    {
        foreach (var name in _names.Select(name => name.Text).Distinct())
            foreach (var host in _hosts.Keys)
                if (Resolve(host, name) is not (null, null))
                    _found.Add(name);
    }

    /// <summary>Reports each variable whose value only Ansible knows once, with all its hosts.</summary>
    /// <returns>Whether there is one. Each of its uses would then be a finding too.</returns>
    public bool ReportUnknown(FindingBag findings)
    {
        foreach (var ((name, problem), (span, hosts)) in _unknown)
            findings.Add(
                HostsFrom.Rule,
                span with { Source = list.Source },
                $"`{name.Truncate()}` of {HostNames.Short(hosts.Order(NaturalOrder.Instance))} {problem}.",
                "Give it a plain value in Ansible, or a reference such as `{{ NAME }}` to an unencrypted variable. Or "
                    + "set it in the host's `vars` below `hosts`."
            );
        return _unknown.Count > 0;
    }

    /// <summary>Returns a host's <c>vars</c>. It lacks those that the host doesn't have.</summary>
    /// <param name="written">The <c>vars</c> that the inventory has for this host.</param>
    public YamlMapping Read(Entry host, YamlScalar key, HostsFromOptions options, YamlNode? written)
    {
        _hosts.GetOrAdd(host, _ => new AnsibleReferences(list, host));
        _names.UnionWith(options.Vars);
        var variables = new List<(string[] Path, Value Value)>();
        foreach (var name in options.Vars.Select(name => name.Text).Distinct())
        {
            var (value, problem) = Resolve(host, name);
            var path = name.Split('.');
            if (value is not null)
                variables.Add((path, value));
            if (problem is null || path.Aggregate(written, (node, step) => (node as YamlMapping)?[step]) is not null)
                continue;
            var (_, hosts) = _unknown.GetOrAdd((name, problem), _ => (list.Variable(host.Value, name)!.Span, []));
            hosts.Add(key.Text);
        }

        return Nest(variables, key.Span);
    }

    /// <returns>Both are null if the host lacks the variable.</returns>
    private (Value? Value, string? Problem) Resolve(Entry host, string name) =>
        _values.GetOrAdd((host, name), _ =>
        {
            try
            {
                return (_hosts[host].Read(name), null);
            }
            catch (UnknownValueException e)
            {
                return (null, e.Message);
            }
        });

    /// <summary>A name with dots, such as <c>placement.zone</c>, gives nested mappings.</summary>
    private YamlMapping Nest(IEnumerable<(string[] Path, Value Value)> variables, SourceSpan span)
    {
        var entries =
            from variable in variables
            group (Path: variable.Path[1..], variable.Value) by variable.Path[0] into named
            let whole = named.FirstOrDefault(variable => variable.Path.Length == 0).Value
            let node = whole is null ? Nest(named, span) : Convert(whole)
            select new YamlEntry(new YamlScalar(node.Span, named.Key, plain: false), node);
        return new YamlMapping(span, [.. entries]);
    }

    private YamlNode Convert(Value value)
    {
        var span = value.Span with { Source = list.Source };
        return value switch
        {
            MapValue map => new YamlMapping(span, [.. map.Entries.Select(ConvertEntry)]),
            // Text from the file is never a placeholder.
            ScalarValue { Kind: ScalarKind.String } text => new YamlScalar(
                span,
                text.Text.Replace("${", "$${", StringComparison.Ordinal),
                plain: false
            )
            {
                IsUnsafe = text.IsUnsafe,
            },
            ScalarValue other => new YamlScalar(span, other.Spelling, plain: true),
            ListValue items => new YamlSequence(span, [.. items.Items.Select(Convert)]),
            SecretValue or PendingMerge => throw new UnreachableException("JSON has only scalars, lists and maps."),
        };

        YamlEntry ConvertEntry(Entry entry) =>
            new(new(entry.KeySpan with { Source = list.Source }, entry.Key, plain: false), Convert(entry.Value));
    }
}
