using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// The files of a pool's machines before they boot. All belong to root. A file that needs a name, an address, a secret
/// or another owner is a template below <see cref="Pool.Directory"/>. <c>consul_pool.py</c> reads the settings.
/// </summary>
public sealed class PoolImage
{
    private readonly Agent _agent;
    private readonly Pool _pool;
    private readonly Topology _topology;
    private readonly List<HostFile> _files = [];

    /// <param name="part">That of a pool.</param>
    public PoolImage(HostPart part, Topology topology)
    {
        _agent = (Agent)part.Revealed;
        _pool = _agent.Pool!;
        _topology = topology;
        var templates = new List<Value>();
        foreach (var (file, secrets) in ListFiles(part.Placed))
        {
            // A file with another owner, a secret or a stand-in becomes a template, which the machine completes at
            // boot.
            var isFinal = file is { Owner: "root", Group: "root" } && secrets.IsEmpty;
            if (isFinal && !_pool.HasStandIns(file.Content.Text))
            {
                _files.Add(file);
                continue;
            }

            var path = $"{Pool.Directory}/templates{file.Path}";
            _files.Add(new HostFile(path, file.Content, "0600", "root", "root") { ExtraUnit = file.ExtraUnit });
            templates.Add(Describe(file.Path, file.Mode, file.Owner, file.Group, secrets));
        }

        var settings = DescribeSettings(new ListValue([.. templates]));
        var parts = _files.Select(file => $"{file.Path} {file.Mode} {file.Content.Hash}\n");
        Hash = new Content(string.Concat(parts) + JsonWriter.Write(settings)).Hash[..12];
        settings = MapValue.InOrder([("hash", Text(Hash)), .. settings.Entries.Select(e => (e.Key, e.Value))]);
        _files.Add(new HostFile(Pool.SettingsFile, JsonWriter.Write(settings), "0600"));
        _files.Sort((a, b) => string.CompareOrdinal(a.Path, b.Path));
    }

    /// <summary>A hash of all files and settings, in 12 hex digits. Machines have it in <c>node_meta</c>.</summary>
    public string Hash { get; }

    /// <summary>The file in which a machine gives its agent what only that machine knows.</summary>
    public static string PathOfMachineConfig(Agent agent) => agent.Install.ConfigDir + "/machine.json";

    /// <summary>The files in the pool's directory of the bundle.</summary>
    public List<HostFile> ListDirectory()
    {
        var userData = WriteCloudInit();
        return
        [
            new("cloud-init.yml", userData) { Kind = FileKind.Pool },
            new(InstallConf.FileName, InstallConf.CreateForPool(_agent, _topology.Name, _files).ToString()),
            new("pool.json", JsonWriter.Write(DescribeForTerraform(userData))) { Kind = FileKind.PoolPorts },
            .. _files,
        ];
    }

    /// <summary>
    /// The content of <c>pool.json</c>. Its keys are a public interface, which docs/reference/pools.md describes.
    /// </summary>
    private MapValue DescribeForTerraform(string userData)
    {
        var ports =
            from port in Connections.ForTopology(_topology).OpenPortsOf(_agent)
            from callers in port.From
            from protocol in (string[])(port.Udp ? ["tcp", "udp"] : ["tcp"])
            select MapValue.InOrder(
                ("name", Text(port.Name)),
                ("protocol", Text(protocol)),
                ("from_port", port.Port),
                ("to_port", port.LastPort),
                ("peer", Text(callers.Id)),
                ("networks", ListValue.From(callers.IsAnyone ? ["0.0.0.0/0"] : callers.Networks.Select(AddMask)))
            );
        return MapValue.InOrder(
            ("name", Text(_pool.Name)),
            ("datacenter", Text(_agent.Datacenter)),
            ("consul_version", Text(_agent.Version.ToString())),
            ("hash", Text(Hash)),
            ("ports", new ListValue([.. ports])),
            ("user_data", Text(userData))
        );

        static string AddMask(string network)
        {
            if (network.Contains('/', StringComparison.Ordinal))
                return network;
            if (Network.IsIPv4(network))
                return network + "/32";
            return network + "/128";
        }
    }

    /// <summary>Each file with the names of its secrets, by the text that stands for them.</summary>
    private IEnumerable<(HostFile File, MapValue Secrets)> ListFiles(List<HostFile> placed)
    {
        var apps = AppFile
            .ListFor(_agent, _topology)
            .Where(f => f.File.Content.Text.Contains(App.TokenMark, StringComparison.Ordinal))
            .ToDictionary(f => f.File.Path, f => MapValue.InOrder((App.TokenMark, Text(f.App.SecretName))));
        foreach (var file in placed)
            yield return (file, apps.GetValueOrDefault(file.Path) ?? MapValue.Empty);
        if (SecretsTemplate.Render(_agent) is { } content)
            yield return (
                new HostFile(AgentPaths.SecretsFile(_agent), content, "0640", "root", _agent.Install.Group),
                MapValue.InOrder(SecretSplit.ListNames(_agent).Select(name => ($"@{name}@", (Value)Text(name))))
            );
    }

