namespace ConsulGen.Tests.Inventories;

/// <summary>
/// Puts each key of a section where a user might guess it, and follows the help to the letter. The finding must go
/// away, and the key may have only the errors that it has in its right place.
/// </summary>
public sealed partial class MisplacedKeyTests
{
    private const string Host = "datacenters.dc1.clients.hosts.web1";

    private const string Plain = """
        datacenters:
          dc1:
            servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
            clients: { hosts: { web1: { address: 10.0.1.1 } } }
        """;

    public static TheoryData<string> Keys =>
        [.. OwnKeys.All.Keys.Where(key => key.Split('.') is [_] or [not "datacenters", _])];

    [Theory]
    [MemberData(nameof(Keys))]
    public void following_the_help_once_is_enough(string key)
    {
        var path = key.Split('.');
        var value = OwnKeys
            .ListSamples(OwnKeys.All[key])
            .FirstOrDefault(sample => !ListErrors(path, sample).Exists(error => OwnKeys.IsRejection(error)));
        if (value is null)
            return;
        var ownErrors = ListErrors(path, value).Select(error => error.Rule).ToList();
        // A host that is the only one with encryption can't reach the others.
        if (path[0] is "gossip" or "tls")
            ownErrors.AddRange(ListErrors([.. Host.Split('.'), .. path], value).Select(error => error.Rule));

        string[][] places = [[], ["consul"], Host.Split('.')];
        string[] names = [path[^1], string.Join('_', path)];
        foreach (var guess in places.SelectMany(_ => names.Distinct(), (place, name) => (string[])[.. place, name]))
        {
            if (ListErrors(guess, value).Find(error => error.Rule == "unknown-key")?.Help is not { } help)
                continue;
            if (!IsAtGuess(guess, value) || Follow(help, guess, path) is not { } followed)
                continue;
            var errors = ListErrors(followed, value).Where(error => !ownErrors.Contains(error.Rule));
            Assert.True(!errors.Any(), $"{string.Join('.', guess)}: {help} {errors.FirstOrDefault()?.Message}");
        }
    }

    /// <summary>Whether the key itself is unknown there, and not only one in its value.</summary>
    private static bool IsAtGuess(string[] guess, JsonNode value) =>
        ListErrors(guess, value).Exists(error => error.Rule == "unknown-key" && error.Span.Text.Trim('"') == guess[^1]);

    /// <param name="meant">Chooses among several places that a help offers.</param>
    /// <returns>The new path. Null for a help that names no place, which <see cref="HintTests"/> follows.</returns>
    private static string[]? Follow(string help, string[] guess, string[] meant)
    {
        var level = guess is ["consul", _] ? [] : guess[..^1];
        var words = Quoted().Matches(help).Select(match => match.Groups[1].Value).ToList();
        var nested = words.FirstOrDefault("").Split([':', '{', '}', ' ', '…'], StringSplitOptions.RemoveEmptyEntries);
        return help switch
        {
            "Move it to the top of the inventory." => [guess[^1]],
            _ when Starts("Move it out of `consul`") => [guess[^1]],
            _ when Starts("Move it below `") => [.. level, Choose(words), guess[^1]],
            _ when Starts("Rename it to `") => [.. level, Choose(words[1..]), words[0]],
            _ when Starts("Write it as `") => [.. level, .. nested],
            _ when help.EndsWith("at the top instead.", StringComparison.Ordinal) => nested,
            _ => null,
        };

        bool Starts(string start) => help.StartsWith(start, StringComparison.Ordinal);

        string Choose(List<string> parents) => parents.Contains(meant[0]) ? meant[0] : parents[0];
    }

    private static List<Finding> ListErrors(string[] path, JsonNode value)
    {
        var inventory = InventoryJson.Parse(Plain);
        inventory.Child(path[..^1])[path[^1]] = value.DeepClone();
        return [.. Inputs.Findings(inventory.ToYaml()).Where(finding => finding.Severity == Severity.Error)];
    }

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex Quoted();
}
