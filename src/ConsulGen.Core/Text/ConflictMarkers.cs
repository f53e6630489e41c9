namespace ConsulGen.Core.Text;

/// <summary>Reads a text that Git couldn't merge, in each <c>merge.conflictStyle</c>.</summary>
public static class ConflictMarkers
{
    private const string Ours = "<<<<<<<";
    private const string Base = "|||||||";
    private const string Theirs = "=======";
    private const string Merged = ">>>>>>>";

    public static bool AreIn(string text) => text.Contains($"\n{Merged} ", StringComparison.Ordinal);

    /// <summary>The merged lines with our side of each conflict.</summary>
    public static string ReadOurs(string text) => ReadSide(text, Ours);

    /// <summary>The merged lines with their side of each conflict.</summary>
    public static string ReadTheirs(string text) => ReadSide(text, Theirs);

    private static string ReadSide(string text, string side)
    {
        var lines = new List<string>();
        var section = Merged;
        foreach (var line in text.Split('\n'))
        {
            var firstWord = line.TrimEnd('\r').Split(' ', 2)[0];
            if (firstWord is Ours or Base or Theirs or Merged)
                section = firstWord;
            else if (section == Merged || section == side)
                lines.Add(line);
        }

        return string.Join('\n', lines);
    }
}
