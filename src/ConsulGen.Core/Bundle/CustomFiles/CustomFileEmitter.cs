namespace ConsulGen.Core;

/// <summary>Writes the inventory's <c>files</c> after their templates are expanded.</summary>
internal sealed class CustomFileEmitter : IHostEmitter
{
    public IEnumerable<HostFile> Emit(Host host, Topology topology) =>
        topology
            .GetCustomFiles(host)
            .Select(f => new HostFile(f.File.Path, new Content(f.Text), f.File.Mode, f.File.Owner, f.File.Group));
}
