namespace ConsulGen.Lint;

/// <summary>The helps for agents' own files that several rules share.</summary>
internal static class FileHelps
{
    public const string JoinServers = "Set `retry_join` to the addresses of all servers of the agent's datacenter.";
    public const string ExpectServers = "Set `bootstrap_expect` to the number of servers, on all servers.";
    public const string MoveToRole = "Set it only on agents with the other role.";
    public const string UseOwnAddress = "Use an address of this host.";
    public const string RemoveEnterpriseKey = "Remove it. If you run Enterprise, your version ends with `+ent`.";
}
