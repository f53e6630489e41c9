using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>The output of <c>--help</c>, for the program or for one command.</summary>
internal static class HelpPage
{
    private const int Columns = 100;
    private const int Indent = 2;

    public static string Write(ProgramUsage usage)
    {
        var text = new StringBuilder().Line(ProgramUsage.Summary).Line().Line("Usage: consulgen COMMAND [OPTIONS]");
        var width = usage.Commands.Max(c => c.Name.Length);
        foreach (var group in usage.Commands.Where(c => c.Group is not null).GroupBy(c => c.Group))
        {
            text.Line().Line(group.Key + ":");
            foreach (var command in group)
                text.Line($"  {command.Name.PadRight(width)}  {command.Help.TrimEnd('.')}");
        }

        return text.Line().Line("Run 'consulgen help COMMAND' for options and examples.").ToString();
    }

    public static string Write(CommandUsage command)
    {
        var text = new StringBuilder();
        Wrapped(text, command.Help, 0);
        text.Line().Append("Usage: consulgen ").Append(command.Name);
        foreach (var value in command.Values)
        {
            var name = value.Argument.Name + (value.Repeats ? "..." : "");
            text.Append(' ').Append(value.Required ? name : $"[{name}]");
        }

        text.Line(" [OPTIONS]").Line();
        var values = command.Values.Select(v => (v.Argument.Name, v.Help)).ToList();
        Table(
            text,
            [
                .. values,
                .. command.Options.Select(o =>
                    (Synopsis(o), o.Help + (o.Default is { Length: > 0 } value ? $" Default: {value}." : ""))
                ),
            ]
        );
        if (command.Examples.IsEmpty)
            return text.ToString();
        text.Line().Line(command.Examples.Length == 1 ? "Example:" : "Examples:");
        foreach (var example in command.Examples)
            text.Append("  ").Line(example);
        return text.ToString();
    }

    /// <summary>Such as <c>-o, --output DIR</c>. Options without a short form are indented.</summary>
    private static string Synopsis(OptionUsage option) =>
        (option.Short is { } letter ? $"-{letter}, " : "    ")
        + "--"
        + option.Long
        + (option.Argument is { } argument ? " " + argument.Name : "");

    private static void Table(StringBuilder text, IEnumerable<(string Name, string Help)> rows)
    {
        var all = rows.ToList();
        var width = all.Max(r => r.Name.Length) + (2 * Indent);
        foreach (var (name, help) in all)
        {
            text.Append(' ', Indent).Append(name).Append(' ', width - Indent - name.Length);
            Wrapped(text, help, width);
        }
    }

    /// <summary>Wraps lines, and indents them like the first one.</summary>
    private static void Wrapped(StringBuilder text, string words, int indent)
    {
        var column = indent;
        foreach (var word in words.Split(' '))
        {
            if (column + 1 + word.Length > Columns && column > indent)
            {
                text.Line().Append(' ', indent);
                column = indent;
            }

            text.Append(column == indent ? "" : " ").Append(word);
            column += word.Length + (column == indent ? 0 : 1);
        }

        text.Line();
    }
}
