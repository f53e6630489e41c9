namespace ConsulGen.Tests.Support;

/// <summary>The files of <c>tests/formats</c>. Its README says what to do if a test of them fails.</summary>
internal static class FormatSamples
{
    /// <summary>The text of each format from 1 to the current one.</summary>
    public static List<string> Read(string name, int currentFormat, string extension = "json") =>
        [
            .. from format in Enumerable.Range(1, currentFormat)
            select File.ReadAllText(Repository.PathOf($"tests/formats/{name}-{format}.{extension}")),
        ];

    /// <summary>The paths of the samples with this name that the programs of released commits have written.</summary>
    public static List<string> ListReleased(string file) =>
        [.. Directory.GetFiles(Repository.PathOf("tests/formats"), file, SearchOption.AllDirectories).Order()];
}
