namespace ConsulGen.Core;

/// <summary>The inventory's <c>deploy</c>. Values that it doesn't set are null.</summary>
/// <param name="Api">A URL with <c>https</c>, <c>http</c> or <c>unix</c>.</param>
/// <param name="AllowsHttp">Whether <paramref name="Api"/> may use <c>http</c> beyond loopback.</param>
/// <param name="Vendor">Whether the bundle contains the playbook and <c>install.sh</c>.</param>
public sealed record DeploySettings(
    ScalarValue? AnsibleInventory = null,
    ScalarValue? Secrets = null,
    string? Api = null,
    bool AllowsHttp = false,
    bool Vendor = true
)
{
    public static DeploySettings Read(MapValue map, FindingBag findings)
    {
        var api = map["api"] as ScalarValue;
        var allowsHttp = map.Flag("allow_http") is true;
        if (api is not null && !IsSafeUrl(api.Text, allowsHttp))
            findings.Add(
                "invalid-address",
                api.Span,
                "`deploy.api` must be an `https` or `unix` URL without a user. Only a loopback address can use `http`.",
                "Write it like `https://consul.example.org:8501`. To send tokens unencrypted, set `deploy.allow_http`."
            );
        return new DeploySettings(
            ReadPath("ansible_inventory"),
            ReadPath("secrets"),
            api?.Text.TrimEnd('/'),
            allowsHttp,
            map["vendor"] is not ScalarValue { Text: "false" }
        );

        ScalarValue? ReadPath(string key) => map[key] is ScalarValue { Text.Length: > 0 } path ? path : null;
    }

    /// <summary>One of the paths, from the current directory. One that starts with <c>~/</c> stays as it is.</summary>
    public static string Resolve(string path, SourceSpan span) =>
        path.StartsWith("~/", StringComparison.Ordinal) ? path : ReferencedFiles.Resolve(path, span);

    private static bool IsSafeUrl(string text, bool allowsHttp) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url)
        && url is { UserInfo: "", Query: "", Fragment: "" }
        && (
            url is { Scheme: "https" } or { Scheme: "unix", Host: "" }
            || (url.Scheme == "http" && (allowsHttp || url.IsLoopback))
        );
}
