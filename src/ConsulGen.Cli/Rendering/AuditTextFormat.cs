using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>The report of <c>audit</c> for people. In a terminal, long lines wrap between words.</summary>
internal sealed class AuditTextFormat(AuditReport report, bool color, CliContext context)
{
    /// <summary>The width of the column with the severity.</summary>
    private const int Indent = 9;

    private const int MinWidth = 40;

    private readonly LocationText _text = new(color);
    private readonly TextWriter _output = context.Out;
    private readonly int _width =
        context is { OutputSupportsColor: true, TerminalWidth: { } columns } && columns() >= MinWidth
            ? columns()
            : int.MaxValue;

    public void Write()
    {
        foreach (var datacenter in report.Cluster.Datacenters)
            WriteWrapped(AuditFormats.Describe(datacenter), 0);
        WriteWrapped(AuditFormats.SettingsNote, 0);
        foreach (var finding in report.Findings.Where(f => f.Step is null))
            Write(finding);
        foreach (var (index, step) in report.Steps.Index())
        {
            _output.WriteLine();
            _output.WriteLine(_text.Paint(AuditFormats.DescribeStep(report, index), "1"));
            foreach (var finding in report.Findings.Where(f => f.Step == step))
                Write(finding);
            if (report.Findings.All(f => f.Step != step))
                WriteWrapped(AuditFormats.NoObstacle, Indent);
        }

        foreach (var gap in report.NotChecked)
        {
            _output.WriteLine();
            var places = gap.Places.IsEmpty ? "" : " on " + AuditFormats.ListNames(gap.Places);
            WriteWrapped($"{HostNames.Short(gap.Checks, maxNames: 5)}{places}. {gap.Reason}", 0, "Not checked:", "33");
        }

        _output.WriteLine();
        if (!report.IgnoredChecks.IsEmpty)
            WriteWrapped(string.Join(", ", report.IgnoredChecks) + ".", 0, "Ignored:", "34");
        WriteWrapped(AuditFormats.Summarize(report), 0);
        _output.Flush();
        if (report.Findings is [var worst, ..])
            context.Note($"To read more about a finding, run: consulgen explain {worst.Check}");
    }

    private void Write(AuditFinding finding)
    {
        _output.WriteLine();
        var severity = FindingText.Describe(finding.Severity).PadRight(Indent);
        _output.WriteLine(
            _text.Paint(severity, TextFormat.AnsiColor(finding.Severity)) + _text.Paint(finding.Check, "1")
        );
        WriteWrapped(finding.Message, Indent);
        if (AuditFormats.ListObjects(finding, report) is { } objects)
            WriteWrapped(objects, Indent, finding.Kind + ":", "36");
        WriteWrapped(finding.Help, Indent, "help:", "36");
    }

    private void WriteWrapped(string text, int indent, string label = "", string tone = "")
    {
        var margin = new string(' ', indent);
        var line = new StringBuilder(margin + _text.Paint(label, tone));
        var length = indent + label.Length;
        foreach (var word in SafeText.Sanitize(text).Split(' '))
        {
            if (length > indent && length + 1 + word.Length >= _width)
            {
                _output.WriteLine(line.ToString());
                line = new StringBuilder(margin);
                length = indent;
            }

            var piece = length > indent ? " " + word : word;
            line.Append(piece);
            length += piece.Length;
        }

        _output.WriteLine(line.ToString());
    }
}
