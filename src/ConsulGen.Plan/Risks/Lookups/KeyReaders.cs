using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>Finds who reads a key after a change.</summary>
internal static class KeyReaders
{
    /// <summary>The entries of <c>uses</c> and the watches that name the key, or a prefix of it.</summary>
    public static IEnumerable<LookupChange> FindDeclared(TopologyChange change, KvPair key) =>
        change.Pairs.Lookups.Where(lookup => lookup.New.Target.Includes(key));

    /// <summary>The apps of the key's datacenter whose tokens allow it. Without ACLs, that is none.</summary>
    public static IEnumerable<TokenHolder> FindAllowedApps(TopologyChange change, KvPair key) =>
        from holder in change.New.Effects.Rights.Holders
        where holder.Agent?.Datacenter == key.Datacenter
        where holder.Rights.FindRule(new AclResource("key", key.Key)) >= Access.Read
        select holder;
}
