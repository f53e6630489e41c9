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

    public ImmutableArray<string> Keys { get; } = ["files", Site.Key];

    public IEnumerable<ReadmeLine> Describe(Host host, Topology topology) =>
        from custom in topology.GetCustomFiles(host)
        select new ReadmeLine(custom.File.Path, "A file from `files` in the inventory.");

    public IEnumerable<HostFile> Emit(Host host, Topology topology)
    {
        foreach (var custom in topology.GetCustomFiles(host))
        {
            var own = custom.File;
            var path = own.Path;
            var file = new HostFile(path, new Content(custom.Text), own.Mode, own.Owner, own.Group)
            {
                Effect = IsReadByService(path, host) ? FileEffect.Reload : FileEffect.None,
                ExtraUnit = FindReader(path),
            };
            yield return IsReadBySite(path, host) ? SiteEmitter.MarkAsReadByNginx(file, host) : file;
        }
    }

    private static bool IsReadBySite(string path, Host host) =>
        host.Site is { } site
        && (StandardDirectories.IsBelow(path, "/etc/nginx") || site.TeamFiles.Any(file => file.Path == path));

    private static bool IsReadByService(string path, Host host) =>
        host is LoadBalancer balancer
            ? StandardDirectories.IsBelow(path, balancer.Kind.ConfigDirectory)
            : StandardDirectories.IsBelow(path, ((Agent)host).Install.ConfigDir);

    private static ExtraUnit? FindReader(string path) =>
        path.Split('/') switch
        {
            [_, "etc", "sysctl.d", ..] => ExtraUnit.Sysctl,
            [_, "etc", "keepalived", "keepalived.conf"] => ExtraUnit.TeamKeepalived,
            [_, "etc", "dnsmasq.d", ..] => ExtraUnit.Dnsmasq,
            [_, "etc", "unbound", ..] => ExtraUnit.Unbound,
            _ => null,
        };
}
