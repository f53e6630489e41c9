namespace ConsulGen.Tests.Consumers.Reloads;

/// <summary>A row of <c>reloads.tsv</c>, whose first lines describe the columns.</summary>
/// <param name="Before">JSON, like <paramref name="After"/>. Empty if the key isn't set.</param>
/// <param name="Needs">The first release that only needs a reload, or the same word for all releases.</param>
/// <param name="With">Other keys that are needed, by path.</param>
/// <param name="Condition">A bash condition. A comment if a single agent can't show the effect.</param>
internal sealed record ReloadRow(
    string Agent,
    string Key,
    string Before,
    string After,
    string Needs,
    IReadOnlyList<(string Path, string Json)> With,
    string Condition
)
{
    public static IReadOnlyList<ReloadRow> All { get; } =
    [
        .. File.ReadLines(Repository.PathOf("tests/ConsulGen.IntegrationTests/Consumers/Reloads/reloads.tsv"))
            .Where(l => l[0] != '#')
            .Select(Read),
    ];

    public bool IsSeen => Condition[0] != '#';

    public bool IsReloaded(ConsulVersion release) => ConsulVersion.Parse(Needs) is { } since && release >= since;

    /// <summary>What a release needs, as in <c>plan</c>.</summary>
    public string In(ConsulVersion release) =>
        IsReloaded(release) ? "reload"
        : char.IsAsciiDigit(Needs[0]) ? "restart"
        : Needs;

    private static ReloadRow Read(string line) =>
        line.Split('\t') is [var agent, var key, var before, var after, var needs, var with, var condition]
            ? new ReloadRow(
                agent,
                key,
                before,
                after,
                needs,
                with.Length == 0 ? [] : [.. Leaves("", JsonNode.Parse(with))],
                condition
            )
            : throw new InvalidDataException(line);

    private static IEnumerable<(string Path, string Json)> Leaves(string prefix, JsonNode? node) =>
        node is JsonObject map
            ? map.SelectMany(e => Leaves($"{prefix}.{e.Key}", e.Value))
            : [(prefix[1..], node?.ToJsonString() ?? "")];
}
