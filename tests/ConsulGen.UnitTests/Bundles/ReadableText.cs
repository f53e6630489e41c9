namespace ConsulGen.Tests;

/// <summary>Replaces the parts of a generated file that a person can't review: hashes and encoded files.</summary>
internal static class ReadableText
{
    /// <summary>These change with each file or setting that they cover. <see cref="HashTests"/> tests them.</summary>
    private const string Hashes = """(?<=^restart_hash=|^unit_hash=|"(hash|files)": ?")[0-9a-f]{8,}""";

    /// <summary>
    /// A pool's <c>pool.json</c> has its <c>cloud-init.yml</c> in one string, and that has each other file in one.
    /// </summary>
    private const string EncodedFiles = """(?<=^ +("user_data"|content): )".*"$""";

    /// <param name="bundle">All files of the bundle. A pool's user data contains some of them.</param>
    public static string[] ReadLines(BundleFile file, IReadOnlyList<BundleFile> bundle)
    {
        Assert.DoesNotContain('\r', file.Text);
        var text = Regex.Replace(DecodeUserData(file, bundle), Hashes, "(hash)", RegexOptions.Multiline);
        if (!text.EndsWith('\n'))
            text += "\n(no newline at the end)\n";
        return text[..^1].Split('\n');
    }

    /// <summary>Replaces each encoded file with the path of a file that has its text, or with its lines.</summary>
    private static string DecodeUserData(BundleFile file, IReadOnlyList<BundleFile> bundle)
    {
        var name = Path.GetFileName(file.Path);
        if (name is not ("pool.json" or "cloud-init.yml"))
            return file.Text;
        var directory = file.Path[..^name.Length];
        var filesOfPool = bundle.Where(other => other.Path.StartsWith(directory, StringComparison.Ordinal)).ToList();
        return Regex.Replace(file.Text, EncodedFiles, Decode, RegexOptions.Multiline);

        string Decode(Match literal)
        {
            var text = JsonSerializer.Deserialize<string>(literal.Value)!;
            if (filesOfPool.Find(other => other.Text == text) is { } same)
                return $"(the text of {same.Path[directory.Length..]})";
            return ("|\n" + text).Replace("\n", "\n      ", StringComparison.Ordinal);
        }
    }
}