    private MapValue DescribeSettings(ListValue templates)
    {
        var install = _agent.Install;
        var secrets = new PoolSecrets(_agent, _topology);
        var api = HttpApi.FromAgent(_agent);
        var token = _agent.Acl.TokenFor("agent") ?? _agent.Acl.DefaultToken;
        var tokenSecret = secrets.ManagementToken is null ? (token as SecretValue)?.Name : Pool.ManagementSecret;
        var directories =
            from directory in AgentPaths.Directories(_agent)
            where directory.Mode.Length > 0
            let access = Describe(directory.Path, directory.Mode, directory.Owner, directory.Group)
            select access.With("entries", ListValue.From(ListOwnEntries(directory.Path)));
        var pathsOfSecrets =
            from name in SecretSplit.ListNames(_agent)
            where _agent.Secrets[name].Source == SecretSource.File
            select (name, (Value)Text(_agent.Secrets[name].Text));
        return MapValue.InOrder(
            ("pool", Text(secrets.Id)),
            ("prefix", Text(_pool.Prefix)),
            ("stand_ins", MapValue.InOrder(("name", Text(_pool.NodeName)), ("address", Text(Pool.Address)))),
            ("values_command", ListValue.From(_pool.ValuesCommand)),
            ("values", MapValue.InOrder(_pool.ValueNames.Select(name => (name, (Value)Text(_pool.StandInFor(name)))))),
            ("networks", ListValue.From(_pool.Networks.Where(Network.IsIPv4))),
            ("servers", _agent.IsServer ? _pool.Size : 0),
            ("unit", Text(install.Unit)),
            ("leave_signal", Text(_agent.IsServer ? null : StopBehavior.FindLeaveSignal(_agent))),
            ("firewall_unit", Text(_agent.Firewall is null ? null : ExtraUnit.ForFirewall(_agent).Name)),
            ("user", Text(install.User)),
            ("group", Text(install.Group)),
            ("binary", Text(install.Binary)),
            ("version", Text(install.Version.ToString())),
            ("mirror", Text(install.Method == InstallMethod.Download ? _pool.Mirror : null)),
            ("sha256", MapValue.InOrder(install.Checksums.Select(sum => (sum.Architecture, (Value)Text(sum.Sha256))))),
            ("machine_config", Text(PathOfMachineConfig(_agent))),
            ("data_dir", Text(_agent.DataDirectory)),
            ("directories", new ListValue([.. directories])),
            ("templates", templates),
            ("needs_secrets", !secrets.IsEmpty),
            ("secrets_command", ListValue.From(_pool.SecretsCommand)),
            ("secrets_file", Text(_pool.SecretsFile)),
            ("secret_files", new ListValue([.. ListSecretFiles()])),
            ("secret_paths", MapValue.InOrder(pathsOfSecrets)),
            ("token_secret", Text(tokenSecret)),
            ("token", Text((token as ScalarValue)?.Text)),
            ("api", Text(api?.Address)),
            ("api_ca", Text(api?.Ca)),
            ("api_client", ListValue.From(api?.Client is var (certificate, key) ? [certificate, key] : [])),
            ("services", ListValue.From(_agent.ListedServiceNames.Where(name => !_pool.HasStandIns(name))))
        );
    }

    private IEnumerable<Value> ListSecretFiles() =>
        from copy in _topology.RequiredSecrets.For(_agent)
        where copy.Path is not null
        let access = AgentPaths.AccessOfSecret(_agent, copy.Path!)
        select Describe(copy.Path!, access.Mode, "root", access.Group);

    /// <summary>
    /// Writes the user data for cloud-init. It sets <c>merge_how</c>, because by default a part replaces the lists of
    /// earlier parts. Its <c>runcmd</c> leaves the shell's options alone, because the commands of all parts become one
    /// script (tried with cloud-init 22.4.2).
    /// </summary>
    private string WriteCloudInit()
    {
        var units = _files.Select(f => f.ExtraUnit).OfType<ExtraUnit>().Select(unit => unit.Name).Distinct().ToList();
        string?[] packages =
        [
            _agent.Firewall?.Tool.ToWord(),
            _agent.Resolver == DnsResolver.SystemdResolved ? null : _agent.Resolver?.ToWord(),
        ];
        var files = _files.Select(file =>
            MapValue.InOrder(
                ("path", Text(file.Path)),
                ("permissions", Text(file.Mode)),
                ("content", Text(file.Content.Text))
            )
        );
        List<(string, Value)> document =
        [
            ("merge_how", Text("list(append)+dict(no_replace,recurse_list)+str()")),
            ("write_files", new ListValue([.. files])),
        ];
        if (packages.OfType<string>().Any())
            document.Add(("packages", ListValue.From(packages.OfType<string>())));
        var enable = Shell.Line(["systemctl", "enable", "--quiet", .. units]);
        var start = Shell.Line(["systemctl", "restart", "--no-block", .. units]);
        document.Add(("runcmd", ListValue.From([$"{enable} && {start}"])));
        return "#cloud-config\n" + YamlWriter.Write(MapValue.InOrder(document), GeneratedComment.Text);
    }

    /// <summary>The names in a directory that are the agent's files or the image's, or lead to them.</summary>
    private IEnumerable<string> ListOwnEntries(string directory)
    {
        string[] paths =
        [
            _agent.Install.Binary,
            .. AgentPaths.WrittenFiles(_agent),
            .. AgentPaths.Directories(_agent).Select(other => other.Path),
            .. _agent.CustomFiles.Select(file => file.Path),
        ];
        var below = paths.Where(path => path != directory && StandardDirectories.IsBelow(path, directory));
        return below.Select(path => path[directory.Length..].Split('/')[1]).Distinct();
    }

    private static MapValue Describe(string path, string mode, string user, string group, MapValue? secrets = null) =>
        MapValue.InOrder(
            ("path", Text(path)),
            ("access", Text($"{mode} {user} {group}")),
            ("secrets", secrets ?? MapValue.Empty)
        );

    private static ScalarValue Text(string? text) => ScalarValue.From(text ?? "");
}
