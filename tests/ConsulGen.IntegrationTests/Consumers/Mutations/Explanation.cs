namespace ConsulGen.Tests.Consumers.Mutations;

/// <summary>Why <c>consul validate</c> and lint disagree about a mutation: a line of <c>explanations.tsv</c>.</summary>
/// <param name="Before">The first release for which it no longer applies.</param>
/// <param name="Who">The one that refuses: consul or lint. Or warning, if consul warns and lint
/// doesn't.</param>
internal sealed record Explanation(
    ConsulVersion? From,
    ConsulVersion? Before,
    string Who,
    Regex Mutation,
    string Class,
    string Why
)
{
    public static readonly IReadOnlySet<string> Classes = new HashSet<string>(StringComparer.Ordinal)
    {
        // validate accepts it, but the agent doesn't start.
        "start",
        // validate accepts it, but the agent crashes.
        "crash",
        // Consul silently ignores or changes the value.
        "silent",
        // It contradicts the inventory, or wouldn't work with other agents.
        "topology",
        // ConsulGen is stricter about secrets, names and paths than Consul.
        "narrower",
        // It depends on the host, or on a part of Consul that ConsulGen doesn't know.
        "host",
    };

    public static IReadOnlyList<Explanation> All { get; } =
    [
        .. File.ReadLines(Repository.PathOf("tests/ConsulGen.IntegrationTests/Consumers/Mutations/explanations.tsv"))
            .Where(l => l.Length > 0 && l[0] != '#')
            .Select(Read),
    ];

    public bool Covers(ConsulVersion version, string who, Mutation mutation) =>
        Who == who
        && (From is not { } from || version >= from)
        && (Before is not { } before || version < before)
        && Mutation.IsMatch(mutation.ToString());

    private static Explanation Read(string line)
    {
        if (line.Split('\t') is not [var from, var before, var who, var mutation, var kind, var why] || why.Length < 10)
            throw new InvalidDataException($"not six columns: {line}");
        Assert.Contains(who, (string[])["consul", "lint", "warning"]);
        return new Explanation(
            ConsulVersion.Parse(from),
            ConsulVersion.Parse(before),
            who,
            new Regex($"^(?:{mutation})$", RegexOptions.CultureInvariant),
            kind,
            why
        );
    }
}
