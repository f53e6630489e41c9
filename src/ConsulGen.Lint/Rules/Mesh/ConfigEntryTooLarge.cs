using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ConfigEntryTooLarge : MeshRule
{
    private const string Key = "http_max_request_body_size";
    private const int DefaultLimit = 512 * 1024;

    protected override void CheckMesh(Topology topology, Report report)
    {
        foreach (var datacenter in PrimaryDatacenter.FindWithAgents(topology))
        {
            // A deployment can write through any server.
            var limited = datacenter.Servers.Where(s => s.IsManaged && s.Version.Has(Feature.RequestBodyLimit));
            if (limited.MinBy(LimitOf) is not { } server)
                continue;
            foreach (var entry in topology.EntriesIn(datacenter.Name))
                if (CountBytes(entry.Body) is var size && size > LimitOf(server))
                    report(
                        entry.Body.Span.SpanOr(server),
                        $"Consul rejects the {WrittenEntry.Describe(new(entry.Body))}, because it has about "
                            + $"{size} bytes, and the API accepts only {LimitOf(server)}.",
                        $"Set `agent.limits.{Key}` to {2 * size} or more on the servers."
                    );
        }
    }

    private static long LimitOf(Agent server) => server.Config.Map("limits").Number(Key) ?? DefaultLimit;

    /// <summary>The length as JSON on one line, with a space after each comma and colon. It ignores escapes.</summary>
    private static long CountBytes(Value value) =>
        value switch
        {
            MapValue map => map.Entries.Sum(entry => entry.Key.Length + "\"\": , ".Length + CountBytes(entry.Value)),
            ListValue list => list.Items.Sum(item => ", ".Length + CountBytes(item)),
            ScalarValue { Kind: ScalarKind.String } text => text.Text.Length + "\"\"".Length,
            ScalarValue scalar => scalar.Text.Length,
            SecretValue or PendingMerge => 0,
        };
}
