using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// Selects hosts from one file by <c>group</c>, <c>output</c> and <c>where</c>. Thousands of groups can select from the
/// same hosts, so it keeps each partial result, with an index for each variable.
/// </summary>
internal sealed class HostSelector(HostList list)
{
    /// <summary>The key in an index for hosts that must be looked at whatever the condition wants.</summary>
    private const string Unusual = "?";

    private const string Missing = "";

    private readonly Dictionary<(string? Group, string? Output), List<Entry>> _sources = [];
    private readonly Dictionary<(List<Entry> Hosts, string Variable, string Wanted), List<Entry>> _results = [];
    private readonly Dictionary<(List<Entry> Hosts, string Variable), ILookup<string, int>> _indexes = [];

    /// <summary>Each host with its address or variables.</summary>
    /// <exception cref="HostListException">The file doesn't fit the options.</exception>
    public List<Entry> Select(HostsFromOptions options, SourceSpan at)
    {
        var (group, output) = (options["group"], options["output"]);
        var hosts = _sources.GetOrAdd((group?.Text, output?.Text), _ =>
            (group, output) switch
            {
                (null, null) => [.. list.FromMap(at)],
                (not null, null) => [.. list.FromAnsible(group)],
                (null, not null) => [.. list.FromTerraform(output)],
                _ => throw new HostListException(at, "`hosts_from` has both `group` and `output`.", "Remove one."),
            }
        );
        return options.Where.Values.Aggregate(hosts, Filter);
    }

    /// <summary>Compares a variable with a value. Booleans have the spellings of Ansible's <c>bool</c>.</summary>
    /// <remarks>In an INI file, <c>true</c> is a string, and <c>True</c> a boolean (ansible-core 2.14, 2.20).</remarks>
    public static bool AreEqual(string variable, string wanted) =>
        wanted is "true" or "false" ? NormalizeBoolean(variable) == wanted : variable == wanted;

    private static string NormalizeBoolean(string text) =>
        text.ToLowerInvariant() switch
        {
            "true" or "yes" or "on" or "1" => "true",
            "false" or "no" or "off" or "0" => "false",
            _ => text,
        };

    private List<Entry> Filter(List<Entry> hosts, YamlEntry condition)
    {
        var name = condition.Key.Text;
        var wanted = ((condition.Value as YamlSequence)?.Items ?? [condition.Value]).OfType<YamlScalar>().ToList();
        var words = string.Concat(wanted.Select(word => $"{word.Plain}{word.Text.Length}:{word.Text}"));
        return _results.GetOrAdd((hosts, name, words), _ =>
        {
            var index = _indexes.GetOrAdd((hosts, name), _ =>
                Enumerable.Range(0, hosts.Count).ToLookup(i => IndexKeyOf(hosts[i], name))
            );
            var keys = wanted.Select(word => word.IsNull ? Missing : IndexKeyOf(word.Text)).Append(Unusual).Distinct();
            var candidates = keys.SelectMany(key => index[key]).Order().Select(i => hosts[i]);
            return [.. candidates.Where(host => Meets(host, condition.Key, wanted))];
        });
    }

    private static string IndexKeyOf(string text) => "=" + NormalizeBoolean(text);

    private string IndexKeyOf(Entry host, string name)
    {
        var value = list.Variable(host.Value, name);
        if (value is null)
            return Missing;
        if (value is not ScalarValue { Kind: not ScalarKind.Float } scalar)
            return Unusual;
        if (list.IsTemplate(scalar) || FindRoleVariable(name) is not null)
            return Unusual;
        // A text that no condition wants can be a secret, and stays masked. The mask of a number is 0, which someone
        // could want.
        if (scalar.Kind != ScalarKind.String)
            list.Use(scalar.Span);
        return IndexKeyOf(scalar.Text);
    }

    private static RoleVariable? FindRoleVariable(string name) => RoleVariable.All.FirstOrDefault(v => v.Name == name);

    /// <summary>Whether a host's variable has one of the wanted values. Null means none.</summary>
    /// <exception cref="HostListException">Only Ansible knows the value. Or it is an unknown role, so that the host
    /// would silently get no agent.</exception>
    private bool Meets(Entry host, YamlScalar name, List<YamlScalar> wanted)
    {
        var references = new AnsibleReferences(list, host);
        var (value, problem) = references.Peek(name.Text, list.Variable(host.Value, name.Text));
        if (value is null && problem is null)
            return wanted.Exists(word => word.IsNull);
        var isCompared = wanted.Exists(word => !word.IsNull);
        if (problem is not null || (isCompared && value is not ScalarValue))
            throw Refuse(
                problem ?? "is a list or a mapping",
                "Give it a plain value or a plain reference in Ansible, or select these hosts by their group."
            );
        var isMet = value is ScalarValue scalar && wanted.Exists(word => !word.IsNull && Matches(scalar, word));
        var role = FindRoleVariable(name.Text);
        if (!isMet && role is not null && role.Parse(value) is null)
            throw Refuse(
                "is no known role",
                $"In Ansible, set it to `{role.ServerValues[0]}` or `{role.ClientValue}`."
            );
        if (isMet || role is not null || value is ScalarValue { Kind: ScalarKind.Float })
            references.Use(value!);
        return isMet;

        HostListException Refuse(string reason, string help) =>
            new(name.Span, $"`{name.Text.Truncate()}` of `{host.Key.Truncate()}` {reason}.", help);
    }

    /// <summary>Without quotes, <c>yes</c> and <c>True</c> also match the boolean that Ansible makes of them.</summary>
    private static bool Matches(ScalarValue variable, YamlScalar wanted)
    {
        if (AreEqual(variable.Text, wanted.Text) || variable.Spelling == wanted.Text)
            return true;
        var (kind, text) = CoreSchema.Resolve(wanted);
        var flag = kind == ScalarKind.Boolean ? text == "true" : CoreSchema.ReadOldBoolean(wanted);
        return flag is not null && AreEqual(variable.Text, flag.Value ? "true" : "false");
    }
}
