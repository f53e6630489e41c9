using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// The files in a host's directory of the bundle, without the inventory's <c>header</c>. A path is either absolute on
/// the host, or a name in that directory.
/// </summary>
internal sealed class HostPart(Host host, Topology topology)
{
    private readonly Host _host = BundleBuilder.InlinePlaintextSecrets(host, topology);

    private List<HostFile> Placed => field ??= BundleBuilder.PlacedFiles(_host, topology);

    /// <param name="isForReview">Leaves out what only <c>install.sh</c> reads.</param>
    public List<HostFile> List(bool isForReview) => [.. ListDescriptions(isForReview), .. ListContent(isForReview)];

    /// <summary>The files for the host itself. For an unmanaged host, those that it would get.</summary>
    /// <inheritdoc cref="List"/>
    public List<HostFile> ListContent(bool isForReview)
    {
        if (_host is not Agent { IsManaged: true } agent)
            return Placed;
        if (agent.Pool is not null)
            return new PoolImage(agent, topology).ListDirectory();
        // A service with a secret has no file of its own, so a reviewer sees it only in the template.
        if ((isForReview && !SecretSplit.HasSecretService(agent)) || SecretsTemplate.Render(agent) is not { } template)
            return Placed;
        var file = new HostFile(SecretsTemplate.FileName, template);
        return [.. Placed, file with { Kind = FileKind.Agent, Effect = FileEffect.Reload }];
    }

    /// <summary><c>install.conf</c> and <c>setup.sh</c> of a deployed host, which describe its other files.</summary>
    /// <inheritdoc cref="List"/>
    public IEnumerable<HostFile> ListDescriptions(bool isForReview)
    {
        if (!_host.IsDeployed)
            yield break;
        if (!isForReview)
            yield return new HostFile(InstallConf.FileName, CreateInstallConf());
        var script = new SetupScript(_host, Placed, CopiedFile.ListSecrets(_host, topology));
        yield return script.Render(topology.TemplatesFor(_host));
    }

    private string CreateInstallConf() =>
        _host switch
        {
            Agent agent => InstallConf.Create(
                agent,
                ClusterFacts.ForAgent(agent, topology),
                topology.TemplatesFor(agent),
                Placed
            ),
            LoadBalancer balancer => InstallConf.Create(balancer, topology, Placed),
        };
}
