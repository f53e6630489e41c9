using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>A file that a copy of <c>rootfs</c> puts on a host.</summary>
/// <param name="IsOptional">Whether only some exports have the file.</param>
public sealed record CopiedFile(string Path, string Mode, string Owner, string Group, bool IsOptional = false)
    : ITemplateModel
{
    /// <summary>The files that <c>export</c> adds to the bundle's, without those that a team provides.</summary>
    public static IEnumerable<CopiedFile> ListSecrets(Host host, Topology topology)
    {
        var agent = host as Agent;
        foreach (var copy in topology.RequiredSecrets.For(host).Where(copy => copy.Path is not null))
        {
            var (mode, group) = ("0600", "root");
            if (copy.Reference == SecretReference.Ca && (agent is null || copy.Path == SiteUpstream.GetCaPath(host)))
                mode = "0644";
            else if (agent is not null)
                (mode, group, _) = AgentPaths.AccessOfSecret(agent, copy.Path!, isInConfig: copy.Name is not null);
            yield return new(host.ResolveLinks(copy.Path!), mode, "root", group);
        }

        if (agent is null)
            yield break;
        if (SecretSplit.HasSecretsFile(agent))
            yield return DescribeConfig(AgentPaths.SecretsFile(agent));
        if (topology.RequiredSecrets.TakesManagementToken(agent))
            yield return DescribeConfig(AgentPaths.ManagementTokenFile(agent)) with { IsOptional = true };

        CopiedFile DescribeConfig(string path) => new(host.ResolveLinks(path), "0640", "root", agent.Install.Group);
    }

    /// <summary>The paths of the secrets that the host reads, also if a team provides them.</summary>
    public static IEnumerable<string> ListReadSecrets(Host host, Topology topology)
    {
        var copied = ListSecrets(host, topology).Select(file => file.Path);
        if (host is not Agent agent)
            return copied;
        var provided = agent.Secrets.Values.Where(secret => secret.Source == SecretSource.File).Select(s => s.Text);
        var required = AgentFiles.RequiredFiles(agent).Select(file => file.Path);
        return copied.Concat(provided.Concat(required).Select(host.ResolveLinks));
    }
}
