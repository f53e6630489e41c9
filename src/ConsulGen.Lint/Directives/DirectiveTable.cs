using System.Collections.Frozen;
using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

/// <summary>The directives of systemd or the options of supervisor, with their types.</summary>
/// <remarks>
/// Below each <c>[SECTION]</c> of its file, a row has names, <c>=</c> and a <see cref="DirectiveType"/>. An indented
/// line continues the row. <c>DirectiveTableTests</c> gives the same values to the real programs.
/// </remarks>
public sealed class DirectiveTable
{
    private readonly FrozenDictionary<string, Directive[]> _byName;

    private DirectiveTable(string resource)
    {
        var text = Resources.Text(resource, typeof(DirectiveTable).Assembly).ReplaceLineEndings("\n");
        var section = "";
        var all = new List<Directive>();
        foreach (var row in text.Replace("\n  ", " ", StringComparison.Ordinal).Split('\n'))
        {
            if (row is ['[', .. var heading, ']'])
                section = heading;
            if (row is ['#', ..] || row.Split(" = ") is not [var names, var description])
                continue;
            var type = new DirectiveType(description);
            all.AddRange(names.Split(' ').Select(name => new Directive(section, name, type)));
        }

        All = [.. all];
        _byName = all.GroupBy(directive => directive.Name).ToFrozenDictionary(same => same.Key, same => same.ToArray());
    }

    public static DirectiveTable Systemd => field ??= new("systemd-directives.txt");

    public static DirectiveTable Supervisor => field ??= new("supervisor-options.txt");

    public ImmutableArray<Directive> All { get; }

    public IEnumerable<string> Names => _byName.Keys;

    /// <summary>The directive in each section that has it.</summary>
    public IReadOnlyList<Directive> Find(string name) => _byName.GetValueOrDefault(name, []);
}

/// <summary>A row of a <see cref="DirectiveTable"/>.</summary>
public sealed record Directive(string Section, string Name, DirectiveType Type);
