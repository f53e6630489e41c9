using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// The host's files of the bundle with its own secrets, for a copy of <c>rootfs</c> and for <c>install.sh</c>. The
/// engine's <c>pack_host</c> sends the same files, except for <see cref="FinishedFiles"/> and <c>export.conf</c>, which
/// <c>host/export.sh</c> describes.
/// </summary>
/// <param name="installScript"><c>install.sh</c>, which each host gets.</param>
public sealed class HostExport(Topology topology, BundleFile installScript)
{
    /// <summary>Removes a host. It runs there, and reads <c>install.sh</c> and <c>install.conf</c> from tar.</summary>
    public const string RemoveCommand = "cd \"$(mktemp -d)\" && tar -xf - && bash install.sh remove && rm -r \"$PWD\"";

    private readonly ExportNames _names = new(topology);

    /// <summary>Leaves out optional hosts and pools, which may have no running machine.</summary>
    private readonly ILookup<(string Datacenter, string Service), string> _hostNamesByService = (
        from agent in topology.Agents
        where !agent.IsOptional && agent.Pool is null
        from service in agent.Services
        select (Key: (agent.Datacenter, service.Name), Host: agent.Name)
    ).ToLookup(instance => instance.Key, instance => instance.Host);

    /// <summary>Whether the bundle has <c>cluster/</c>, which only <c>apply</c> writes into Consul.</summary>
    public static bool NeedsApply(Topology topology) => ClusterEmitter.HasFiles(topology);

    /// <inheritdoc cref="ExportNames.DirectoryOf"/>
    public string DirectoryOf(Host host) => _names.DirectoryOf(host);

    /// <summary>Whether only install.sh can finish the host's files, because one needs a secret of the host.</summary>
    public bool NeedsInstallScript(Host host) =>
        host is Agent agent && FinishedFiles.NeedsSecretOfHost(agent, topology);

    /// <summary>The secrets of a host with <see cref="Host.IsDeployed"/>, by their paths in its directory.</summary>
    /// <param name="findSecret">Finds a reference in the secrets of the host's cluster.</param>
    /// <param name="isNewCluster">Whether servers get the management token, which their first leader creates.</param>
    public Dictionary<string, ExportedSecret> ListSecrets(
        Host host,
        Func<SecretReference, ExportedSecret> findSecret,
        bool isNewCluster
    )
    {
        var secrets = new Dictionary<string, ExportedSecret>();
        foreach (var copy in topology.RequiredSecrets.For(host))
            secrets.TryAdd(InstallConf.PathOf(host, copy), findSecret(copy.Reference));
        var takesToken = isNewCluster && host is Agent agent && topology.RequiredSecrets.TakesManagementToken(agent);
        if (takesToken && topology.RequiredSecrets.ClusterOf(host).ManagementToken is { } token)
            secrets[SecretFiles.ManagementToken] = token.Literal is { } literal
                ? new ExportedSecret(SecretReference.ManagementToken, Sha256: null, Lineage: []) { Literal = literal }
                : findSecret(token.Reference!);
        return secrets;
    }

    /// <summary>All files of the host, below <see cref="DirectoryOf"/>.</summary>
    /// <param name="clusterId">The ID of the secrets. Null if the cluster has none.</param>
    /// <param name="secrets">The result of <see cref="ListSecrets"/>.</param>
    /// <param name="values">For each of these paths, the secret's value and a line feed.</param>
    public List<BundleFile> ListFiles(
        Host host,
        Guid? clusterId,
        Dictionary<string, ExportedSecret> secrets,
        Dictionary<string, Content> values
    )
    {
        var own = secrets.Where(secret => secret.Key != SecretFiles.ManagementToken).Select(secret => secret.Value);
        var files = ListPublicFiles(host).Append(DescribeSecrets(host, clusterId, own)).ToDictionary(file => file.Path);
        var finished = host is Agent agent ? new FinishedFiles(agent, topology, values).List(files).ToList() : [];
        List<BundleFile> all = [.. files.Values];
        all.Add(DescribeExport(host, all, secrets, finished));
        all.AddRange(values.Select(value => new BundleFile(value.Key, value.Value)).Concat(finished));
        var directory = DirectoryOf(host);
        return all.ConvertAll(file => file with { Path = $"{directory}/{file.Path}" });
    }

