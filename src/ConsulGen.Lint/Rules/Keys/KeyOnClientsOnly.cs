namespace ConsulGen.Lint;

internal sealed class KeyOnClientsOnly()
    : LintRule("key-on-clients-only", Severity.Warning, "Clients have a setting that only servers use")
{
    public override void Check(Topology topology, Report report)
    {
        var clients = topology
            .DistinctConfigs.Where(a => !a.IsServer)
            .SelectMany(a => Keys(a).Select(k => (Agent: a, k.Path, k.Place)))
            .ToList();
        if (clients.Count == 0)
            return;
        var servers = topology.DistinctConfigs.Where(a => a.IsServer).SelectMany(Keys).Select(k => k.Place).ToHashSet();
        foreach (var (agent, path, place) in clients)
            if (!servers.Contains(place))
                report(place, $"Clients ignore `{path}`. Only servers use it.", "Move it to `servers.agent`.");
    }

    /// <summary>Other rules report these keys. Clients also need <c>ports</c>.</summary>
    private static readonly ImmutableArray<string> Others =
    [
        "bootstrap",
        "bootstrap_expect",
        "feature_gates",
        "ports",
        "rpc",
    ];

    /// <summary>Keys in the inventory that only servers use. Other rules report secrets and rejected keys.</summary>
    private static IEnumerable<(string Path, SourceSpan Place)> Keys(Agent agent) => Keys(agent, "", agent.Config);

    private static IEnumerable<(string Path, SourceSpan Place)> Keys(Agent agent, string prefix, MapValue map)
    {
        foreach (var entry in map.Entries)
        {
            if (
                !entry.KeySpan.Exists
                || AgentKeys.Instance.Find(prefix, entry.Key) is not { } key
                || !key.IsKnownTo(agent.Version)
                || Others.Contains(key.Path)
                || (key.Path == "auto_encrypt.allow_tls" && agent.Version.Has(Feature.AutoEncryptRoleChecked))
            )
                continue;
            if (
                key is
                {
                    IsForServers: true,
                    IsSecret: false,
                    IsRefusedElsewhere: false,
                    IsEnterprise: false,
                    IsInternal: false
                }
            )
                yield return (key.Path, entry.KeySpan);
            else if (prefix.Length == 0 && entry.Value is MapValue inner)
                foreach (var below in Keys(agent, key.Path + ".", inner))
                    yield return below;
        }
    }
}
