using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>Turns the settings that need no check beyond the schema into the typed properties of a host.</summary>
internal static class HostSettingsReader
{
    public static T ReadCommonSettings<T>(T host)
        where T : Host =>
        host with
        {
            AnsibleName = host.Settings.Text("ansible_name"),
            IsOptional = host.Settings.Flag("optional") ?? false,
            SshHost = host.Settings.Map("ssh").Text("host"),
            SshUser = host.Settings.Map("ssh").Text("user"),
            OsFamily = SettingWords.Parse<OsFamily>(host.Settings.Text("os_family")),
        };

    public static Agent ReadAgentSettings(Agent agent) =>
        ReadCommonSettings(agent) with
        {
            HasEnvoy = agent.Settings.Flag("envoy") ?? false,
            WantsRejoin = agent.Settings.Flag("rejoin") ?? agent.Pool is not null,
            SupervisorDirectory = agent.Supervisor.Text("conf_dir"),
            HasExternalCertificates = Tls.HasExternalCertificates(agent.Security.Tls),
            HasAutoEncryptPreset = Tls.UsesAutoEncrypt(agent.Security.Tls),
            IssuesTokens = agent.Security.Acl?.Flag("issue_tokens"),
            GrantsMeshWrite = agent.Security.Acl?.Flag("grant_mesh_write") is true,
        };

    /// <returns>Null without <c>dns_forward</c>, and for unmanaged hosts.</returns>
    public static DnsForward? ReadDnsForward(EffectiveLevel level)
    {
        var resolver = SettingWords.Parse<DnsResolver>(level.DnsForward?.Text);
        return level.IsManaged && resolver is not null ? new DnsForward(resolver.Value, level.DnsForward!) : null;
    }

    /// <param name="name">The name of the pool's group.</param>
    public static Pool ReadPool(string name, MapValue block, ImmutableArray<string> networks)
    {
        var defaults = new Pool(name, block, networks);
        return defaults with
        {
            Size = block.PositiveNumber("size") ?? defaults.Size,
            Prefix = block.Text("node_prefix") ?? defaults.Prefix,
            ValueNames = [.. block["values"]?.Texts().Distinct() ?? []],
            ValuesCommand = [.. block["values_command"]?.Texts() ?? []],
            SecretsCommand = [.. block["secrets_command"]?.Texts() ?? []],
            SecretsFile = block.Text("secrets_file") ?? defaults.SecretsFile,
            Mirror = block.Text("mirror") ?? defaults.Mirror,
        };
    }
}