    /// <summary>The host's files without secrets, by their paths in its directory.</summary>
    public IEnumerable<BundleFile> ListPublicFiles(Host host)
    {
        foreach (var file in new HostPart(host, topology).Files)
        {
            var path = file.Path[(host.BundlePath.Length + 1)..];
            // With this line, install.sh also notices a copy that lacks export.conf.
            yield return path == InstallConf.FileName
                ? new(path, "is_export=yes\n" + file.Text)
                : file with { Path = path };
        }

        yield return installScript;
    }

    private BundleFile DescribeSecrets(Host host, Guid? clusterId, IEnumerable<ExportedSecret> secrets)
    {
        var text = new StringBuilder();
        text.Line($"host={topology.Name}/{host.Datacenter}/{host.Name}");
        if (clusterId is not null)
            text.Line($"cluster_id={clusterId}");
        foreach (var secret in secrets.DistinctBy(secret => secret.Reference))
            text.Line($"lineage={string.Join(',', secret.Lineage)} {secret.Reference}");
        return new("secrets.conf", new Content(text));
    }

    private BundleFile DescribeExport(
        Host host,
        List<BundleFile> files,
        Dictionary<string, ExportedSecret> secrets,
        List<BundleFile> finished
    )
    {
        var text = new StringBuilder();
        foreach (var file in files)
            text.Line($"file={file.Content.Hash} {file.Path}");
        foreach (var (path, secret) in secrets)
        {
            text.Line($"secret={secret.Sha256 ?? "unknown"} {path}");
            if (secret is { NotBefore: { } start, Expires: { } end })
                text.Line(FormattableString.Invariant($"valid={start:s}Z {end:s}Z {secret.Reference}"));
        }

        foreach (var file in finished)
            text.Line($"secret={Content.HashOf(file.Content.Bytes.TrimEnd((byte)'\n'))} {file.Path}");
        if (host is Agent agent)
            AppendRestartSettings(text, agent);
        text.Line("is_complete=yes");
        return new("export.conf", new Content(text));
    }

    private void AppendRestartSettings(StringBuilder text, Agent agent)
    {
        var datacenter = topology.Datacenters.First(d => d.Name == agent.Datacenter);
        text.Line($"node_name={agent.NodeName}");
        text.Line($"lock={AclPolicies.RestartLockOf(agent)}");
        text.Line($"other_lock={AclPolicies.OtherRestartLockOf(agent)}");
        if (topology.Deploy.HasExternalHosts && agent.Version.Has(Feature.RestartLock))
            text.Line("has_lock=yes");
        text.Line($"voters={Voters.QuorumOf(datacenter).Voters}");
        if (Voters.AlwaysVotes(agent))
            text.Line("votes=yes");
        if (!StopBehavior.FromAgent(agent).Leaves)
            text.Line("stays_in_catalog=yes");
        foreach (var gate in CheckGate.ForExport(agent))
            text.Line($"checks={gate.Hash} {gate.Seconds} {gate.Service}".TrimEnd());
        foreach (var name in agent.Services.Select(service => service.Name).Distinct())
        {
            text.Line($"service={name}");
            if (_hostNamesByService[(agent.Datacenter, name)].Any(other => other != agent.Name))
                text.Line($"replicated_service={name}");
        }
    }
}

/// <summary>A secret for an export, as the public index describes it.</summary>
/// <param name="Sha256">Of the value without a line feed at its end. Null if someone could guess the value.</param>
/// <param name="Lineage">The fingerprints of the values that it has replaced, and then its own.</param>
public sealed record ExportedSecret(SecretReference Reference, string? Sha256, IReadOnlyList<string> Lineage)
{
    /// <summary>The value, if the inventory has it in plain text. Null if it is in the secrets directory.</summary>
    public string? Literal { get; init; }

    /// <summary>When a certificate becomes valid, in UTC. Null for other secrets.</summary>
    public DateTime? NotBefore { get; init; }

    /// <summary>When a certificate expires, in UTC. Null for other secrets.</summary>
    public DateTime? Expires { get; init; }
}
