using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// The lines of inventories for reports. Secrets are replaced with asterisks of the same length.
/// </summary>
internal sealed partial class MaskedSource(params IReadOnlyCollection<Compilation> compilations)
{
    /// <summary>
    /// A secret that continues on the next lines is hidden for this many lines, because its end is unknown.
    /// </summary>
    private const int MaxLines = 50;

    private readonly bool _hasUnknownSecrets = compilations.Any(c => c is not CompiledInventory);
    private readonly ILookup<(SourceText? Source, int Line), SourceSpan> _secrets = compilations
        .SelectMany(c => c.SecretSpans)
        .ToLookup(s => (s.Source, s.Line));

    /// <summary>Lines of agents' files that weren't understood, so that any value in them can be a secret.</summary>
    private readonly HashSet<(SourceText? Source, int Line)> _unreadLines =
    [
        .. from finding in compilations.Where(c => c is not CompiledInventory).SelectMany(c => c.Findings)
        where finding.Rule is ConfigText.SyntaxRule or "unknown-agent-key"
        select (finding.Span.Source, finding.Span.Line),
    ];

    private (SourceText? Source, int Line, string? Text)? _last;

    /// <summary>
    /// The line at a position. Null without a position, or if the line may contain a secret that can't be located.
    /// </summary>
    public string? Line(SourceSpan span)
    {
        // Reuse the last result, because thousands of findings can be on one line.
        if (_last is { } last && ReferenceEquals(last.Source, span.Source) && last.Line == span.Line)
            return last.Text;
        var line = Mask(span);
        _last = (span.Source, span.Line, line);
        return line;
    }

    private string? Mask(SourceSpan span)
    {
        if (span.Source?.Line(span.Line) is not { } line)
            return null;
        if (_hasUnknownSecrets && (MayHoldSecret().IsMatch(line) || SecretSearch.MayContain(line)))
            return null;
        if (IsBelowSecret(span))
            return new string('*', line.Length);
        if (_unreadLines.Contains((span.Source, span.Line)))
            line = Quoted().Replace(line, m => m.Groups["key"].Success ? m.Value : new string('*', m.Length));
        if (!_secrets.Contains((span.Source, span.Line)))
            return line;
        var masked = line.ToCharArray();
        foreach (var secret in _secrets[(span.Source, span.Line)])
        {
            var from = Math.Min(secret.Column - 1, line.Length);
            masked.AsSpan(from, Math.Min(secret.Length, line.Length - from)).Fill('*');
        }

        return new string(masked);
    }

    private bool IsBelowSecret(SourceSpan span)
    {
        if (_secrets.Count == 0)
            return false;
        var linesAbove = Enumerable.Range(1, MaxLines - 1).Select(distance => span.Line - distance);
        return linesAbove.Any(line => _secrets[(span.Source, line)].Any(ContinuesOnNextLine));
    }

    /// <summary>
    /// Whether the secret continues after its line, as a block scalar, an open quote, or indented lines.
    /// </summary>
    private static bool ContinuesOnNextLine(SourceSpan secret)
    {
        if (secret.Source?.Line(secret.Line) is not { } line)
            return false;
        var end = line.TrimEnd();
        if (end.EndsWith('|') || end.EndsWith('>') || end.EndsWith('-'))
            return true;
        var from = Math.Min(secret.Column - 1, line.Length);
        var text = line.AsSpan(from, Math.Min(secret.Length, line.Length - from));
        if (text.StartsWith('"') || text.StartsWith('\''))
            return text.Length == 1 || text[^1] != text[0];
        if (from + text.Length != line.Length)
            return false;
        var next = secret.Source.Line(secret.Line + 1);
        return !string.IsNullOrWhiteSpace(next) && Indent(next) > Indent(line);
    }

    private static int Indent(string line) => line.Length - line.AsSpan().TrimStart().Length;

    /// <summary>
    /// If the text isn't valid YAML, not all secrets can be located. Lines that may contain one are hidden.
    /// </summary>
    [GeneratedRegex(
        "encrypt|token|secret|master|value|password|key|[A-Za-z0-9+/=-]{20,}",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant
    )]
    private static partial Regex MayHoldSecret();

    /// <summary>Text in quotes. If it is a key, the group has its colon or equals sign.</summary>
    [GeneratedRegex(@"""(?>[^""\\]+|\\.)*""?(?<key>\s*[:=])?")]
    private static partial Regex Quoted();
}
