using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

/// <summary>Why systemd or supervisor can't use a setting of an inventory, or of a team's own file.</summary>
public sealed record DirectiveProblem(string Message, string Help)
{
    /// <summary>A name that is nearly that of a directive. Other unknown names can be from a newer systemd.</summary>
    public static DirectiveProblem? FindInSystemdName(string name)
    {
        var table = DirectiveTable.Systemd;
        if (table.Find(name).Count > 0 || !name.All(char.IsAsciiLetterOrDigit))
            return null;
        // A wrong case counts as no edit, so that `LimitNoFile` is reported too.
        return Suggestion.For(name, table.Names) is { } close
            && Suggestion.IsTypo(name.ToUpperInvariant(), close.ToUpperInvariant())
            ? new($"`{name}` is not a directive, so systemd ignores it.", $"Did you mean `{close}`?")
            : null;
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
    public static DirectiveProblem? FindInSupervisorValue(string name, string value) =>
        DirectiveTable.Supervisor.Find(name) is [{ Type: var type }]
        && !value.Contains("%(", StringComparison.Ordinal)
        && !type.Accepts(value)
            ? new($"supervisor starts no program, because it can't read this value of `{name}`.", Advise(type, value))
            : null;

    /// <summary>The options of a program that are invalid together with another one.</summary>
    /// <param name="valueOf">Returns null for an option that isn't set.</param>
    public static IEnumerable<(string Name, DirectiveProblem Problem)> FindSupervisorConflicts(
        Func<string, string?> valueOf
    )
    {
        const string Start = "supervisor starts no program, because ";
        var isNumbered = valueOf("process_name")?.Contains("%(process_num)", StringComparison.Ordinal) is true;
        if (int.TryParse(valueOf("numprocs"), CultureInfo.InvariantCulture, out var count) && count > 1 && !isNumbered)
            yield return ("numprocs", new(Start + "several processes would have one name.", "Remove `numprocs`."));
        if (SupervisorForms.IsOn(valueOf("stopasgroup")) && SupervisorForms.IsOff(valueOf("killasgroup")))
            yield return ("killasgroup", new(Start + "`stopasgroup` requires `killasgroup`.", "Remove `killasgroup`."));
    }

    private static string Advise(DirectiveType type, string value) =>
        (type.Suggest(value) is { Length: <= 100 } close ? $"Did you mean `{close}`? " : "")
        + $"Write {type.Expected}.";
}
