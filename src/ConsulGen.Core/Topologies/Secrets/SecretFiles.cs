namespace ConsulGen.Core.Topologies;

/// <summary>The files in a cluster's directory of secrets, and the groups of secrets that share files.</summary>
public static class SecretFiles
{
    public const string Index = "index.json";
    public const string Ca = "ca.pem";
    public const string CaKey = "ca-key.pem";
    public const string GossipKey = "gossip.key";
    public const string ManagementToken = "management.token";

    /// <summary>The other ACL tokens. A group is named as the file in which users hand over its values.</summary>
    public const string Tokens = "tokens.json";

    /// <summary>Secrets that the inventory defines for other purposes, and the password of keepalived.</summary>
    public const string Values = "values.json";

    /// <summary>What secrets with their own file were before a rotation.</summary>
    public const string Previous = "previous.json";

    /// <summary>Dropped management tokens, by their hash. A cluster or a restored backup can still have one.</summary>
    public const string Retired = "retired.json";

    /// <summary>Signs the deployment state in the KV store. No host gets it.</summary>
    public const string StateKey = "state.key";

    /// <summary>The key of a CA that hosts already trust, and that will replace the current one.</summary>
    public const string NextCaKey = "next-ca-key.pem";

    /// <summary>Whether a path in the directory has a secret, going by its name.</summary>
    public static bool IsSecret(string path) =>
        path.Split('/') switch
        {
            [.., Tokens or Values or Previous or Retired] => true,
            [.., "tokens" or "values", var table] => table.EndsWith(".json", StringComparison.Ordinal),
            _ => path.EndsWith("key.pem", StringComparison.Ordinal) || Path.GetExtension(path) is ".key" or ".token",
        };
}
