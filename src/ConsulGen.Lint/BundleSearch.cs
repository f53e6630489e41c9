using System.Buffers;
using System.Collections.Concurrent;
using ConsulGen.Core.Bundles;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

/// <summary>Finds out which of an inventory's secrets reach its bundle, in one pass over each file.</summary>
internal sealed class BundleSearch : IFileCheck
{
    private readonly List<WrittenSecret> _wanted;
    private readonly HashSet<string> _known;
    private readonly HashSet<string> _values;
    private readonly int[] _lengths;
    private readonly SearchValues<string> _valueSearch;

    /// <summary>The settings whose value is a placeholder.</summary>
    private readonly HashSet<string> _names;
    private readonly SearchValues<string> _nameSearch;

    /// <summary>For each value or name that a file has, the first such path in ordinal order.</summary>
    private readonly ConcurrentDictionary<(bool IsPlaceholder, string Text), string> _paths = [];

    /// <param name="known">The texts of secrets that other findings are about.</param>
    public BundleSearch(List<WrittenSecret> wanted, HashSet<string> known)
    {
        _wanted = wanted;
        _known = known;
        _values = [.. wanted.Where(secret => !secret.IsPlaceholder).Select(secret => secret.PlainPart)];
        _lengths = [.. _values.Select(value => value.Length).Distinct()];
        _valueSearch = SearchValues.Create([.. _values], StringComparison.Ordinal);
        _names = [.. wanted.Where(secret => secret.IsPlaceholder).Select(secret => secret.Match.Name)];
        _nameSearch = SearchValues.Create([.. _names], StringComparison.Ordinal);
    }

    public void Check(HostPart part) => part.Files.ForEach(Search);

    public void Check(Lazy<List<BundleFile>> clusterFiles) => clusterFiles.Value.ForEach(Search);

    public void Report(FindingBag findings)
    {
        foreach (var secret in _wanted)
        {
            var text = secret.IsPlaceholder ? secret.Match.Name : secret.PlainPart;
            var subject = secret switch
            {
                { IsInHostList: false } => "This value",
                { Match.Name: "" or "://" } => "A variable of this list",
                _ => $"`{secret.Match.Name.Truncate()}` in this list",
            };
            if (_paths.TryGetValue((secret.IsPlaceholder, text), out var path))
                findings.Add(
                    SecretInBundle.Rule,
                    secret.Span,
                    $"{subject} puts a secret in plain text into `{path}`, which you commit to Git.",
                    "Put the secret into a file on the host with your own tools, and name only that file. "
                        + SecretInBundle.FalseAlarm,
                    cause: secret.IsInHostList ? subject : null
                );
        }
    }

    private void Search(BundleFile file)
    {
        var (path, text) = (file.Path, file.Text);
        foreach (var value in FindValues(text))
            Add((false, value));
        foreach (var match in FindSettings(text).Where(match => !_known.Contains(match.Text)))
            Add((true, match.Name));

        void Add((bool, string) key) =>
            _paths.AddOrUpdate(key, path, (_, other) => string.CompareOrdinal(path, other) < 0 ? path : other);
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
