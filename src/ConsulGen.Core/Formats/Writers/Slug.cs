using ConsulGen.Core.Text;

namespace ConsulGen.Core.Formats;

/// <summary>File names that are valid on every system and need no quotes in any format.</summary>
public static class Slug
{
    private const int MaxLength = 63;
    private const int HashLength = 8;

    /// <summary>
    /// The text itself if it is valid. Otherwise, its valid characters and a part of its hash. Different texts always
    /// have different results.
    /// </summary>
    public static string Create(string text)
    {
        var name = Safe(text);
        return name == text && name.Length is > 0 and <= MaxLength && !HasHashSuffix(name) ? name : Hashed(name, text);
    }

    private static string Hashed(string name, string text)
    {
        var hash = Content.HashOf(Encoding.UTF8.GetBytes(text))[..HashLength];
        if (name.Length > MaxLength - HashLength - 1)
            name = name[..(MaxLength - HashLength - 1)];
        return $"{(name.Length == 0 ? "x" : name)}-{hash}";
    }

    /// <summary>
    /// Like <see cref="Create"/>, but also different if texts differ only in case, because some file systems ignore it.
    /// </summary>
    public static string CreateCaseSafe(string text) =>
        text.Any(char.IsAsciiLetterUpper) ? Hashed(Safe(text), text) : Create(text);

    private static string Safe(string text)
    {
        var name = string.Create(text.Length, text, static (to, from) =>
            {
                for (var i = 0; i < to.Length; i++)
                    to[i] = char.IsAsciiLetterOrDigit(from[i]) || from[i] is '.' or '_' or '-' ? from[i] : '-';
            })
            .TrimStart('.', '-');

        // Windows removes a dot at the end, and treats device names with any extension as the device.
        if (name.EndsWith('.'))
            name = name.TrimEnd('.') + "-";
        return PortablePath.IsWindowsDevice(name) ? name.Replace('.', '-') + "-" : name;
    }

    private static bool HasHashSuffix(string name) =>
        name.Length > HashLength
        && name[^(HashLength + 1)] == '-'
        && name[^HashLength..].All(char.IsAsciiHexDigitLower);
}
