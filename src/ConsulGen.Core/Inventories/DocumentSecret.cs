namespace ConsulGen.Core.Inventories;

/// <summary>A secret in an application's document, such as a password in YAML, JSON or a properties file.</summary>
/// <param name="Line">From 1.</param>
/// <param name="Text">The secret, up to a space, quote or backslash. Messages must never show it.</param>
public sealed partial record DocumentSecret(int Line, string Text)
{
    /// <summary>
    /// A value that starts with one of these is encrypted, stands for another value, or is a mapping or a list.
    /// </summary>
    private static readonly string[] HarmlessStarts = ["$", "{", "[", "#", "*", "&", "!", "ENC(", "%("];

    /// <summary>Finds at most one in each line. It needs no valid syntax, and skips comments.</summary>
    public static IEnumerable<DocumentSecret> Find(string document)
    {
        foreach (var (index, line) in document.Split('\n').Index())
            if (!line.TrimStart().StartsWith('#') && FindStart(line) is { } start)
                yield return new DocumentSecret(index + 1, line[start..].Split(' ', '"', '\'', '\\', '\r')[0]);
    }

    private static int? FindStart(string line)
    {
        foreach (Match setting in Setting().Matches(line))
        {
            var value = setting.Groups["value"];
            if (IsSecretName(setting.Groups["name"].Value) && IsSecretValue(value.Value))
                return value.Index;
        }

        var secret = PrivateKeyOrPasswordInUrl().Match(line);
        return secret.Success ? secret.Index : null;
    }

    /// <summary>Only the last words of a name decide, so the start of a long one doesn't matter.</summary>
    private static bool IsSecretName(string name) => SecretNames.IsName(string.Join('.', name.Split('.').TakeLast(2)));

    private static bool IsSecretValue(string value)
    {
        if (HarmlessStarts.Any(start => value.StartsWith(start, StringComparison.Ordinal)))
            return false;
        // The lines of a block follow these marks.
        if (value is ['|' or '>', ..])
            return true;
        return value.Length >= 4 && value.ToLowerInvariant() is not ("null" or "true" or "false" or "none");
    }

    /// <summary>The value is in a lookahead, because it can contain more settings, as the URL of JDBC does.</summary>
    [GeneratedRegex("""(?<![\w.-]|\$\{)(?<name>(?>[\w.-]+))["']?[ \t]*[:=][ \t]*["']?(?=(?<value>[^\s"',}]{1,16}))""")]
    private static partial Regex Setting();

    [GeneratedRegex(@"-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----|(?<=://[^/\s:@]{0,64}:)(?![${])[^/\s@]{1,256}@")]
    private static partial Regex PrivateKeyOrPasswordInUrl();
}
