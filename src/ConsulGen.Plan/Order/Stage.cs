using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>One thing that the deployment does.</summary>
/// <param name="Hosts">Empty for an action in the cluster.</param>
public sealed record Stage(StageAction Action, ImmutableArray<Host> Hosts)
{
    /// <summary>How many groups of hosts change one after another.</summary>
    public int Batches { get; init; } = 1;

    /// <summary>The datacenter's voters afterwards. Null unless servers join or leave a running one.</summary>
    public int? Voters { get; init; }

    /// <summary>Whether a datacenter has no quorum for a while.</summary>
    public bool StopsWrites { get; init; }
}

/// <summary>What a deployment does in a stage.</summary>
public enum StageAction
{
    OpenFirewalls,
    RotateGossipKey,
    WriteAcl,
    Snapshot,

    /// <summary>The servers of a new datacenter start together.</summary>
    Bootstrap,

    Add,
    Replace,
    UpdateFiles,
    Reload,
    Restart,
    Remove,
    WriteEntries,

    /// <summary>Keys and prepared queries.</summary>
    WriteKeys,

    RegisterServices,
    EstablishPeerings,

    /// <summary>Deletes old objects in Consul.</summary>
    Prune,

    UpdateFirewalls,
}
