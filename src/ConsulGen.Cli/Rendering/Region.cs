using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>A part of one line. <see cref="EndColumn"/> is the column after it, at most the end of the line.</summary>
internal readonly record struct Region(int Line, int Column, int EndColumn)
{
    /// <summary>Without a position, the start of the file.</summary>
    public static Region FromSpan(SourceSpan span)
    {
        if (span.Source is null)
            return new Region(1, 1, 1);
        var endOfLine = span.Source.Line(span.Line).Length + 1;
        return new Region(
            span.Line,
            span.Column,
            Math.Max(span.Column, Math.Min(endOfLine, span.Column + Math.Max(1, span.Length)))
        );
    }
}
