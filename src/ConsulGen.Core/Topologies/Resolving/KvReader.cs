using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>Reads the inventory's <c>kv</c>, and reports what Consul would reject.</summary>
internal sealed partial class KvReader(ReferencedFiles files, FindingBag findings)
{
    /// <summary>A transaction takes 512 KiB of JSON, which has the value in Base64 (agent/txn_endpoint.go).</summary>
    private const int MaxValueBytes = 390_000;

    /// <summary>The deployment's own keys.</summary>
    private const string ReservedPrefix = "consulgen/";

    /// <param name="keys">After inheritance and placeholders.</param>
    /// <returns>Without the keys that have errors.</returns>
    public IEnumerable<KvPair> Read(string datacenter, MapValue keys)
    {
        foreach (var entry in keys.Entries)
        {
            var hasValidName = CheckName(entry);
            var value = ReadValue(entry, out var file);
            var isCreatedOnce = (entry.Value as MapValue)?.Flag("once") is true;
            if (hasValidName && value is not null)
                yield return new KvPair(datacenter, entry.Key, entry.KeySpan, value, isCreatedOnce) { File = file };
        }
    }

    private bool CheckName(Entry entry)
    {
        var isReserved = entry.Key.StartsWith(ReservedPrefix, StringComparison.Ordinal);
        if (!isReserved && Name().IsMatch(entry.Key) && !entry.Key.Split('/').Any(part => part is "." or ".."))
            return true;
        findings.Add(
            "invalid-name",
            entry.KeySpan,
            $"`{entry.Key.Truncate()}` can't be the name of a key.",
            isReserved
                ? $"Choose another prefix. Deployments keep their own data below `{ReservedPrefix}`."
                : "Use up to 512 characters without `%` and `\\`. Don't begin with `/` or a space, or end with a "
                    + "space. Leave out `//`, `/./`, `/../` and placeholders."
        );
        return false;
    }

    /// <param name="source">The file that has the value, if there is one.</param>
    private string? ReadValue(Entry entry, out SourceText? source)
    {
        source = null;
        static bool IsHidden(string name) => name.Length > 1 && name[0] == '.' && name[1] != '.';
        var value = entry.Value switch
        {
            MapValue map when (map["value"] is null) == (map["file"] is null) => Report(
                $"This key has {(map["value"] is null ? "neither `value` nor" : "both `value` and")} `file`.",
                "Set one of them. To remove an inherited one, set it to `null`."
            ),
            MapValue map when map.Text("file")?.Split('/', '\\').Any(IsHidden) is true =>
                Report("A hidden file can't be the value of a key, because it often has a password.", "Rename it."),
            MapValue map when map["file"] is ScalarValue file => ReadFile(file, out source),
            _ when ((entry.Value as MapValue)?["value"] ?? entry.Value) is ScalarValue scalar => scalar.Spelling,
            // The schema check can't see what a placeholder stands for.
            _ => Report("The value of a key can't be a list or a mapping.", "Write it as a string, or use `file`."),
        };
        return value is null || Encoding.UTF8.GetByteCount(value) <= MaxValueBytes
            ? value
            : Report($"This value has more than {MaxValueBytes} bytes, which Consul rejects.", "Split it up.");

        string? Report(string message, string help)
        {
            findings.Add("value-not-allowed", entry.KeySpan, message, help);
            return null;
        }
    }

    private string? ReadFile(ScalarValue file, out SourceText? source)
    {
        source = files.ReadContent(file, "invalid-path", findings, verbatim: true);
        var text = source?.Text;
        if (text is null || !text.Contains("\r\n", StringComparison.Ordinal))
            return text;
        // In .gitattributes, a space ends the pattern, and a bracket starts a set. `?` matches both.
        var pattern = "/" + PortablePath.Normalize(file.Text).Replace(' ', '?').Replace('[', '?');
        findings.Add(
            "key-file-has-crlf",
            file.Span,
            $"`{file.Text.Truncate()}` has CRLF line ends, which become a part of the key's value. Git for Windows "
                + "adds them by default.",
            $"Add the line `{pattern} text eol=lf` to `.gitattributes` in this inventory's directory, and save the "
                + "file with LF."
        );
        return text;
    }

    /// <summary>
    /// Transactions accept more, but Consul 2 rejects it, or a GET redirects to another key. Clients change
    /// <c>%</c> and the backslash.
    /// </summary>
    [GeneratedRegex(@"^(?![/ ])(?!.*(//|\$\{))([^\s%\\]| ){1,512}(?<! )\z")]
    private static partial Regex Name();
}
