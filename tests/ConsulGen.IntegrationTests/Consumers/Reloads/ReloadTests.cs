namespace ConsulGen.Tests.Consumers.Reloads;

/// <summary>
/// Tries on real agents which keys a reload applies (<c>reloads.tsv</c>), and compares the result with <c>plan</c>.
/// </summary>
public sealed class ReloadTests
{
    private static readonly string[] Releases = ["1.4.4", "1.6.5", "1.8.4", "1.10.11", "1.12.9", "1.18.2", "1.21.4"];

    /// <summary>Each installed release with each kind of agent. A row takes one or two minutes.</summary>
    public static TheoryData<string, string> Agents
    {
        get
        {
            var first = ConsulVersion.Parse(Releases[0]);
            var versions = ConsulBinaries
                .All.Select(b => b.Version)
                .Where(v => ConsulVersion.Parse(v) >= first)
                .OrderBy(ConsulVersion.Parse)
                .ToList();
            var data = new TheoryData<string, string>();
            foreach (var version in versions)
                foreach (var kind in ReloadRow.All.Where(r => r.IsSeen).Select(r => r.Agent).Distinct())
                    data.Add(version, kind);
            return data;
        }
    }

    public static TheoryData<string> Keys => [.. ReloadRow.All.Select(r => r.Key)];

    /// <summary>Changes one key at a time. If a reload isn't enough, the old value stays until a restart.</summary>
    [ConditionalTheory(Needs.Consul, "curl", "dig", "jq", "openssl")]
    [MemberData(nameof(Agents))]
    public void a_reload_applies_the_keys_that_the_table_lists(string version, string kind)
    {
        var release = ConsulVersion.Parse(version) ?? throw new InvalidOperationException(version);
        using var agent = new ReloadingAgent(kind, version);
        var rows = ReloadRow.All.Where(r => r.Agent == kind && r.IsSeen && agent.Knows(r.Key)).ToList();
        if (rows.Count == 0)
            return;
        var restarted = rows.Where(r => !r.IsReloaded(release)).ToList();
        var start = restarted.Select(r => (r.Key, r.Before)).ToList();
        var wrong = new List<string>();
        agent.Start(start);
        foreach (var row in rows)
        {
            agent.Reload([.. start, .. row.With, (row.Key, row.Before)]);
            if (!agent.Becomes($"! {{ {row.Condition}; }}"))
                wrong.Add($"{row.Key}: {row.Before} looks like {row.After}\n{agent.Log}");
            agent.Reload([.. start, .. row.With, (row.Key, row.After)]);
            var isTaken = row.IsReloaded(release) ? agent.Becomes(row.Condition) : agent.Soon(row.Condition);
            if (isTaken != row.IsReloaded(release))
                wrong.Add($"{row.Key}: {row.After} is {(isTaken ? "" : "not ")}taken by a reload\n{agent.Log}");
        }

        restarted.RemoveAll(r => r.In(release) == "no restart");
        if (restarted.Count > 0)
            agent.Start(restarted.Select(r => (r.Key, r.After)));
        wrong.AddRange(
            restarted
                .Where(r => !agent.Becomes(r.Condition))
                .Select(r => $"{r.Key}: {r.After} is not taken by a restart")
        );

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }

    [Theory]
    [SampleData(nameof(Keys))]
    public void plan_agrees_with_the_reload_table(string path)
    {
        var row = ReloadRow.All.Single(r => r.Key == path);
        var key = AgentKeys.Instance.Find(path) ?? throw new InvalidDataException(path);
        var releases = Releases
            .Append(row.Needs)
            .Select(ConsulVersion.Parse)
            .OfType<ConsulVersion>()
            .Where(key.IsKnownTo)
            // Older releases know this key, but reject it.
            .Where(v => path != "tls.defaults.verify_server_hostname" || v.Has(Feature.ServerHostnameAsDefault))
            .Distinct()
            .ToList();

        Assert.NotEmpty(releases);
        // Consul ignores `autopilot` at a restart too, but the engine copies it from the restarted agent into Raft.
        var isCopied = path.StartsWith("autopilot.", StringComparison.Ordinal);
        var restarts = isCopied || key.IsPartlyReloadable;
        Assert.All(releases, release =>
            Assert.Equal($"{release} {(restarts ? "restart" : row.In(release))}", $"{release} {Planned(row, release)}")
        );
    }

    [Fact]
    public void every_reloadable_key_has_a_row()
    {
        var rows = ReloadRow.All.Select(r => r.Key).ToHashSet(StringComparer.Ordinal);
        // A key can also show the effect of its parents and children.
        Assert.All(
            from key in AgentKeys.Instance.All
            where key is { ReloadableSince: not null, IsEnterprise: false, Since.General.IsEnterprise: false }
            select key.Path,
            path =>
                Assert.Contains(rows, r =>
                    $"{path}.".StartsWith($"{r}.", StringComparison.Ordinal)
                    || r.StartsWith($"{path}.", StringComparison.Ordinal)
                )
        );
    }

    private static string Planned(ReloadRow row, ConsulVersion release) =>
        string.Join(
            ' ',
            RiskPage
                .Plan(Inventory(row, row.Before, release), Inventory(row, row.After, release))
                .Change.Agents.Single(a => a.Agent.IsServer == (row.Agent != "client"))
                .Keys.Where(k => k.Path.StartsWith(row.Key, StringComparison.Ordinal))
                .Select(k => KeyEffects.Describe(k.Class))
                .Distinct()
        );

    private static string Inventory(ReloadRow row, string value, ConsulVersion release)
    {
        var agent = new JsonObject();
        foreach (var (path, json) in row.With.Append((row.Key, value)))
            ReloadingAgent.Set(agent, path.Split('.'), json);
        return $$$"""
            { "consul": { "version": "{{{release}}}" }, "agent": {{{agent.ToJsonString()}}}, "datacenters": { "dc1": {
              "servers": { "hosts": { "s": { "address": "10.0.0.1" } } },
                "clients": { "hosts": { "c": { "address": "10.0.0.2" } } } } } }
            """;
    }
}
