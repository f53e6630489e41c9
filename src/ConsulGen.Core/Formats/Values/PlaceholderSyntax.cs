namespace ConsulGen.Core.Formats;

/// <summary>Recognizes texts that consist of one placeholder, and so take the type of its value.</summary>
internal static class PlaceholderSyntax
{
    /// <summary>Whether the text is <c>${NAME}</c> and nothing else.</summary>
    public static bool IsWhole(string text) =>
        text.StartsWith("${", StringComparison.Ordinal) && text.IndexOf('}') == text.Length - 1;

    public static bool IsVariable(string text) => IsWholeOf(text, "${vars.");

    public static bool IsItem(string text) => text == "${item}" || IsWholeOf(text, "${item.");

    /// <summary>Whether it stands for a value that the author has written elsewhere, which can have any type.</summary>
    public static bool IsVariableOrItem(string text) => IsVariable(text) || IsItem(text);

    public static bool CanBeCollection(string text) => IsVariableOrItem(text) || IsWholeOf(text, "${servers");

    private static bool IsWholeOf(string text, string start) =>
        text.StartsWith(start, StringComparison.Ordinal) && IsWhole(text);
}
