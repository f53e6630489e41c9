using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// The inventory's <c>gossip</c> block: one key for all agents, and the phase in which encryption is introduced.
/// </summary>
internal static class Gossip
{
    public static MapValue Resolve(MapValue block, AgentSecurity agent)
    {
        var keys = new SecurityKeys(block, agent);
        var verify = block["verify"];
        var strictness = keys.Verification;
        keys.Add("encrypt", block["key"] is null ? keys.Secret(GeneratedSecrets.GossipKey) : keys.Or(null, "key"));
        keys.Add(
            "encrypt_verify_incoming",
            keys.DerivedFrom(verify, ScalarValue.From(strictness == Verification.Full))
        );
        keys.Add(
            "encrypt_verify_outgoing",
            keys.DerivedFrom(verify, ScalarValue.From(strictness != Verification.None))
        );
        return keys.Generated;
    }
}

/// <summary>The values of <c>verify</c>. A running cluster introduces encryption from the last to the first.</summary>
internal enum Verification
{
    Full,
    Outgoing,
    None,
}
