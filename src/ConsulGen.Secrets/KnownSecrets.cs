using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>
/// Recognizes the keys and tokens of an inventory in any text, by the hashes in its public indexes. It needs no
/// password, and so can't recognize the user's own values, whose hashes have a secret salt.
/// </summary>
public sealed partial class KnownSecrets(Topology topology, IReadOnlyDirectory directory)
{
    /// <summary>An extended regular expression of POSIX that each text with such a secret matches.</summary>
    public const string Pattern = "PRIVATE KEY-----|-[0-9a-fA-F]{4}-[0-9a-fA-F]{12}|[A-Za-z0-9+/]{22}=";

    /// <summary>The name of each current and previous value, by its hash. A damaged index adds none.</summary>
    private Dictionary<string, string> Names => field ??= ReadNames();

    public bool IsEmpty => Names.Count == 0;

    public static bool HasPrivateKey(string text) => text.Contains("PRIVATE KEY-----", StringComparison.Ordinal);

    /// <summary>Finds the secrets in a text. A private key can be indented, or be a string of JSON.</summary>
    public IEnumerable<(int Index, int Length, string Name)> Find(string text) =>
        from match in Candidate().Matches(text)
        let hash = SecretStore.Hash(LineBreak().Replace(match.Value, "\n"))
        where Names.ContainsKey(hash)
        select (match.Index, match.Length, Names[hash]);

    private Dictionary<string, string> ReadNames()
    {
        var values =
            from cluster in topology.RequiredSecrets.Clusters
            where !cluster.IsEmpty
            let index = SecretIndex.TryParse(directory.ReadText(cluster.PathOf(SecretFiles.Index)) ?? "")
            where index is not null
            from secret in index.Secrets
            from value in secret.Value.ListValues(secret.Key)
            select (value.Hash, Name: cluster.PathOf(secret.Key.Name));
        return values.DistinctBy(value => value.Hash).ToDictionary();
    }

    /// <summary>A private key, a token, or a gossip key of 32 or 16 bytes.</summary>
    [GeneratedRegex(
        """
        -----BEGIN\ [A-Z\ ]{0,20}PRIVATE\ KEY----- (?>[^-]+) -----END\ [A-Z\ ]{0,20}PRIVATE\ KEY-----
        | [0-9a-fA-F]{8} (?:-[0-9a-fA-F]{4}){3} -[0-9a-fA-F]{12}
        | [A-Za-z0-9+/]{43}= | [A-Za-z0-9+/]{22}==
        """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Candidate();

    [GeneratedRegex(@"(?:\r?\n|\\n)[ \t]*")]
    private static partial Regex LineBreak();
}
