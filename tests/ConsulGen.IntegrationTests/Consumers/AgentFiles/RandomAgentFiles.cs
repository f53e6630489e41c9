namespace ConsulGen.Tests.Consumers;

/// <summary>
/// The random files and flags of a client. They share a few subjects, so that they often set the same thing.
/// </summary>
internal sealed class RandomAgentFiles
{
    private static readonly string[] Names = ["10-a", "9-b", "Z", "a", "a-b", "consul", "nomad", "server", ".local"];

    /// <summary>The lines of <c>subjects.txt</c>, by subject.</summary>
    private static readonly string[][] Subjects =
    [
        .. File.ReadAllText(Repository.PathOf("tests/ConsulGen.IntegrationTests/Consumers/AgentFiles/subjects.txt"))
            .Split("\n\n")
            .Skip(1)
            .Select(subject => subject.Split('\n', StringSplitOptions.RemoveEmptyEntries)),
    ];

    private readonly Random _random;
    private readonly ConsulVersion _version;

    /// <summary>One in this many values gets another form or type.</summary>
    private readonly int _oddOneIn;
    private int _definitions;

    public RandomAgentFiles(int seed, ConsulVersion version)
    {
        _random = new Random(seed);
        _version = version;
        _oddOneIn = Pick([15, 40, 1000]);
        var lines = _random.GetItems(Subjects, 3).SelectMany(subject => subject).ToLookup(line => line[0] == '-');
        string[] keys = [.. lines[false].Where(line => IsKnown(line.Split(' ')[0]) || OneIn(40))];
        foreach (var name in _random.GetItems(Names, _random.Next(2, 5)))
        {
            var file = CreateFile(keys, _random.Next(1, 6));
            if (OneIn(2))
                Files[name + ".hcl"] = OneIn(12) && !HasNull(file) ? file.ToJsonString() : WriteHcl(file);
            else
                Files[name + ".json"] = file.ToJsonString()[..^1] + (OneIn(_oddOneIn * 3) ? ",}" : "}");
        }

        if (OneIn(8))
            Files["empty.json"] = "";
        if (OneIn(8))
            Files["old/a.hcl"] = "service { name = \"unread\" }";
        if (OneIn(5))
            Flags.AddRange(["-hcl", WriteHcl(CreateFile(keys, 2))]);
        foreach (var line in lines[true].Where(_ => OneIn(4)))
            Flags.AddRange(Pick(line.Split('|')).Split(' '));
    }

    /// <summary>Texts by their path in the configuration directory.</summary>
    public SortedDictionary<string, string> Files { get; } = new(StringComparer.Ordinal);

    public List<string> Flags { get; } = [];

    public override string ToString() =>
        string.Concat(Files.Select(file => $"  {file.Key}: {file.Value}\n")) + "  " + Shell.Line([.. Flags]);

    private bool OneIn(int count) => _random.Next(count) == 0;

    private T Pick<T>(T[] choices) => choices[_random.Next(choices.Length)];

    private bool IsKnown(string path) => AgentKeys.Instance.Find(path)?.IsKnownTo(_version) is not false;

    private static bool HasNull(JsonNode file) => file.ToJsonString().Contains("null", StringComparison.Ordinal);

    private JsonObject CreateFile(string[] keys, int count)
    {
        var file = new JsonObject();
        foreach (var line in _random.GetItems(keys, count).Select(line => line.Split(' ', 2)))
        {
            var path = line[0].Split('.');
            var block = path[..^1].Aggregate(file, (parent, name) => (JsonObject)(parent[name] ??= new JsonObject()));
            var text = Regex.Replace(Pick(line[1].Split('|')), "#", _ => $"{_random.Next(10)}n{_definitions++}");
            block[path[^1]] = JsonNode.Parse(text);
        }

        return Vary(file);
    }

    private JsonObject Vary(JsonObject block)
    {
        var varied = new JsonObject();
        foreach (var (key, value) in block)
        {
            string[] names = [key.ToUpperInvariant(), key.Replace("_", "", StringComparison.Ordinal), key + "x"];
            varied[OneIn(_oddOneIn * 2) ? Pick(names) : key] = VaryValue(value!);
        }

        return varied;
    }

    /// <summary>It never repeats a block, because old versions have no error message for that.</summary>
    private JsonNode? VaryValue(JsonNode value)
    {
        if (!OneIn(_oddOneIn))
            return value is JsonObject block ? Vary(block) : value.DeepClone();
        var text = value.ToJsonString();
        string[] forms = value switch
        {
            JsonArray { Count: > 0 } list => [list[0]!.ToJsonString(), "[]", "null"],
            JsonValue => [$"[{text}]", $"\"{text.Trim('"')}\"", "7", "3.5", "true", "[]", "null"],
            _ => [$"[{text}]", "[]", "true", "null"],
        };
        return JsonNode.Parse(Pick(forms));
    }

    private string WriteHcl(JsonObject block) =>
        string.Join(' ', block.Where(e => e.Value is not null).Select(e => WriteEntry(e.Key, e.Value!)));

    private string WriteEntry(string key, JsonNode value)
    {
        if (value is JsonArray { Count: > 0 } list && list[0] is JsonObject && OneIn(2))
            return string.Join(' ', list.Select(item => WriteEntry(key, item!)));
        return $"{key} {(value is JsonObject && OneIn(2) ? "" : "= ")}{WriteValue(value)}";
    }

    private string WriteValue(JsonNode? value) =>
        value switch
        {
            JsonObject block => $"{{ {WriteHcl(block)} }}",
            JsonArray list => $"[{string.Join(", ", list.Select(WriteValue))}]",
            _ => value!.ToJsonString(),
        };
}
