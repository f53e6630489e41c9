using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>The inventory's <c>prometheus</c> block.</summary>
public sealed record Monitoring
{
    /// <summary>The block as the inventory has it, after placeholders are expanded.</summary>
    public MapValue Source { get; init; } = MapValue.Empty;

    public bool ScrapeAgents { get; init; }

    public bool Alerts { get; init; }

    public SourceSpan AlertsSpan { get; init; }

    public bool Dashboard { get; init; }

    /// <summary>The ACL token's path on the Prometheus machine, with its placeholder. Null without a token.</summary>
    public string? TokenFile { get; init; }

    public SourceSpan TokenFileSpan { get; init; }

    /// <summary>Whether each datacenter has its own CA.</summary>
    public bool HasSeparateClusters { get; init; }

    /// <summary>The CA of agents with HTTPS, on the Prometheus machine. Null if it isn't set.</summary>
    public string? CaFile { get; init; }

    public SourceSpan CaFileSpan { get; init; }

    /// <summary>The client certificate and key for agents that require them, on the Prometheus machine.</summary>
    public (string Certificate, string Key)? Client { get; init; }

    /// <summary>Address and port of the blackbox exporter. Null if services aren't probed.</summary>
    public string? Blackbox { get; init; }

    public string? ScrapeInterval { get; init; }

    /// <summary>The keys of <c>global</c>, which Prometheus gets as they are.</summary>
    public MapValue Global { get; init; } = MapValue.Empty;

    /// <summary>Addresses and networks of the Prometheus machines, for firewalls.</summary>
    public ImmutableArray<string> Addresses { get; init; } = [];

    /// <summary>The jobs for services, in ordinal order of names.</summary>
    public ImmutableArray<ScrapeJob> Jobs { get; init; } = [];

    /// <summary>The address of an agent's port if Prometheus runs on the agent's host. Otherwise, null.</summary>
    public string? LocalAddressOf(Agent agent, string port) =>
        Addresses is [var only] && Address.Canonical(only) == agent.Address
            ? Listening.LocalAddressOf(agent, port)
            : null;
}

/// <summary>A Prometheus job that scrapes the services with a tag.</summary>
/// <param name="Tag">The job scrapes services with this tag.</param>
public sealed record ScrapeJob(string Name, string Tag, SourceSpan Span)
{
    public string? MetricsPath { get; init; }

    public string? Scheme { get; init; }

    public string? Interval { get; init; }

    /// <summary>Its other keys, which Prometheus gets as they are.</summary>
    public MapValue Settings { get; init; } = MapValue.Empty;

    /// <summary>Keys of a service's <c>meta</c> that become labels. If it is empty, all do, under safe names.</summary>
    public ImmutableArray<string> MetaLabels { get; init; } = [];
}
