using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>Reports what makes systemd refuse an agent's unit, and the lines that it ignores.</summary>
internal static partial class UnitSyntax
{
    /// <param name="files">The unit and its drop-ins.</param>
    /// <param name="service">The effective directives of <c>[Service]</c>.</param>
    public static void Check(ImmutableArray<UnitFile> files, List<IniLine> service, FindingBag findings)
    {
        foreach (var file in files)
        {
            if (file.Source.MarkedEncoding is not (null or UTF8Encoding))
                ConfigFile.ReportByteOrderMark(file.Source, "systemd", findings);
            foreach (var line in file.Lines)
                if (line.Kind == IniLineKind.Invalid)
                    ReportBroken(line, "A heading must end with `]`.", "Put a comment into a line of its own.");
                else if (ExplainIgnored(line) is var (cause, help))
                    findings.Add(ImportRules.IgnoredLine, line.Span, $"systemd ignores this line. {cause}", help);
                else if (file.FindProblem(line) is var (rule, problem))
                    findings.Add(rule, line.Span, problem.Message, problem.Help);
        }

        var starts = service.FindAll(line => line.Setting?.Key == "ExecStart");
        foreach (var start in starts.Where(line => SystemdWords.Split(line.Setting!.Value.Value) is null))
            ReportBroken(start, "A quote isn't closed.", "Close it. To continue a line, end it with a backslash.");
        var several = starts.ElementAtOrDefault(1) ?? starts.Find(l => SystemdWords.HasSeveralCommands(l.Text));
        if (several is not null && !service.Exists(line => line.Setting is ("Type", "oneshot")))
            ReportBroken(
                several,
                "It has more than one command in `ExecStart`.",
                "To replace a command, write an empty `ExecStart=` before the new one. A `;` starts no comment here."
            );

        void ReportBroken(IniLine line, string cause, string help) =>
            findings.Add(ConfigText.SyntaxRule, line.Span, $"systemd refuses this unit. {cause}", help);
    }

    /// <summary>Whether a line has the form of a directive. systemd needn't know its name.</summary>
    public static bool IsDirective(IniLine line) => line.Setting is var (key, _) && Name().IsMatch(key);

    /// <summary>Whether systemd reads at least a part of a line. It can still read the other items of a list.</summary>
    public static bool IsRead(IniLine line, UnitFile file) =>
        IsDirective(line)
        && (
            file.FindProblem(line) is null
            || DirectiveTable
                .Systemd.Find(line.Setting!.Value.Key)
                .Any(directive => directive.Section == line.Section && directive.Type.HasParts)
        );

    /// <summary>What the table of directives says against a line, with the name of its rule.</summary>
    public static (string Rule, DirectiveProblem Problem)? FindProblem(IniLine line)
    {
        if (line is not { Section: "Unit" or "Service" or "Install", Setting: var (name, value) })
            return null;
        if (DirectiveProblem.FindInSystemdName(name) is { } typo)
            return (ImportRules.MisspelledDirective, typo);
        // An open quote in the agent's command has its own finding.
        if (name == "ExecStart" && SystemdWords.Split(value) is null)
            return null;
        var problem =
            DirectiveProblem.FindInSystemdSection(line.Section, name)
            ?? DirectiveProblem.FindInSystemdValue(line.Section, name, value);
        return problem is null ? null : (ImportRules.InvalidDirective, problem);
    }

    private static (string Cause, string Help)? ExplainIgnored(IniLine line)
    {
        var isRead = line.Section is "Unit" or "Service" or "Install";
        if (line.Kind == IniLineKind.Heading && !isRead && !line.Section.StartsWith("X-", StringComparison.Ordinal))
            return ("It skips the whole section.", "Write `[Unit]`, `[Service]` or `[Install]`.");
        if (line.Kind != IniLineKind.Directive)
            return null;
        if (line.Section == "")
            return ("It is outside of a section.", "Add `[Service]` or `[Unit]` above it.");
        if (!isRead || IsDirective(line))
            return null;
        return line.Text.Split('=')[0].FirstOrDefault(LookalikeCharacters.Contains) is not '\0' and var pasted
            ? ($"It contains {LookalikeCharacters.Describe(pasted)}.", "Type it again in ASCII.")
            : (
                "It is no directive.",
                "Write `Name=value`, with a capital. To continue the line above, let a backslash be its last character."
            );
    }

    [GeneratedRegex(@"^[A-Z][A-Za-z0-9-]*\z")]
    private static partial Regex Name();
}
