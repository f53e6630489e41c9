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
        var strictness = TlsVerification.Read(block);
        keys.Add("encrypt", block["key"] is null ? keys.Secret(GeneratedSecrets.GossipKey) : keys.Or(null, "key"));
        keys.Add(
            "encrypt_verify_incoming",
            keys.DerivedFrom(verify, ScalarValue.From(strictness == TlsVerification.Full))
        );
        keys.Add(
            "encrypt_verify_outgoing",
            keys.DerivedFrom(verify, ScalarValue.From(strictness != TlsVerification.None))
        );
        return keys.Generated;
    }
}

/// <summary>The values of <c>verify</c>. A running cluster introduces TLS from the last to the first.</summary>
internal static class TlsVerification
{
    public const string Full = "full";
    public const string Outgoing = "outgoing";
    public const string None = "none";

    /// <summary>The schema check reports other words. They count as the strictest value.</summary>
    public static string Read(MapValue block) =>
        block.Text("verify") switch
        {
            Outgoing => Outgoing,
            None => None,
            _ => Full,
        };
}
