using ConsulGen.Core.Bundles;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Deploy;

/// <summary>Writes <c>install.sh</c>, the playbook with its engine, and the data that the engine reads.</summary>
public sealed class DeployEmitter : IDeployEmitter
{
    private static readonly Lazy<List<BundleFile>> Engine = new(ReadEngine);

    public IEnumerable<BundleFile> Emit(Topology topology, InventorySource? source, bool vendor)
    {
        var files = new List<BundleFile>();
        // The image of a pool is built with install.sh, also if the bundle isn't vendored.
        var needsInstallScript = vendor || topology.Pools.Any();
        if (needsInstallScript && topology.Managed.Hosts.Any())
            files.Add(InstallScript.File);
        if (!vendor)
            return files;

        if (topology.IsDeployable)
        {
            files.AddRange(Engine.Value);
            files.Add(new BundleFile("deploy/.gitignore", "__pycache__/\n"));
            files.Add(new BundleFile("deploy/contract.json", ContractWriter.Write(topology)));
        }

        if (topology.SshHosts.Any())
            files.Add(new BundleFile("deploy/inventory.yml", FallbackInventory.Write([.. topology.SshHosts])));
        if (topology.IsDeployable && source is not null)
            files.Add(new BundleFile(InventorySource.FileName, source.Text));
        return files;
    }

    private static List<BundleFile> ReadEngine()
    {
        var assembly = typeof(DeployEmitter).Assembly;
        var paths = Resources.List("deploy/", assembly: assembly).Select(name => "deploy/" + name);
        return [.. paths.Select(path => new BundleFile(path, new Content(Resources.Bytes(path, assembly))))];
    }
}
