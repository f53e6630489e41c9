namespace ConsulGen.Core.Topologies;

/// <summary>
/// <c>raft_protocol</c>. Before version 3, Raft identifies servers by address, since then by id. All known releases use
/// 3 by default (agent/consul/config.go, 1.1.0 to 1.21.4).
/// </summary>
public static class RaftProtocol
{
    /// <summary>The first version with ids, which autopilot needs.</summary>
    public const int WithIds = 3;

    /// <summary>Raft rejects messages that are older than the previous protocol (raft.go; run with 1.7.3).</summary>
    public static bool Rejects(int protocol, int sender) => sender < protocol - 1;

    public static int UsedBy(Agent server) => server.Config.PositiveNumber("raft_protocol") ?? WithIds;
}
