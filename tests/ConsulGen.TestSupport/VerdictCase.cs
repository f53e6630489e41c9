namespace ConsulGen.Tests.Support;

/// <summary>A case of <c>verdicts.txt</c>, whose head explains the notation.</summary>
/// <param name="Expected">The verdict, and then the rules of all errors and warnings.</param>
internal sealed record VerdictCase(string Name, string Expected, string[] Lines)
{
    public static IReadOnlyDictionary<string, VerdictCase> All { get; } =
        File.ReadAllText(Repository.PathOf("tests/ConsulGen.UnitTests/Planning/verdicts.txt"))
            .Split("\n== ")
            .Skip(1)
            .Select(Parse)
            .ToDictionary(one => one.Name);

    public string Old => WriteInventory("${old}");

    public string New => WriteInventory("${new}");

    /// <summary>The rest of each line with this start.</summary>
    public IEnumerable<string> ListTexts(string start) =>
        Lines.Where(line => line.StartsWith(start, StringComparison.Ordinal)).Select(line => line[start.Length..]);

    private static VerdictCase Parse(string text)
    {
        var lines = text.Split('\n');
        var title = lines[0].Split(": ");
        return new VerdictCase(title[0], title[1], lines[1..]);
    }

    private string WriteInventory(string side)
    {
        var yaml = string.Join('\n', Lines.Where(line => line.Split(':')[0] is not ("says" or "never")));
        var chosen = Regex.Replace(yaml, @"<(?<old>.*?)\|(?<new>.*?)>", side);
        var parts = Regex.Split(chosen, "(?m)^--$");
        var inventory = InventoryJson.Parse(parts[0]);
        inventory.Child("consul")["version"] = "2.1.1";
        inventory.Child("datacenters", "dc1", "servers", "hosts", "s[1:3]")["address"] = "10.0.0.[1:3]";
        if (InventoryJson.Parse(parts[1]) is { Count: > 0 } clients)
            inventory.Child("datacenters", "dc1", "clients")["hosts"] = clients;
        return inventory.ToYaml();
    }
}
