using System.Numerics;

namespace ConsulGen.Core.Text;

/// <summary>Finds the known name that a misspelled one probably means.</summary>
public static class Suggestion
{
    /// <summary>
    /// The closest candidate, or the first in ordinal order if several are equally close. Null if more than a third of
    /// the letters differ.
    /// </summary>
    public static string? For(string name, IEnumerable<string> candidates)
    {
        // Longer names aren't misspellings of ours, and the comparison takes quadratic time.
        if (name.Length is 0 or > 64)
            return null;
        string? best = null;
        var bestDistance = Math.Max(1, name.Length / 3) + 1;
        var lower = name.ToLowerInvariant();
        var letters = Letters(name);
        foreach (var candidate in candidates)
        {
            if (Math.Abs(candidate.Length - name.Length) > bestDistance)
                continue;
            // Each letter that only one word has needs an edit, which excludes most candidates quickly.
            var others = Letters(candidate);
            var missingLetters = BitOperations.PopCount(letters & ~others);
            var extraLetters = BitOperations.PopCount(others & ~letters);
            if (Math.Max(missingLetters, extraLetters) > bestDistance)
                continue;
            var distance = Distance(lower, candidate.ToLowerInvariant());
            var winsTie = distance == bestDistance && best is not null && string.CompareOrdinal(candidate, best) < 0;
            if (distance >= bestDistance && !winsTie)
                continue;
            best = candidate;
            bestDistance = distance;
        }

        return best;
    }

    /// <summary>Whether at most two edits turn a name into the result of <see cref="For"/>.</summary>
    public static bool IsTypo(string name, string suggestion) => Distance(name, suggestion) <= 2;

    /// <summary>Whether exactly one edit turns a name into the other, ignoring case.</summary>
    public static bool IsOneEditAway(string name, string other) =>
        Distance(name.ToLowerInvariant(), other.ToLowerInvariant()) == 1;

    /// <summary>A question with the result of <see cref="For"/>. Null if there is none.</summary>
    public static string? Ask(string name, IEnumerable<string> candidates) =>
        For(name, candidates) is { } close ? $"Did you mean `{close}`?" : null;

    /// <summary>
    /// Whether the name is one edit away from the suggestion, and from no other candidate. In a short name, one edit
    /// can be another word.
    /// </summary>
    public static bool IsSure(string name, string? suggestion, IEnumerable<string> candidates) =>
        suggestion is not null
        && name.Length is >= 5 and <= 64
        && char.IsAsciiLetter(name[^1])
        && candidates.Where(c => Distance(name, c) <= 1).SequenceEqual([suggestion]);

    /// <summary>
    /// The only candidate that starts with the name, such as <c>production</c> for <c>prod</c>. Otherwise, like
    /// <see cref="For"/>.
    /// </summary>
    public static string? ForArgument(string name, IReadOnlyCollection<string> candidates)
    {
        var longer = candidates.Where(c => c.StartsWith(name, StringComparison.OrdinalIgnoreCase)).Distinct().ToList();
        var isAbbreviation = name.TrimStart('-').Length > 1 && longer.Count == 1;
        return isAbbreviation ? longer[0] : For(name, candidates);
    }

    /// <summary>A sentence with the choice that a wrong argument probably means, or else with all choices.</summary>
    public static string DescribeChoices(string name, IReadOnlyCollection<string> choices) =>
        ForArgument(name, choices) is { } close
            ? $"Did you mean {close}?"
            : $"Use one of {string.Join(", ", choices)}.";

    /// <summary>A bit for each letter. Some letters share one.</summary>
    private static ulong Letters(string word)
    {
        var letters = 0UL;
        foreach (var c in word)
            letters |= 1UL << (char.ToLowerInvariant(c) & 63);
        return letters;
    }

    /// <summary>The number of edits between two words: insert, delete, replace, or swap neighbors.</summary>
    private static int Distance(string a, string b)
    {
        var width = b.Length + 1;
        // Both words have at most a few dozen letters.
        Span<int> rows = stackalloc int[3 * width];
        var previous2 = rows[..width];
        var previous = rows[width..(2 * width)];
        var current = rows[(2 * width)..];
        for (var j = 0; j <= b.Length; j++)
            previous[j] = j;
        for (var i = 1; i <= a.Length; i++)
        {
            current[0] = i;
            for (var j = 1; j <= b.Length; j++)
            {
                var cost = a[i - 1] == b[j - 1] ? 0 : 1;
                current[j] = Math.Min(Math.Min(current[j - 1] + 1, previous[j] + 1), previous[j - 1] + cost);
                if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
                    current[j] = Math.Min(current[j], previous2[j - 2] + 1);
            }

            var next = previous2;
            previous2 = previous;
            previous = current;
            current = next;
        }

        return previous[b.Length];
    }
}
