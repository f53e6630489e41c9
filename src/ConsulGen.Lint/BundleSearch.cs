using System.Buffers;
using System.Collections.Concurrent;
using ConsulGen.Core.Bundles;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>Finds out which of an inventory's secrets reach its bundle, in one pass over each file.</summary>
internal sealed class BundleSearch
{
    private readonly HashSet<string> _values;
    private readonly int[] _lengths;
    private readonly SearchValues<string> _valueSearch;

    /// <summary>The settings whose value is a placeholder.</summary>
    private readonly HashSet<string> _names;
    private readonly SearchValues<string> _nameSearch;

    private BundleSearch(List<WrittenSecret> wanted)
    {
        _values = [.. wanted.Where(secret => !secret.IsPlaceholder).Select(secret => secret.PlainPart)];
        _lengths = [.. _values.Select(value => value.Length).Distinct()];
        _valueSearch = SearchValues.Create([.. _values], StringComparison.Ordinal);
        _names = [.. wanted.Where(secret => secret.IsPlaceholder).Select(secret => secret.Match.Name)];
        _nameSearch = SearchValues.Create([.. _names], StringComparison.Ordinal);
    }

    /// <summary>Renders the bundle, unless nothing is wanted.</summary>
    /// <param name="known">The texts of secrets that other findings are about.</param>
    /// <returns>Each secret that a file has, with the first such path in ordinal order.</returns>
    public static List<(WrittenSecret Secret, string Path)> Find(
        Topology topology,
        List<WrittenSecret> wanted,
        HashSet<string> known
    )
    {
        if (wanted.Count == 0)
            return [];
        var search = new BundleSearch(wanted);
        var paths = new ConcurrentDictionary<(bool IsPlaceholder, string Text), string>();
        var bundle = BundleBuilder.Build(topology);
        ParallelWork.For(bundle.Parts, index =>
        {
            foreach (var file in bundle.Part(index))
            {
                var text = file.Text;
                foreach (var value in search.FindValues(text))
                    Add((false, value), file.Path);
                foreach (var match in search.FindSettings(text).Where(match => !known.Contains(match.Text)))
                    Add((true, match.Name), file.Path);
            }
        });
        return
        [
            .. from secret in wanted
            let key = (secret.IsPlaceholder, secret.IsPlaceholder ? secret.Match.Name : secret.PlainPart)
            where paths.ContainsKey(key)
            select (secret, paths[key]),
        ];

        void Add((bool, string) key, string path) =>
            paths.AddOrUpdate(key, path, (_, other) => string.CompareOrdinal(path, other) < 0 ? path : other);
    }

    private List<string> FindValues(ReadOnlySpan<char> text)
    {
        var found = new List<string>();
        var values = _values.GetAlternateLookup<ReadOnlySpan<char>>();
        for (var start = text.IndexOfAny(_valueSearch); start >= 0; start = text.IndexOfAny(_valueSearch))
        {
            text = text[start..];
            foreach (var length in _lengths)
                if (length <= text.Length && values.TryGetValue(text[..length], out var value))
                    found.Add(value);
            text = text[1..];
        }

        return found;
    }

    /// <summary>Leaves out a secret that is already reported where its value is written.</summary>
    private IEnumerable<SecretMatch> FindSettings(string text) =>
        text.AsSpan().ContainsAny(_nameSearch)
            ? SecretSearch.Find(text).Where(match => _names.Contains(match.Name) && FindValues(match.Text).Count == 0)
            : [];
}
