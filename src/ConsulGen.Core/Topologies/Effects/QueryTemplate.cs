using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>Fills in a prepared query that has a <c>template</c>.</summary>
/// <remarks>agent/consul/prepared_query/template.go.</remarks>
internal static class QueryTemplate
{
    /// <summary>The definition that Consul runs for a name. Null if it has a variable that only Consul knows.</summary>
    /// <param name="name">Starts with the name of the query.</param>
    public static MapValue? Render(PreparedQuery query, string name)
    {
        var variables = new Dictionary<string, string>
        {
            ["${name.full}"] = name,
            ["${name.prefix}"] = query.Name,
            ["${name.suffix}"] = name[query.Name.Length..],
        };
        foreach (var (number, text) in MatchGroups(query.Definition.Map("template").Text("regexp"), name).Index())
            variables[FormattableString.Invariant($"${{match({number})}}")] = text;

        Value definition = query.Definition;
        foreach (var (variable, value) in variables)
            definition = definition.ReplaceStrings(text => text.Replace(variable, value, StringComparison.Ordinal));
        return definition.HasPlaceholders ? null : (MapValue)definition;
    }

    /// <summary>The text of each group. Empty if there is no pattern, or if only Go can read it.</summary>
    private static List<string> MatchGroups(string? pattern, string name)
    {
        if (pattern is null || GoRegex.Parse(pattern) is not { } regex)
            return [];
        var match = regex.Match(name);
        return [.. regex.GetGroupNumbers().Select(number => match.Groups[number].Value)];
    }
}
