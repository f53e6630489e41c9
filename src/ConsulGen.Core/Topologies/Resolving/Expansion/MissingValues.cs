using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>Explains why a placeholder has no value.</summary>
internal static class MissingValues
{
    public const string Rule = "undefined-placeholder";

    private const int MaxNames = 12;

    /// <param name="facts">Null for a setting that belongs to no host.</param>
    /// <param name="service">Null outside of a service.</param>
    public static (string Message, string Help) Explain(
        string name,
        HostFacts? facts,
        MapValue vars,
        ServiceScope? service
    )
    {
        var placeholder = $"`${{{name.Truncate()}}}`";
        if (name == "port" || ServiceScope.IsItemName(name))
        {
            var (reason, advice) = ExplainInService(name, service);
            return ($"{placeholder} has no value, because {reason}.", advice);
        }

        if (HostFacts.Names.Contains(name))
            return facts is null ? ExplainWithoutHost(placeholder) : ExplainFact(name);
        var known = (facts is null ? ["servers.DATACENTER"] : HostFacts.Names.Append("servers"))
            .Concat(service?.Names ?? [])
            .Concat(vars.Entries.Select(e => "vars." + e.Key))
            .Concat(facts?.Pool?.ValueNames.Select(value => Pool.ValuePlaceholder + value) ?? [])
            .ToList();
        var question = Suggestion.For(name, known) is { } close ? $"Did you mean `${{{close}}}`?" : null;
        if (name.StartsWith("vars.", StringComparison.Ordinal))
            return ExplainVariable(name, facts, vars, question);
        if (question is null && name.StartsWith(Pool.ValuePlaceholder, StringComparison.Ordinal))
            return (
                $"{placeholder} has no value, because it is not in `pool.values`.",
                "Add its name there, and let the pool's `values_command` print it."
            );
        var names = string.Join(", ", known.Take(MaxNames).Select(k => $"`${{{k}}}`"));
        return (
            $"{placeholder} is not a known placeholder.",
            question
                ?? $"Use one of {names}{(known.Count > MaxNames ? " …" : ".")} To write a literal `${{`, use `$${{`."
        );
    }

    /// <param name="cycle">The names that use each other, with the first one again at the end.</param>
    public static (string Message, string Help) ExplainCycle(List<string> cycle) =>
        cycle is [var name, _]
            ? (
                $"The value of `{name}` uses `${{{name}}}`, so it refers to itself.",
                $"Remove `${{{name}}}` from the value."
            )
            : (
                $"These variables refer to each other in a circle: {string.Join(" -> ", cycle)}.",
                "Give one of these variables a value without a placeholder."
            );

    /// <summary>For a variable that a template reads, if the expansion has exceeded a limit.</summary>
    public static (string Message, string Help) ExplainLimit() =>
        ("The variables expand to too much text.", "Use shorter variables, or fewer that contain other variables.");

    /// <param name="question">Asks whether a similar name is meant. Null if there is none.</param>
    private static (string Message, string Help) ExplainVariable(
        string name,
        HostFacts? facts,
        MapValue vars,
        string? question
    )
    {
        var keys = name.Split('.')[1..];
        var variable = keys[0].Truncate();
        var message = $"`${{{name.Truncate()}}}` has no value";
        var found = Enumerable.Range(0, keys.Length).Last(count => vars.At(keys.AsSpan(0, count)) is not null);
        if (found > 0 && vars.At(keys.AsSpan(0, found)) is { HoldsNull: false } or MapValue)
        {
            var (owner, key) = (string.Join('.', keys[..found]).Truncate(), keys[found]);
            var others = (vars.At(keys.AsSpan(0, found)) as MapValue)?.Entries.Select(entry => entry.Key) ?? [];
            return (
                $"{message}, because the variable `{owner}` has no key `{key.Truncate()}`.",
                Suggestion.Ask(key, others)
                    ?? $"Add the key where `{owner}` is defined, or give it a default in `vars`."
            );
        }

        if (facts?.ListedVariables?.Any(listed => listed.Split('.')[0] == keys[0]) is true)
            return (
                $"{message}, because the list of hosts has no `{variable}` for some of them.",
                $"Add a default, such as `vars: {{ {variable}: VALUE }}` at the top of the inventory. Or set it for "
                    + "these hosts in Ansible or Terraform, and export them again."
            );
        var help = facts switch
        {
            null => "Add it to `vars` of the inventory or the datacenter. This setting belongs to no host.",
            { ListedVariables: null } => "Add it to `vars` of this host, its group or its datacenter.",
            _ => "Add it to `vars` of this host, its group or its datacenter. To take it from the list of hosts, add "
                + "it to `hosts_from.vars`.",
        };
        // A host from a list can have a variable of this name that only isn't listed.
        if (question is not null)
            help = facts?.ListedVariables is null ? question : $"{question} {help}";
        return ($"{message}, because it is not in `vars`.", help);
    }

    private static (string Message, string Help) ExplainWithoutHost(string placeholder) =>
        (
            $"{placeholder} has no value here, because this setting doesn't belong to a host.",
            "Write the value itself. For the addresses of the servers, you can name their datacenter, such as "
                + "`${servers.dc1}`."
        );

    private static (string Message, string Help) ExplainFact(string name) =>
        (
            $"This host has no `{name}`, so `${{{name}}}` has no value.",
            name is "index"
                ? "The machines of a pool have no numbers. Use `${node_name}`."
                : $"Set `{name}` on the host or its group."
        );

    private static (string Reason, string Help) ExplainInService(string name, ServiceScope? service)
    {
        if (service is null)
            return ("it doesn't stand in a service", "Use it in a definition below `services`.");
        if (name == "port")
            return ("the service has no `port`", "Set `port` to a number, or to a variable.");
        if (service.Item is not { } item)
            return ("the service has no `loop`", "Add a list, such as `loop: [a, b]`.");
        if (service.FindInItem(name) is ScalarValue { Kind: ScalarKind.Null })
            return ($"it is null in the item {ServiceScope.DescribeItem(item)}", "Give it a value there.");
        return (
            $"the item {ServiceScope.DescribeItem(item)} lacks that key",
            ItemKeys.Suggest(name, item)
                ?? "Add the key to that item. An item can leave out a whole setting, but not the service's `name`, or "
                    + "a part of a text or a command."
        );
    }
}
