using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>Reads the settings of a unit's <c>[Service]</c>, or of a supervisor program.</summary>
internal static class UnitDirectives
{
    /// <summary>Reads a generated unit or program.</summary>
    public static Dictionary<string, string> Read(string text)
    {
        var source = new SourceText("", text);
        return Read(
            text.Contains("[program:", StringComparison.Ordinal)
                ? ProgramReader.ListPrograms(IniFile.ParseSupervisor(source)).SelectMany(program => program.Options)
                : UnitReader.ListDirectives([new UnitFile(source)], "Service")
        );
    }

    /// <returns>The value of each setting, such as <c>User</c>. A list has a line for each item.</returns>
    public static Dictionary<string, string> Read(IEnumerable<IniLine> directives)
    {
        var values = new Dictionary<string, List<string>>(StringComparer.Ordinal);
        foreach (var (key, lines) in directives.Where(l => !StartGuards.IsGuard(l)).Select(l => l.Setting!.Value))
        {
            var value = lines.Replace('\n', ' ').Trim();
            // An empty value resets a directive. Only an empty CapabilityBoundingSet is a value: it drops all
            // capabilities.
            if (value.Length == 0 && key != "CapabilityBoundingSet")
                values.Remove(key);
            else if (UnitReader.IsList(key) && values.TryGetValue(key, out var earlier))
                earlier.Add(value);
            else
                values[key] = [value];
        }

        return values.ToDictionary(v => v.Key, v => string.Join('\n', v.Value), StringComparer.Ordinal);
    }
}
