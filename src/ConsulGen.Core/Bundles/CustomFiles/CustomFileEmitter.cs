using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// Writes the inventory's <c>files</c> after their templates are expanded. A file's directory decides which service
/// reloads or restarts when the file changes.
/// </summary>
internal sealed class CustomFileEmitter : IHostEmitter
{
    public FileKind Kind => FileKind.Custom;

    public IEnumerable<HostFile> Emit(Host host, Topology topology) =>
        from custom in topology.GetCustomFiles(host)
        let file = custom.File
        select new HostFile(file.Path, new Content(custom.Text), file.Mode, file.Owner, file.Group)
        {
            Effect = IsReadByService(file.Path, host) ? FileEffect.Reload : FileEffect.None,
            ExtraUnit = FindReader(file.Path),
        };

    private static bool IsReadByService(string path, Host host) =>
        host is LoadBalancer balancer
            ? StandardDirectories.IsBelow(path, balancer.Kind.ConfigDirectory)
            : StandardDirectories.IsBelow(path, ((Agent)host).Install.ConfigDir);

    private static ExtraUnit? FindReader(string path) =>
        path.Split('/') switch
        {
            [_, "etc", "sysctl.d", ..] => ExtraUnit.Sysctl,
            [_, "etc", "keepalived", "keepalived.conf"] => ExtraUnit.Keepalived,
            [_, "etc", "dnsmasq.d", ..] => ExtraUnit.Dnsmasq,
            [_, "etc", "unbound", ..] => ExtraUnit.Unbound,
            _ => null,
        };
}
