using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class PlaintextSecret : DeclaredKeyRule
{
    protected override void CheckRest(Topology topology, Report report)
    {
        foreach (var secret in topology.Secrets.Values.Where(s => s.Source == SecretSource.Literal))
            report(
                secret.Span,
                $"The secret {secret.Name} is in plain text, so it would also be in the generated files and in Git.",
                "Use `env: VARIABLE`, which `consulgen secrets` reads, or `file: PATH` for a file on the host.",
                condition: "definition"
            );
        foreach (var pair in topology.KvPairs.Where(p => SecretSettings.IsSecret(p.Key.Split('/')[^1], p.Value)))
            report(
                pair.Span,
                "The name of this key suggests a secret, but its value would be in the generated files and in Git.",
                "Remove the key, and write it with `consul kv put`. A deployment leaves such keys alone.",
                condition: "suggested-by-name"
            );
        // Hosts share the map of their level, which is checked once.
        var overrides = ListOverrides(topology).Where(setting => !setting.Map.IsEmpty);
        foreach (var (key, map) in overrides.DistinctBy(setting => setting.Map, ReferenceEqualityComparer.Instance))
            CheckFreeForm(map, hasSecretName: false, key, report);
    }

    protected override bool CheckKey(in AgentKeyWalk.Visit visit, Topology topology, Report report)
    {
        var value = visit.Entry.Value;
        if (visit.Key is not { } key)
        {
            CheckFreeForm(value, HasSecretName(visit.Entry), visit.Name, report);
            return true;
        }

        var isPlainSecret = key.IsSecret && value is ScalarValue { Kind: not ScalarKind.Null, Text.Length: > 0 };
        if (isPlainSecret && !IsHarmlessHeader(visit.Map))
            report(
                value.Span,
                $"`{visit.Name}` is in plain text, so it would also be in the generated files and in Git.",
                $"Write `{visit.Entry.Key}: {{ secret: my_secret }}`, and add `my_secret: {{ env: MY_SECRET }}` to "
                    + $"`secrets`. Put the value into this environment variable when you run `consulgen secrets`.",
                condition: "secret-key"
            );
        // If Consul defines the keys below this one, the walk visits them too.
        if (!isPlainSecret && key.Children.IsEmpty)
            CheckFreeForm(value, hasSecretName: false, visit.Name, report);
        return true;
    }

    private static IEnumerable<(string Key, MapValue Map)> ListOverrides(Topology topology) =>
        [
            .. topology.Agents.Select(agent => ("environment", agent.Settings.Map("environment"))),
            .. topology.Agents.Select(agent => ("systemd", agent.Systemd)),
            .. topology.Agents.Select(agent => ("supervisor", agent.Supervisor)),
            .. topology.Datacenters.SelectMany(d => d.LoadBalancers).Select(balancer => ("nginx", balancer.Nginx)),
        ];

    /// <summary>A secret, if the inventory contains its value. Messages must never show it.</summary>
    public static (string Text, SourceSpan Span)? Find(Value? value, Agent agent, Topology topology) =>
        value switch
        {
            // An empty value means that there is no secret.
            ScalarValue { Text.Length: > 0, HasPlaceholders: false } scalar => (scalar.Text, agent.SpanOf(scalar)),
            SecretValue reference
                when topology.Secrets.GetValueOrDefault(reference.Name) is { Source: SecretSource.Literal } secret => (
                secret.Text,
                secret.Span
            ),
            _ => null,
        };

    /// <summary>
    /// Consul's table marks the value of every header as a secret, but the header's name shows whether it is one.
    /// </summary>
    private static bool IsHarmlessHeader(MapValue map) =>
        map["name"] is ScalarValue name && map["value"] is not null && !SecretNames.IsName(name.Text);

    private static bool HasSecretName(Entry entry) =>
        entry.Value is ScalarValue scalar
            ? SecretSettings.IsSecret(entry.Key, scalar.Text)
            : SecretNames.IsName(entry.Key);

    /// <summary>Looks for secrets in a value whose keys Consul's table doesn't define.</summary>
    /// <param name="hasSecretName">The name of a parent key shows that the value is a secret.</param>
    private static void CheckFreeForm(Value value, bool hasSecretName, string where, Report report)
    {
        switch (value)
        {
            case ScalarValue { Kind: ScalarKind.String, Text.Length: > 0 } scalar
                when (hasSecretName && SecretValues.CanBeSecret(scalar.Text)) || SecretSearch.Contains(scalar.Text):
                ReportFreeForm(scalar, where, report);
                break;
            case ListValue list:
                var isSecret = SecretArguments.Find(list.Items.Select(i => (i as ScalarValue)?.Text));
                foreach (var (index, item) in list.Items.Index())
                {
                    if (isSecret[index])
                        ReportFreeForm(item, where, report);
                    else
                        CheckFreeForm(item, hasSecretName, where, report);
                }

                break;
            case MapValue map:
                // A key `name` doesn't inherit this from its parent. In a jwt-provider, for example, the name of a
                // cookie is not a secret.
                foreach (var entry in map.Entries)
                    CheckFreeForm(
                        entry.Value,
                        (hasSecretName && entry.Key != "name") || HasSecretName(entry),
                        where,
                        report
                    );
                break;
        }
    }

    private static void ReportFreeForm(Value value, string where, Report report) =>
        report(
            value.Span,
            $"`{where}` contains a secret in plain text, so it would also be in the generated files and in "
                + $"Git.",
            where switch
            {
                "environment" => "Put it into a file on the host, and name that in "
                    + "`systemd.Service.EnvironmentFile`.",
                "systemd" => "Use an `EnvironmentFile` on the host.",
                "supervisor" or "nginx" => "Use a file on the host.",
                _ =>
                    "Replace the value with `{ secret: my_secret }`, and add `my_secret: { env: MY_SECRET }` "
                        + "to `secrets`. Put the value into this environment variable when you run `consulgen "
                        + "secrets`.",
            },
            condition: "inside-value"
        );
}
