namespace ConsulGen.Core.Formats;

/// <summary>Recognizes placeholders. A text that consists of one takes the type of its value.</summary>
public static partial class PlaceholderSyntax
{
    /// <summary>The variables that a written value reads, such as <c>a</c> for <c>${vars.a.b}</c>.</summary>
    public static IEnumerable<string> ListVariables(Value value) =>
        value.HasPlaceholders ? value.Texts().SelectMany(text => VariableName().Matches(text), (_, m) => m.Value) : [];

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

    [GeneratedRegex(@"(?<=(?<!\$)\$\{vars\.)[^.}]+")]
    private static partial Regex VariableName();
}
