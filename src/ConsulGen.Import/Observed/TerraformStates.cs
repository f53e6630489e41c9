namespace ConsulGen.Import;

/// <summary>Recognizes the keys of the Consul backend of Terraform and OpenTofu (run with OpenTofu 1.11).</summary>
internal static partial class TerraformStates
{
    /// <summary>A state has one of these pairs. The second one is encrypted, and the third is split up.</summary>
    private static readonly (string, string)[] Fields =
    [
        ("lineage", "serial"),
        ("encrypted_data", "encryption_version"),
        ("current-hash", "chunks"),
    ];

    /// <summary>Returns the name of the state for each key that is a state, or one of its chunks or locks.</summary>
    /// <param name="keys">As Consul lists them. A compressed state isn't text, so only its parts give it away.</param>
    public static Dictionary<string, string> Find(IEnumerable<JsonObject> keys)
    {
        var states = new Dictionary<string, string>();
        foreach (var key in keys)
        {
            var name = $"{key["Key"]}";
            if (Part().Match(name) is { Success: true } part)
                states[name] = states[name[..part.Index]] = name[..part.Index];
            else if (IsState(Convert.FromBase64String($"{key["Value"]}")))
                states[name] = name;
        }

        // A `.lock` key counts only below a known state, because other programs use this name too.
        foreach (var state in states.Values.Distinct().ToList())
            states[state + "/.lock"] = state;
        return states;
    }

    private static bool IsState(byte[] value)
    {
        try
        {
            using var document = JsonDocument.Parse(value, new JsonDocumentOptions { MaxDepth = 1000 });
            var root = document.RootElement;
            if (root.ValueKind != JsonValueKind.Object)
                return false;
            foreach (var (first, second) in Fields)
                if (root.TryGetProperty(first, out _) && root.TryGetProperty(second, out _))
                    return true;
            return false;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    [GeneratedRegex(@"/(\.lockinfo|tfstate\.[0-9a-f]+/\d+)\z")]
    private static partial Regex Part();
}
