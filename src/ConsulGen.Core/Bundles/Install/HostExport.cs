using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// What <c>install.sh</c> needs on a host: the host's files of the bundle, and its own secrets. The engine's
/// <c>pack_host</c> sends the same files, except for <c>export.conf</c>, which <c>host/export.sh</c> describes.
/// </summary>
/// <param name="installScript"><c>install.sh</c>, which each host gets.</param>
public sealed class HostExport(Topology topology, BundleFile installScript)
{
    private readonly ILookup<string, Host> _hostsByName = topology.DeployedHosts.ToLookup(
        host => host.Name,
        StringComparer.OrdinalIgnoreCase
    );

    /// <summary>Leaves out optional hosts and pools, which may have no running machine.</summary>
    private readonly ILookup<(string Datacenter, string Service), string> _hostNamesByService = (
        from agent in topology.Agents
        where !agent.IsOptional && agent.Pool is null
        from service in agent.Services
        select (Key: (agent.Datacenter, service.Name), Host: agent.Name)
    ).ToLookup(instance => instance.Key, instance => instance.Host);

    /// <summary>The host's name. If several datacenters have that name, a dot and the datacenter follow.</summary>
    public string DirectoryOf(Host host) =>
        _hostsByName[host.Name].Skip(1).Any() ? $"{host.Name}.{host.Datacenter}" : host.Name;

    /// <summary>The files of a host with <see cref="Host.IsDeployed"/>, below <see cref="DirectoryOf"/>.</summary>
    /// <param name="findSecret">Finds a reference in the secrets of the host's cluster.</param>
    /// <param name="clusterId">The ID of those secrets. Null if the cluster has none.</param>
    /// <param name="isNewCluster">Whether servers get the management token, which their first leader creates.</param>
    public ExportedHost ListFiles(
        Host host,
        Func<SecretReference, ExportedSecret> findSecret,
        Guid? clusterId,
        bool isNewCluster
    )
    {
        var secrets = topology
            .RequiredSecrets.For(host)
            .DistinctBy(InstallConf.PathOf)
            .ToDictionary(InstallConf.PathOf, copy => findSecret(copy.Reference));
        List<BundleFile> files = [.. ListPublicFiles(host), DescribeSecrets(host, clusterId, secrets.Values)];
        var takesToken = isNewCluster && host is Agent agent && topology.RequiredSecrets.TakesManagementToken(agent);
        if (takesToken && topology.RequiredSecrets.ClusterOf(host).ManagementToken is { } token)
            secrets[SecretFiles.ManagementToken] = token.Literal is { } literal
                ? new ExportedSecret(SecretReference.ManagementToken, Sha256: null, Lineage: []) { Literal = literal }
                : findSecret(token.Reference!);

        files.Add(DescribeExport(host, files, secrets));
        var directory = DirectoryOf(host);
        return new ExportedHost(
            files.ConvertAll(file => file with { Path = $"{directory}/{file.Path}" }),
            secrets.ToDictionary(secret => $"{directory}/{secret.Key}", secret => secret.Value)
        );
    }

    private IEnumerable<BundleFile> ListPublicFiles(Host host)
    {
        foreach (var file in BundleBuilder.FilesOf(host, topology))
        {
            var path = file.Path[(host.BundlePath.Length + 1)..];
            // With this line, install.sh also notices a copy that lacks export.conf.
            yield return path == "install.conf" ? new(path, "is_export=yes\n" + file.Text) : file with { Path = path };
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

    private BundleFile DescribeExport(Host host, List<BundleFile> files, Dictionary<string, ExportedSecret> secrets)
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

/// <summary>The directory of one host in an export.</summary>
/// <param name="Secrets">By the path of the file that gets the value and a line feed.</param>
public sealed record ExportedHost(List<BundleFile> PublicFiles, Dictionary<string, ExportedSecret> Secrets);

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
