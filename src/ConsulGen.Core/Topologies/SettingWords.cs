namespace ConsulGen.Core.Topologies;

/// <summary>Converts the enums of our own settings from and to the words that an inventory has for them.</summary>
public static class SettingWords
{
    /// <summary>The name in kebab case, such as <c>systemd-resolved</c>.</summary>
    public static string ToWord(this Enum value) => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());

    /// <returns>Null if the setting is missing, or has an unknown word, which the schema reports.</returns>
    internal static T? Parse<T>(string? word)
        where T : struct, Enum
    {
        if (word is null)
            return null;
        foreach (var value in Enum.GetValues<T>())
            if (value.ToWord() == word)
                return value;
        return null;
    }
}
