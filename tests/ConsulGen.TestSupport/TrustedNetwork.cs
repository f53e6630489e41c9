namespace ConsulGen.Tests.Support;

/// <summary>Most inventories of tests leave out <c>acl: false</c>, to show only what they are about.</summary>
internal static partial class TrustedNetwork
{
    /// <summary>Adds that line at the end of an inventory without <c>acl</c>, so that no position moves.</summary>
    public static string Declare(string text)
    {
        if (FlowInventoryWithoutAcl().IsMatch(text))
            return text.Insert(text.LastIndexOf('}'), ", \"acl\": false ");
        if (!Datacenters().IsMatch(text) || AclOrBase().IsMatch(text))
            return text;
        return $"{text}{(text.EndsWith('\n') ? "" : "\n")}acl: false\n";
    }

    [GeneratedRegex("""^"?datacenters"?:""", RegexOptions.Multiline)]
    private static partial Regex Datacenters();

    [GeneratedRegex("""\A\{(?!.*(acl|extends)"?:).*datacenters"?:.*\}\s*\z""", RegexOptions.Singleline)]
    private static partial Regex FlowInventoryWithoutAcl();

    [GeneratedRegex("""^"?(acl|extends)"?:|acl: \{ enabled: true""", RegexOptions.Multiline)]
    private static partial Regex AclOrBase();
}
