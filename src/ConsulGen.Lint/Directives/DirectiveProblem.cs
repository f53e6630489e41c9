using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

/// <summary>Why systemd or supervisor can't use a setting of an inventory, or of a team's own file.</summary>
public sealed record DirectiveProblem(string Message, string Help)
{
    /// <summary>A name that the newest systemd doesn't have. Names such as <c>X-Team</c> are for others.</summary>
    public static DirectiveProblem? FindInSystemdName(string name)
    {
        var table = DirectiveTable.Systemd;
        if (table.Find(name).Count > 0 || name.Length == 0 || !name.All(char.IsAsciiLetterOrDigit))
            return null;
        // `MaxMemory` has the letters of `MemoryMax`.
        var reordered = table.Names.Where(one => one.Length == name.Length && one.Order().SequenceEqual(name.Order()));
        var close = reordered.Min(StringComparer.Ordinal) ?? Suggestion.For(name, table.Names);
        return new(
            $"`{name.Truncate()}` is not a directive, so systemd ignores it.",
            close is null
                ? "Look it up with `man systemd.directives`. If your systemd is newer and has it, ignore this finding."
                : $"Did you mean `{close}`?"
        );
    }

    public static DirectiveProblem? FindInSystemdSection(string section, string name) =>
        DirectiveTable.Systemd.Find(name) is [var first, ..] all && all.All(directive => directive.Section != section)
            ? new($"systemd ignores `{name}` in the section `{section}`.", $"Move it to `{first.Section}`.")
            : null;

    public static DirectiveProblem? FindInSystemdValue(string section, string name, string value) =>
        DirectiveTable.Systemd.Find(name).FirstOrDefault(directive => directive.Section == section)?.Type is { } type
        && !type.Accepts(value)
            ? new(
                $"systemd can't read this value of `{name}`, and ignores it"
                    + (type.HasParts ? " or a part of it." : "."),
                Advise(type, value)
            )
            : null;

    public static DirectiveProblem? FindInSupervisorName(string name) =>
        DirectiveTable.Supervisor.Find(name).Count == 0
            ? new(
                $"`{name.Truncate()}` is not an option of a program, so supervisor ignores it.",
                Suggestion.Ask(name, DirectiveTable.Supervisor.Names) ?? "Remove it."
            )
            : null;

    /// <remarks>Only supervisor knows what an expression such as <c>%(ENV_X)s</c> stands for.</remarks>
    public static DirectiveProblem? FindInSupervisorValue(string name, string value)
    {
        if (DirectiveTable.Supervisor.Find(name) is not [{ Type: var type }])
            return null;
        // The message doesn't quote the expression, which can be a part of a password.
        if (SupervisorForms.HasWrongExpression(value))
            return new(
                $"supervisor starts no program, because it can't fill in a `%(…)` in `{name}`.",
                "Write `%(NAME)s` with `program_name`, `group_name`, `host_node_name`, `here`, `process_num`, "
                    + "`numprocs` or `ENV_VARIABLE`. Write `%%` for a percent sign."
            );
        return value.Contains("%(", StringComparison.Ordinal) || type.Accepts(value.Replace("%%", "%"))
            ? null
            : new($"supervisor starts no program, because it can't read this value of `{name}`.", Advise(type, value));
    }

    /// <summary>The options of a program that are invalid together with another one.</summary>
    /// <param name="valueOf">Returns null for an option that isn't set.</param>
    public static IEnumerable<(string Name, DirectiveProblem Problem)> FindSupervisorConflicts(
        Func<string, string?> valueOf
    )
    {
        const string Start = "supervisor starts no program, because ";
        var isNumbered = valueOf("process_name")?.Contains("%(process_num)", StringComparison.Ordinal) is true;
        var count = int.TryParse(valueOf("numprocs"), CultureInfo.InvariantCulture, out var written) ? written : 1;
        if (count < 1)
            yield return ("numprocs", new("supervisor starts no process of this program.", "Remove `numprocs`."));
        if (count > 1 && !isNumbered)
            yield return ("numprocs", new(Start + "several processes would have one name.", "Remove `numprocs`."));
        if (SupervisorForms.IsOn(valueOf("stopasgroup")) && SupervisorForms.IsOff(valueOf("killasgroup")))
            yield return ("killasgroup", new(Start + "`stopasgroup` requires `killasgroup`.", "Remove `killasgroup`."));
    }

    private static string Advise(DirectiveType type, string value) =>
        (type.Suggest(value) is { Length: <= 100 } close ? $"Did you mean `{close}`? " : "")
        + $"Write {type.Expected}.";
}
