using System.Collections.Concurrent;
using System.Diagnostics;

namespace ConsulGen.Tests.Consumers;

/// <summary>
/// Real servers and lint agree on whether a server with these configuration entries can stay the leader.
/// </summary>
public class EntryGraphConsumerTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <summary>Releases whose leader writes the configured entries.</summary>
    public static TheoryData<string> Versions =>
        [
            .. ConsulBinaries
                .All.Select(b => b.Version)
                .Where(v =>
                    ConsulVersion.Parse(v) is not { } version
                    || AgentKeys.Instance.Find("config_entries.bootstrap")?.IsKnownTo(version) is true
                ),
        ];

    [ConditionalTheory(Needs.Consul)]
    [MemberData(nameof(Versions))]
    public void lint_finds_entries_that_no_leader_can_write(string version)
    {
        var lists = File.ReadAllLines(
            Repository.PathOf("tests/ConsulGen.IntegrationTests/Consumers/entry-graphs.jsonl")
        );
        var (tried, differences) = (0, new ConcurrentBag<string>());
        using var directory = new ScratchDirectory();
        Parallel.For(0, lists.Length, new ParallelOptions { MaxDegreeOfParallelism = 4 }, i =>
        {
            var errors = Inputs
                .Compile(Inventory(version, lists[i]))
                .Findings.Where(f => f.Severity == Severity.Error)
                .Select(Inputs.Show)
                .ToList();
            // Another test covers entries that the release doesn't know.
            if (errors.Any(e => !e.Contains("config-entry-conflict", StringComparison.Ordinal)))
                return;
            Interlocked.Increment(ref tried);
            var (leads, log) = Lead(
                ConsulBinaries.Path(version),
                FormattableString.Invariant($"127.0.77.{i + 1}"),
                lists[i],
                directory
            );
            if (leads != (errors.Count == 0))
                differences.Add($"{lists[i]}\n  Consul: {log}\n  lint: {string.Join(" | ", errors)}");
        });

        Assert.True(differences.IsEmpty, string.Join("\n", differences.Order(StringComparer.Ordinal)));
        Assert.InRange(tried, 1, lists.Length);
    }

    private static (bool Leads, string Log) Lead(
        string program,
        string address,
        string entries,
        ScratchDirectory directory
    )
    {
        var file = directory.Write(
            address + ".json",
            $$"""
            { "bind_addr": "{{address}}", "client_addr": "{{address}}", "connect": { "enabled": true },
              "config_entries": { "bootstrap": {{entries}} } }
            """
        );
        using var agent = Process.Start(
            new ProcessStartInfo(program, ["agent", "-dev", "-log-level=info", "-config-file", file])
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        ) ?? throw new InvalidOperationException(program);
        var last = "";
        try
        {
            using var limit = new CancellationTokenSource(Patience);
            while (agent.StandardOutput.ReadLineAsync(limit.Token).AsTask().GetAwaiter().GetResult() is { } line)
            {
                last = line;
                // Consul 1.22 asks its own API for this, and tries again if that doesn't listen yet.
                if (line.Contains("failed to determine if dual-stack mode is enabled", StringComparison.Ordinal))
                    continue;
                if (line.Contains("failed to establish leadership", StringComparison.Ordinal))
                    return (false, line);
                // A new leader logs this first.
                if (line.Contains("marking health alive", StringComparison.Ordinal))
                    return (true, line);
            }

            return (false, last);
        }
        finally
        {
            agent.Kill();
            agent.WaitForExit();
        }
    }

    private static string Inventory(string version, string entries) =>
        $$"""
            { "consul": { "version": "{{version}}" },
              "agent": { "connect": { "enabled": true }, "config_entries": { "bootstrap": {{entries}} } },
              "datacenters": { "dc1": { "servers": { "hosts": { "s[1:3]": { "address": "10.0.0.[1:3]" } } } } } }
            """;
}
