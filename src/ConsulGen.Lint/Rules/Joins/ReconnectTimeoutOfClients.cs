namespace ConsulGen.Lint;

/// <remarks>github.com/hashicorp/consul issues 2982 and 6814.</remarks>
internal sealed class ReconnectTimeoutOfClients()
    : LintRule(
        "reconnect-timeout-of-clients",
        Severity.Info,
        "A reconnect_timeout of clients does not remove failed clients"
    )
{
    private const string Key = "reconnect_timeout";

    /// <summary>In hours; the default of all releases.</summary>
    private const int Default = 72;

    public override void Check(Topology topology, Report report)
    {
        foreach (var datacenter in topology.Datacenters)
        {
            var server = datacenter.Servers.FirstOrDefault();
            if (server is null)
                continue;
            var hours = HoursOf(server);
            foreach (var client in datacenter.Clients.Where(c => HoursOf(c) < hours).DistinctBy(c => c.Config[Key]))
            {
                var hasOwnKey =
                    AgentKeys.Instance.Find("advertise_reconnect_timeout")?.IsKnownTo(client.Version) is true;
                report(
                    client.PlaceOf(client.Config[Key]),
                    $"Servers still remove a failed client only after {hours} hours, because they ignore the client's "
                        + $"`{Key}`.",
                    hasOwnKey
                        ? "On clients, rename the key to `advertise_reconnect_timeout`."
                        : $"Set `{Key}` on the servers."
                );
            }
        }
    }

    private static double HoursOf(Agent agent) =>
        agent.Config.Text(Key) is { } text && GoDuration.Seconds(text) is { } seconds ? seconds / 3600 : Default;
}
