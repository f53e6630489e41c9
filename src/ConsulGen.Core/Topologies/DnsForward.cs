using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>The inventory's <c>dns_forward</c>: the host's resolver that forwards names to the agent.</summary>
/// <param name="Source">For positions in findings.</param>
public sealed record DnsForward(DnsResolver Resolver, ScalarValue Source)
{
    /// <summary>The resolver's name, such as <c>systemd-resolved</c>.</summary>
    public string Name => Resolver.ToWord();

    public SourceSpan Span => Source.Span;
}

/// <summary>The values of <c>dns_forward</c>.</summary>
public enum DnsResolver
{
    SystemdResolved,
    Dnsmasq,
    Unbound,
}
