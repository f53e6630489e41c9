using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;

namespace ConsulGen.Import;

/// <summary>
/// Two texts that differ only in a number, such as <c>web01</c> and <c>web02</c>, or <c>10.0.0.9</c> and
/// <c>10.0.0.10</c>.
/// </summary>
/// <param name="Step">The difference of the numbers. 0 for equal texts.</param>
internal readonly record struct NumberedText(string Before, string Behind, long Step)
{
    private const int MaxDigits = 9;

    /// <summary>The range that starts with two texts, or null if no range contains both.</summary>
    public static NumberedText? Between(string first, string second)
    {
        if (first == second)
            return new(first, "", 0);
        var at = first.AsSpan().CommonPrefixLength(second);
        while (at > 0 && char.IsAsciiDigit(first[at - 1]))
            at--;
        var a = Digits(first, at);
        var b = Digits(second, at);
        if (a.Length is 0 or > MaxDigits || b.Length is 0 or > MaxDigits)
            return null;
        if (!first.AsSpan(at + a.Length).SequenceEqual(second.AsSpan(at + b.Length)))
            return null;
        // Both numbers have the same width, or no leading zeros.
        var isPadded = a.Length > 1 && a[0] == '0';
        var hasSameFormat = isPadded ? b.Length == a.Length : b[0] != '0';
        if (!hasSameFormat)
            return null;
        var step = long.Parse(b, CultureInfo.InvariantCulture) - long.Parse(a, CultureInfo.InvariantCulture);
        return step > 0 ? new(first[..at], first[(at + a.Length)..], step) : null;
    }

    /// <summary>The range from one text to another, such as <c>web[01:50]</c>.</summary>
    public string Range(string first, string last)
    {
        if (Step == 0)
            return first;
        var from = first[Before.Length..^Behind.Length];
        var to = last[Before.Length..^Behind.Length];
        return $"{Before}[{from}:{to}{(Step == 1 ? "" : $":{Step}")}]{Behind}";
    }

    private static string Digits(string text, int from)
    {
        var end = from;
        while (end < text.Length && char.IsAsciiDigit(text[end]))
            end++;
        return text[from..end];
    }
}

/// <summary>
/// Combines hosts into a range if their names and addresses count up together and they have no other settings.
/// </summary>
internal static class HostRanges
{
    /// <param name="hosts">In natural order of names, with their own settings.</param>
    public static IEnumerable<(string Key, MapValue Entry)> Find(IReadOnlyList<(ImportedHost Host, MapValue Own)> hosts)
    {
        var from = 0;
        while (from < hosts.Count)
        {
            var to = from;
            HostStep? step = null;
            while (to + 1 < hosts.Count && FindStep(hosts[to], hosts[to + 1]) is { } next)
            {
                if (step is not null && next != step)
                    break;
                step = next;
                to++;
            }

            yield return CreateEntry(hosts[from].Host, hosts[to].Host, step, hosts[from].Own);
            from = to + 1;
        }
    }

    /// <param name="step">Null for a single host.</param>
    private static (string, MapValue) CreateEntry(ImportedHost first, ImportedHost last, HostStep? step, MapValue own)
    {
        var address = step?.Address.Range(first.Address, last.Address) ?? first.Address;
        List<(string, Value)> entry = [("address", ScalarValue.From(address))];
        if (first.AnsibleName is { } ansibleName)
            entry.Add(("ansible_name", ScalarValue.From(ansibleName)));
        if (first.IsWindows)
            entry.Add(("managed", ScalarValue.From(false)));
        if (first.WanAddress is { } wan)
            entry.Add(("wan_address", ScalarValue.From(step?.Wan.Range(wan, last.WanAddress ?? wan) ?? wan)));
        if (first.NodeId is { } id)
            entry.Add(("node_id", EscapedPlaceholders.Escape(id)));
        entry.AddRange(own.Entries.Select(e => (e.Key, e.Value)));
        return (step?.Name.Range(first.Name, last.Name) ?? first.Name, MapValue.InOrder(entry));
    }

    /// <summary>Null if the two hosts can't be in one range.</summary>
    private static HostStep? FindStep((ImportedHost Host, MapValue Own) a, (ImportedHost Host, MapValue Own) b)
    {
        if (HasOwnIdentity(a.Host) || HasOwnIdentity(b.Host) || a.Host.IsWindows != b.Host.IsWindows)
            return null;
        if (!ValueComparison.AreEqual(a.Own, b.Own) || HasRange(a.Own))
            return null;
        if (NumberedText.Between(a.Host.Name, b.Host.Name) is not { } name)
            return null;
        if (NumberedText.Between(a.Host.Address, b.Host.Address) is not { } address)
            return null;
        if (NumberedText.Between(a.Host.WanAddress ?? "", b.Host.WanAddress ?? "") is not { } wan)
            return null;
        return new HostStep(name, address, wan);
    }

    private static bool HasOwnIdentity(ImportedHost host) => host.NodeId is not null || host.AnsibleName is not null;

    /// <summary>
    /// Whether a value has text that looks like a range. In an entry for several hosts, it would be expanded too.
    /// </summary>
    private static bool HasRange(Value value) => value.Texts().Any(text => HostRange.Parse(text) is not null);

    /// <summary>How the name and the addresses count up from one host to the next.</summary>
    private sealed record HostStep(NumberedText Name, NumberedText Address, NumberedText Wan);
}
