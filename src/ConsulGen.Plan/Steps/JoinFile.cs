namespace ConsulGen.Plan;

/// <summary>
/// A configuration file for a server whose own files name only servers that don't run yet. It names those that do, and
/// prevents an election. Consul reads the files of its directory in the order of their names: the last number wins, and
/// join lists add up (<c>agent/config/merge.go</c>, all versions).
/// </summary>
internal static class JoinFile
{
    private const string Name = "zz-join.json";

    public static WriteJoinFile Write(Agent joiner, IEnumerable<Agent> present)
    {
        var list = string.Join(
            ", ",
            present.Select(s => JsonWriter.Quote(Address.WithPort(s.AdvertisedAddress, s.Ports.SerfLan)))
        );
        // The agent's user reads it, whatever umask root has.
        return new(
            $"install -m 644 -- /dev/stdin {Shell.Word(PathOn(joiner))} <<< '{{\"bootstrap\": false, "
                + $"\"bootstrap_expect\": 0, \"retry_join\": [{list}]}}'"
        );
    }

    public static RunCommand Remove(Agent joiner) => new($"rm -f -- {Shell.Word(PathOn(joiner))}");

    private static string PathOn(Agent joiner) => $"{joiner.Install.ConfigDir}/{Name}";
}
