namespace ConsulGen.Tests.Support;

/// <summary>
/// Most inventories of tests leave out <c>acl: false</c>, or <c>gossip: false</c> and <c>tls: false</c> beside ACLs, to
/// show only what they are about.
/// </summary>
internal static partial class TrustedNetwork
{
    /// <summary>Adds the missing lines at the end of an inventory, so that no position moves.</summary>
    public static string Declare(string text)
    {
        var isFlow = FlowInventory().IsMatch(text);
        if ((!isFlow && !Datacenters().IsMatch(text)) || Has("extends"))
            return text;
        var hasAcl = Has("acl") || text.Contains("acl: { enabled: true", StringComparison.Ordinal);
        List<string> missing = hasAcl ? [] : ["acl"];
        if (MayEnableAcls().IsMatch(text))
            missing.AddRange(((string[])["gossip", "tls"]).Where(key => !Has(key)));
        if (isFlow)
            return text.Insert(text.LastIndexOf('}'), string.Concat(missing.Select(key => $", \"{key}\": false ")));
        var lines = string.Concat(missing.Select(key => $"{key}: false\n"));
        return text.EndsWith('\n') || lines == "" ? text + lines : $"{text}\n{lines}";

        bool Has(string key) => Regex.IsMatch(text, isFlow ? $"{key}\"?:" : $"^\"?{key}\"?:", RegexOptions.Multiline);
    }

    [GeneratedRegex("""^"?datacenters"?:""", RegexOptions.Multiline)]
    private static partial Regex Datacenters();

    [GeneratedRegex("""\A\{.*datacenters"?:.*\}\s*\z""", RegexOptions.Singleline)]
    private static partial Regex FlowInventory();

    [GeneratedRegex("""\bacl(_datacenter)?"?:(?! false)""")]
    private static partial Regex MayEnableAcls();
}
