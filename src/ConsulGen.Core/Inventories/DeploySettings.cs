using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>The inventory's <c>deploy</c>. Values that it doesn't set are null.</summary>
/// <param name="Api">A URL with <c>https</c>, <c>http</c> or <c>unix</c>.</param>
/// <param name="AllowsHttp">Whether <paramref name="Api"/> may use <c>http</c> beyond loopback.</param>
/// <param name="Vendor">Whether the bundle contains the playbook and <c>install.sh</c>.</param>
public sealed record DeploySettings(
    AnsibleInput? Ansible = null,
    ScalarValue? Secrets = null,
    string? Api = null,
    bool AllowsHttp = false,
    bool Vendor = false
)
{
    /// <summary>The position of <c>hosts: external</c>. None if deployments install the hosts through SSH.</summary>
    public SourceSpan ExternalSpan { get; private init; }

    /// <summary>The position of <see cref="Api"/>.</summary>
    public SourceSpan ApiSpan { get; private init; }

    /// <summary>Whether the team's own tools install the hosts, so that deployments use only the API.</summary>
    public bool HasExternalHosts => ExternalSpan.Exists;

    /// <summary>Reads the inventory's <c>deploy</c>, and reports invalid values as findings.</summary>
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
        if (allowsHttp && api?.Text.StartsWith("http:", StringComparison.OrdinalIgnoreCase) is not true)
            UnusedSettings.Report(
                findings,
                map["allow_http"]!.Span,
                "deploy.allow_http",
                "`deploy.api` is no `http` URL",
                "Remove it. It isn't needed for agents that a deployment reaches through SSH."
            );
        var external = map["hosts"] is ScalarValue { Text: "external" } hosts ? hosts.Span : SourceSpan.None;
        if (external.Exists && api is null)
            findings.Add(
                "missing-key",
                external,
                "With `hosts: external`, `apply` and `status` reach the cluster only through its API.",
                "Set `deploy.api` to the URL of a server or a load balancer, such as `https://10.0.0.1:8501`."
            );
        var ansible = AnsibleInput.Read(map);
        if (map.Flag(AnsibleInput.PlaybookKey) is true)
            findings.Add(
                "value-not-allowed",
                map[AnsibleInput.PlaybookKey]!.Span,
                "`true` names no directory.",
                "Write the directory of your playbooks, such as `.`, or `false`."
            );
        else if (ansible is null && map.Text(AnsibleInput.PlaybookKey) is not null)
            UnusedSettings.Report(
                findings,
                map[AnsibleInput.PlaybookKey]!.Span,
                $"deploy.{AnsibleInput.PlaybookKey}",
                "`deploy.ansible_inventory` isn't set",
                "Name your Ansible inventory there, or remove this key."
            );
        return new DeploySettings(
            ansible,
            ReadPath("secrets"),
            api?.Text.TrimEnd('/'),
            allowsHttp,
            map.Flag("vendor") is true
        )
        {
            ApiSpan = api?.Span ?? SourceSpan.None,
            ExternalSpan = external,
        };

        ScalarValue? ReadPath(string key) => map[key] is ScalarValue { Text.Length: > 0 } path ? path : null;
    }

    /// <summary>One of the paths, from the current directory. One that starts with <c>~/</c> stays as it is.</summary>
    public static string Resolve(string path, SourceSpan span) =>
        path.StartsWith("~/", StringComparison.Ordinal) ? path : ReferencedFiles.Resolve(path, span);

    private static bool IsSafeUrl(string text, bool allowsHttp)
    {
        if (!Uri.TryCreate(text, UriKind.Absolute, out var url) || url is not { UserInfo: "", Query: "", Fragment: "" })
            return false;
        return url.Scheme switch
        {
            "https" => true,
            "unix" => url.Host == "",
            "http" => allowsHttp || url.IsLoopback,
            _ => false,
        };
    }
}
