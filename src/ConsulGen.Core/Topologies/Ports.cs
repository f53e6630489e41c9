using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>An agent's ports, with its port set and offset.</summary>
public sealed class Ports
{
    // In the order of PortName.All, without the offset.
    private readonly ImmutableArray<(int Port, SourceSpan Span)> _ports;

    private readonly int _offset;

    private Ports(ImmutableArray<(int Port, SourceSpan Span)> ports, int offset, bool moved)
    {
        _ports = ports;
        _offset = offset;
        AreMoved = moved;
        AreDistinct = ports.Where(p => p.Port > 0).GroupBy(p => p.Port).All(g => g.Count() == 1);
    }

    /// <summary>Whether a port set or an offset applies. The configuration must contain every port then.</summary>
    public bool AreMoved { get; }

    /// <summary>Whether all open ports have different numbers.</summary>
    public bool AreDistinct { get; }

    public Port Server => this["server"];

    public Port SerfLan => this["serf_lan"];

    public Port SerfWan => this["serf_wan"];

    public Port Http => this["http"];

    public Port Https => this["https"];

    public Port Grpc => this["grpc"];

    public Port GrpcTls => this["grpc_tls"];

    public Port Dns => this["dns"];

    /// <param name="name">A key of Consul's <c>ports</c>. Any other port is off.</param>
    public Port this[string name] => new(Moved(Find(name).Port));

    /// <summary>The port without the offset. 0 means off.</summary>
    public int WithoutOffset(string name) => Find(name).Port;

    /// <summary>The position of the port's setting. None for a default.</summary>
    public SourceSpan SpanOf(string name) => Find(name).Span;

    /// <summary>Whether these are the same ports, wherever the inventory sets them.</summary>
    internal bool HasSameNumbers(Ports other) =>
        (_offset, AreMoved) == (other._offset, other.AreMoved)
        && _ports.Select(known => known.Port).SequenceEqual(other._ports.Select(known => known.Port));

    /// <summary>Whether an open port has this number.</summary>
    public bool Has(int port)
    {
        foreach (var known in _ports)
            if (port != 0 && Moved(known.Port) == port)
                return true;
        return false;
    }

    /// <summary>
    /// Resolves each port from the port set, the agent's <c>ports</c>, the version's default and the offset. It reports
    /// nothing: rules check the range.
    /// </summary>
    /// <param name="declared">The agent's <c>ports</c>.</param>
    /// <param name="set">The host's port set, or empty.</param>
    /// <param name="offset">Is added to every open port.</param>
    public static Ports Resolve(bool server, ConsulVersion version, MapValue declared, MapValue set, int offset)
    {
        var ports = ImmutableArray.CreateBuilder<(int, SourceSpan)>(PortName.All.Length);
        foreach (var name in PortName.All)
        {
            var written = FindDeclared(set, name.Name) ?? FindDeclared(declared, name.Name);
            var port = written?.Port ?? name.DefaultFor(server, version);
            if (name.ServerOnly && !server)
                port = 0;
            ports.Add((Math.Max(port, 0), written?.Span ?? SourceSpan.None));
        }

        return new Ports(ports.MoveToImmutable(), offset, offset != 0 || !set.IsEmpty);
    }

    /// <summary>
    /// The <c>ports</c> block of an agent with a port set or an offset: the ports in the inventory, and all others that
    /// the release opens, each with the offset.
    /// </summary>
    /// <param name="ranges">Default port ranges that also need the offset.</param>
    public static MapValue Config(
        bool server,
        ConsulVersion version,
        MapValue declared,
        MapValue set,
        int offset,
        IEnumerable<(string Key, int Port)> ranges
    )
    {
        var defaults = PortName
            .All.Select(p => (Key: p.Name, Port: p.DefaultFor(server, version)))
            .Where(p => p.Port > 0)
            .Concat(ranges)
            .Select(p => (p.Key, (Value)ScalarValue.From(p.Port)));
        var config = Merge.Maps(MapValue.Derived(defaults), Merge.Maps(declared, set));
        return offset == 0 ? config : config.Select(e => Moved(e.Value, offset));
    }

    private int Moved(int port) => port > 0 ? port + _offset : 0;

    private (int Port, SourceSpan Span) Find(string name)
    {
        for (var i = 0; i < PortName.All.Length; i++)
            if (PortName.All[i].Name == name)
                return _ports[i];
        return default;
    }

    /// <summary>Adds the offset to a port. A port that is off stays as it is.</summary>
    private static Value Moved(Value value, int offset)
    {
        if (value is not ScalarValue { Kind: ScalarKind.Integer } scalar)
            return value;
        var culture = CultureInfo.InvariantCulture;
        if (!int.TryParse(scalar.Text, NumberStyles.AllowLeadingSign, culture, out var port) || port <= 0)
            return value;
        return new ScalarValue(ScalarKind.Integer, (port + offset).ToString(culture)) { Origin = scalar.Origin };
    }

    private static (int Port, SourceSpan Span)? FindDeclared(MapValue ports, string name) =>
        ports.Number(name) is { } port ? (port, ports[name]?.Span ?? SourceSpan.None) : null;
}
