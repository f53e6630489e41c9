using System.Net;

namespace ConsulGen.Client;

/// <summary>An agent that answered, or why it didn't.</summary>
/// <param name="Client">Null if there is no safe way to ask it.</param>
internal sealed record AskedAgent(
    string Name,
    bool IsServer,
    ApiClient? Client,
    AgentInfo? Self,
    string? Problem = null
)
{
    public const string NoServerAnswers = "No server answers over verified TLS. Set CONSUL_HTTP_ADDR to one of them.";

    public const string BehindLoadBalancer =
        "CONSUL_HTTP_ADDR leads to several agents, so their answers can't be told apart. Set it to each in turn.";

    private const int UsualHttpsPort = 8501;

    /// <remarks>No tag tells a member's HTTPS port, so this assumes that of the agent at the given address.</remarks>
    public static async Task<AskedAgent> Connect(ClusterReader.Entry entry, string datacenter, RaftPeer peer)
    {
        var own = entry.Self.Settings;
        var agent = new AskedAgent(peer.Node, IsServer: true, null, null);
        if (GuessHttpsPort(entry.Self) is not { } port || !IPEndPoint.TryParse(peer.Address, out var address))
            return agent with
            {
                Problem = "Other servers are asked only over HTTPS. Set CONSUL_HTTP_ADDR to each in turn.",
            };
        var serverName = $"server.{datacenter}.{own["domain"]?.TrimEnd('.')}";
        var client = ApiClient.ForPeer(entry.Settings, entry.Context, new(address.Address, port), serverName);
        agent = agent with { Client = client };
        try
        {
            var self = await AgentInfo.Read(client);
            if (self.Name != peer.Node || self.Datacenter != datacenter)
                return agent with { Problem = $"Another agent answers at port {port}." };
            return agent with { Self = self };
        }
        catch (ApiException e)
        {
            // Without the address, servers with the same problem share one line of the report.
            var problem = e.Message.Replace(address.Address.ToString(), "HOST", StringComparison.Ordinal);
            return agent with { Problem = problem };
        }
    }

    /// <summary>Null if the known agent is a server without HTTPS, so that the others probably have none.</summary>
    private static int? GuessHttpsPort(AgentInfo known)
    {
        if (ushort.TryParse(known.Settings["ports.https"], out var port) && port > 0)
            return port;
        return known.IsServer ? null : UsualHttpsPort;
    }
}
