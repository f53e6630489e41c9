namespace ConsulGen.Core.Inventories;

/// <summary>What becomes of a plain word after a name such as <c>token</c>, which is rarely a secret.</summary>
public enum Doubt
{
    /// <summary>For errors, where a false alarm stops a build.</summary>
    Passes,

    /// <summary>For hiding a text or leaving it out, where a false alarm costs little.</summary>
    IsSecret,
}

/// <summary>Judges a name with its value. The more the value looks like a secret, the less its name must say.</summary>
public static partial class SecretSettings
{
    /// <summary>For a name that only suggests a secret. Abbreviations can look like shorter generated values.</summary>
    private const int MinGeneratedLength = 12;

    private const int MinLicenseLength = 32;

    /// <param name="value">Without its quotes.</param>
    public static bool IsSecret(string name, string value, Doubt doubt = Doubt.Passes)
    {
        if (!SecretNames.HasStem(name))
            return false;
        // The whole of a dotted name can be too long.
        name = string.Join('.', name.Split('.').TakeLast(2));
        var suggestsSecret = SecretNames.SuggestsSecret(name);
        if (!suggestsSecret && !SecretNames.IsName(name))
            return false;
        var form = SecretValues.Classify(value);
        if (form == ValueForm.Generated && suggestsSecret && value.Length >= MinGeneratedLength)
            return !IsFingerprint(name, value) && !IsNameOfLicense(name, value);
        return form >= FindLeastForm(name, value, doubt);
    }

    /// <summary>The least suspicious form that is a secret after this name. Null if the name says too little.</summary>
    private static ValueForm? FindLeastForm(string name, string value, Doubt doubt) =>
        SecretNames.GetLastWord(name) switch
        {
            "token" or "cookie" or "secret" when doubt == Doubt.IsSecret => ValueForm.Plain,
            "token" or "secret" => ValueForm.Mixed,
            // Load balancers name their servers in cookies, such as `app101`.
            "cookie" => ValueForm.Generated,
            _ when name == "-encrypt" || SecretNames.IsName(name) => ValueForm.Plain,
            "auth" when UserAndPassword().IsMatch(value) => ValueForm.Plain,
            "pwd" or "pw" or "credentials" when value.Any(char.IsAsciiDigit) => ValueForm.Plain,
            _ => null,
        };

    /// <summary>GnuPG and apt name a public key by 16 or 40 hex digits in upper case.</summary>
    private static bool IsFingerprint(string name, string value) =>
        SecretNames.GetLastWord(name) is "key" or "encrypt" && !SecretNames.IsName(name) && KeyId().IsMatch(value);

    /// <summary>A name such as <c>BSD-3-Clause</c> looks generated, but the key of a license is longer.</summary>
    private static bool IsNameOfLicense(string name, string value) =>
        SecretNames.GetLastWord(name) == "license" && value.Length < MinLicenseLength;

    [GeneratedRegex(@"\A[\w.-]+:[^\s:/]{4,}\z")]
    private static partial Regex UserAndPassword();

    [GeneratedRegex(@"\A(?:0x)?(?:[\dA-F]{16}|[\dA-F]{40})\z")]
    private static partial Regex KeyId();
}
