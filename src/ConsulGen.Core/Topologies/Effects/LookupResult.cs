using ConsulGen.Core.Consul;

namespace ConsulGen.Core.Topologies;

/// <summary>How a look-up ends.</summary>
public enum Outcome
{
    Found,

    /// <summary>The answer depends on something that the inventory doesn't show.</summary>
    Unknown,

    /// <summary>
    /// The inventory gives no answer, but something outside of it may, such as Nomad or an unmanaged host.
    /// </summary>
    OutsideInventory,

    /// <summary>Instances fit, but the tokens of their apps aren't allowed to register them.</summary>
    Unregistered,

    /// <summary>The token isn't allowed to read the answer.</summary>
    Denied,

    /// <summary>The inventory has the service, but no instance fits.</summary>
    NoMatch,

    /// <summary>The inventory has no such service, and no token that may register it.</summary>
    UndeclaredService,

    /// <summary>The inventory has no such key, query or node. A deployment deletes one that it had before.</summary>
    UndeclaredObject,

    /// <summary>The datacenter or the peer doesn't exist, or doesn't offer the service to the user.</summary>
    Unreachable,
}

/// <summary>What Consul answers to a look-up if all instances are healthy. Equal look-ups share one object.</summary>
/// <param name="reason">Why nothing is found, to follow "because". Empty if the answer is found or unknown.</param>
public sealed class LookupResult(Outcome outcome, string reason = "")
{
    public static LookupResult Unknown { get; } = new(Outcome.Unknown);

    public Outcome Outcome => outcome;

    public string Reason => reason;

    /// <summary>The instances in the answer. If none is found, those that could be in it.</summary>
    public IReadOnlyList<ServiceInstance> Instances { get; init; } = [];

    /// <summary>The service that was searched. Empty for other targets.</summary>
    public string Service { get; init; } = "";

    /// <summary>The answers of the targets for failover, in their order. Empty without a failover.</summary>
    public IReadOnlyList<LookupResult> Failovers { get; private init; } = [];

    /// <summary>Whether it comes from a target for failover, because the first target has no instance.</summary>
    public bool HasFailedOver { get; private init; }

    /// <summary>Whether the inventory shows that the user gets nothing.</summary>
    public bool IsEmpty => outcome is not (Outcome.Found or Outcome.Unknown or Outcome.OutsideInventory);

    /// <summary>Whether the inventory gives no answer. Unlike <see cref="IsEmpty"/>, it ignores all doubt.</summary>
    public bool IsMissingFromInventory => outcome is not (Outcome.Found or Outcome.Unknown);

    /// <summary>What a token must be allowed to access. Null unless the answer is denied or unregistered.</summary>
    public AclResource? DeniedResource { get; init; }

    /// <summary>The answer of a look-up that tries other targets if this answer is empty.</summary>
    internal LookupResult AddFailovers(List<LookupResult> failovers)
    {
        var chosen = this;
        if (outcome != Outcome.Found)
            chosen = failovers.Find(other => other.Outcome == Outcome.Found) ?? this;
        if (chosen.IsMissingFromInventory)
            chosen = failovers.Find(other => other.Outcome == Outcome.Unknown) ?? this;
        var isInDoubt = chosen.IsEmpty && failovers.Exists(other => other.Outcome == Outcome.OutsideInventory);
        return new LookupResult(isInDoubt ? Outcome.OutsideInventory : chosen.Outcome, chosen.Reason)
        {
            DeniedResource = chosen.DeniedResource,
            Instances = chosen.Instances,
            Service = Service,
            Failovers = failovers,
            HasFailedOver = chosen != this,
        };
    }
}
