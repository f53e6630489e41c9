using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>Reads the variables that <c>hosts_from.vars</c> lists from one file with hosts.</summary>
internal sealed class HostVariables(HostList list)
{
    private readonly HashSet<YamlScalar> _names = [];
    private readonly HashSet<Value> _hosts = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<string> _found = [];

    /// <summary>The places in the inventory that list a variable which no selected host has.</summary>
    public IEnumerable<YamlScalar> Missing => _names.Where(name => !_found.Contains(name.Text));

    /// <summary>
    /// Keeps each listed variable of each selected host in the export, whichever group lists it. So if an export has a
    /// variable at all, a host without it really lacks it.
    /// </summary>
    public void UseAll()
    {
        foreach (var name in _names.Select(name => name.Text).Distinct())
        {
            foreach (var value in _hosts.Select(host => list.Variable(host, name)).OfType<Value>())
            {
                _found.Add(name);
                if (FindUnknown(value) is null)
                    list.UseWhole(value);
            }
        }
    }

    /// <summary>Returns a host's <c>vars</c>. It lacks those that the host doesn't have.</summary>
    /// <param name="written">The <c>vars</c> that the inventory has for this host.</param>
    public YamlMapping Read(
        Entry host,
        YamlScalar key,
        HostsFromOptions options,
        YamlNode? written,
        FindingBag findings
    )
    {
        _hosts.Add(host.Value);
        _names.UnionWith(options.Vars);
        var variables = new List<(string[] Path, Value Value)>();
        foreach (var name in options.Vars.Select(name => name.Text).Distinct())
        {
            if (list.Variable(host.Value, name) is not { } value)
                continue;
            var path = name.Split('.');
            if (FindUnknown(value) is not { } problem)
                variables.Add((path, value));
            else if (path.Aggregate(written, (node, step) => (node as YamlMapping)?[step]) is null)
                findings.Add(
                    HostsFrom.Rule,
                    value.Span with { Source = list.Source },
                    $"{(HostList.DescribeUnknown(value) is null ? "A part of " : "")}`{name.Truncate()}` of "
                        + $"`{key.Text}` {problem}.",
                    "Give it a plain value where it comes from, or set it in the host's `vars` below `hosts`."
                );
        }

        return Nest(variables, key.Span);
    }

    /// <summary>Like <see cref="HostList.DescribeUnknown"/>, at any depth.</summary>
    private static string? FindUnknown(Value value)
    {
        var inner = (value as MapValue)?.Entries.Select(entry => entry.Value) ?? value.ListItems<Value>();
        return HostList.DescribeUnknown(value) ?? inner.Select(FindUnknown).FirstOrDefault(found => found is not null);
    }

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
            ),
            ScalarValue other => new YamlScalar(span, other.Text, plain: true),
            _ => new YamlSequence(span, [.. value.ListItems<Value>().Select(Convert)]),
        };

        YamlEntry ConvertEntry(Entry entry) =>
            new(new(entry.KeySpan with { Source = list.Source }, entry.Key, plain: false), Convert(entry.Value));
    }
}
