using ConsulGen.Core.Bundles;
using ConsulGen.Core.Formats;

namespace ConsulGen.Import;

/// <summary>Reads the settings of a unit's <c>[Service]</c>, or of a supervisor program.</summary>
internal static class UnitDirectives
{
    /// <returns>The value of each setting, such as <c>User</c>. A list has a line for each item.</returns>
    public static Dictionary<string, string> Read(string text)
    {
        var values = new Dictionary<string, List<string>>(StringComparer.Ordinal);
        var isProgram = text.Contains("[program:", StringComparison.Ordinal);
        foreach (var line in IniFile.Parse(text, indented: isProgram).Directives)
        {
            if (line.Section is "Unit" or "Install" || StartGuards.IsGuard(line) || line.Setting is not { } setting)
                continue;
            var (key, value) = setting;
            // In supervisor's files, a comment starts with a space and a semicolon.
            value = isProgram ? value.Split(" ;")[0].Trim() : value;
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
