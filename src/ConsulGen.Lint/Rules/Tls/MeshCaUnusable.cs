namespace ConsulGen.Lint;

/// <remarks>
/// agent/connect/ca/provider_vault.go and provider_consul.go read these settings only after the election of a leader.
/// Run with 1.12.9 and Vault 2.0.1.
/// </remarks>
internal sealed class MeshCaUnusable()
    : LintRule("mesh-ca-unusable", Severity.Warning, "Servers start, but can't use the settings of the mesh CA")
{
    private const string Fails = "The mesh CA doesn't start";

    /// <summary>The names that Vault's own tools use, and Consul's for them.</summary>
    private static readonly ImmutableArray<(string Key, string Meant)> OtherNames =
    [
        ("ca_cert", "ca_file"),
        ("client_cert", "cert_file"),
        ("client_key", "key_file"),
        ("skip_verify", "tls_skip_verify"),
        ("tls_ca_file", "ca_file"),
    ];

    public override void Check(Topology topology, Report report)
    {
        foreach (var server in topology.DistinctConfigs.Where(a => a.IsServer && a.Mesh.IsOn))
        {
            var connect = server.Config.Map("connect");
            var config = new EntryFields(connect.Map("ca_config"));
            var problems = connect.Text("ca_provider") switch
            {
                "vault" => FindVaultProblems(config),
                null or "" or "consul" => FindBuiltInProblems(config),
                _ => [],
            };
            foreach (var (key, message, help) in problems)
                report(server.PlaceOf(config[key]), message, help);
        }
    }

    private static IEnumerable<(string Key, string Message, string Help)> FindBuiltInProblems(EntryFields config)
    {
        if (config.Has("root_pki_path"))
            yield return (
                "root_pki_path",
                "Servers ignore Vault and use the built-in CA, because `connect.ca_provider` isn't `vault`.",
                "Set `connect.ca_provider: vault`."
            );
        foreach (var key in (string[])["private_key", "root_cert"])
            if (config[key] is ScalarValue { Text: ['/' or '.', ..] })
                yield return (
                    key,
                    $"{Fails}, because `{key}` must be the content of a PEM file, not its path.",
                    "Use the whole content of the file, including its `-----BEGIN` line."
                );
    }

    private static IEnumerable<(string Key, string Message, string Help)> FindVaultProblems(EntryFields config)
    {
        if (
            config["address"] is ScalarValue { HasPlaceholders: false, Text: [_, ..] address }
            && !address.Contains("://", StringComparison.Ordinal)
        )
            yield return (
                "address",
                $"{Fails}, because the address of Vault isn't a URL.",
                $"Write `https://{TruncatedText.Truncate(address)}`."
            );
        if (
            config.Text("root_pki_path").Trim('/') is [_, ..] root
            && root == config.Text("intermediate_pki_path").Trim('/')
            && config.Text("root_pki_namespace") == config.Text("intermediate_pki_namespace")
        )
            yield return (
                "intermediate_pki_path",
                "Consul replaces the root CA in Vault with its intermediate CA, because both have the same path.",
                "Use a separate `intermediate_pki_path`, which only this datacenter uses."
            );
        if (config.Count("cert_file", "key_file") == 1)
            yield return (
                config.Has("cert_file") ? "cert_file" : "key_file",
                $"{Fails}, because a client certificate for Vault needs both `cert_file` and `key_file`.",
                "Set both. To trust the certificate of Vault, use `ca_file`."
            );
        if (config.In("auth_method").Text("type") == "token")
            yield return (
                "auth_method",
                $"{Fails}, because `auth_method` doesn't support the type `token`.",
                "Remove `auth_method`, and set `token`."
            );
        foreach (var (key, meant) in OtherNames.Where(n => config.Has(n.Key) && !config.Has(n.Meant)))
            yield return (key, $"Consul ignores `{key}` when it connects to Vault.", $"Write `{meant}`.");
    }
}
