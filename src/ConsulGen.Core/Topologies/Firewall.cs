using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>The firewall for which a bundle has rules.</summary>
public enum FirewallTool
{
    Nftables,
    Firewalld,
    Ufw,
}

/// <summary>The firewall rules for Consul's ports on a host.</summary>
/// <param name="Source">The inventory's block, after placeholders are expanded.</param>
/// <param name="Allowed">In ordinal order of ports.</param>
public sealed record Firewall(FirewallTool Tool, MapValue Source, ImmutableArray<AllowedSources> Allowed)
{
    public SourceSpan Span => Source[LevelKey.FirewallTool]?.Span ?? Source.Span;

    /// <summary>
    /// Whether its rules drop all other callers. For ufw and firewalld, the bundle has only allow rules, and the host's
    /// other rules are unknown.
    /// </summary>
    public bool DeniesOthers => Tool == FirewallTool.Nftables;

    /// <summary>What it does to a caller that it doesn't accept, as in "the firewall blocks Prometheus".</summary>
    public string Blocks => DeniesOthers ? "blocks" : "has no rule for";
}

/// <summary>Additional callers of a port.</summary>
/// <param name="Port">Consul's name of the port.</param>
/// <param name="Sources">Addresses and networks, or <see cref="Anyone"/>.</param>
public sealed record AllowedSources(string Port, ImmutableArray<string> Sources, SourceSpan Span)
{
    public const string Anyone = "any";

    /// <summary>Whether the sources include every IPv4 and IPv6 address.</summary>
    public bool IsAnyone => Sources.Contains(Anyone) || Network.Aggregate(Sources).SequenceEqual(["0.0.0.0/0", "::/0"]);
}

/// <summary>Names and paths of a host's firewall. They differ for each agent on a machine.</summary>
internal readonly record struct FirewallUnit(Host Host)
{
    public string Unit => Host.Unit;

    /// <summary>
    /// The name of the nftables table, the firewalld policy and the ufw rules. It starts with a letter, as the first
    /// two require, and is different for each unit.
    /// </summary>
    public string Name => Unit.StartsWith("consul", StringComparison.Ordinal) ? Unit : "agent-" + Unit;

    /// <summary>The directory of systemd units. systemd also loads the firewall if supervisor runs Consul.</summary>
    public string UnitDir => Host is Agent agent ? agent.Install.UnitDir : ConsulInstall.Default.UnitDir;

    public string RulesFile => $"/etc/nftables.d/{Unit}.nft";

    /// <summary>The unit that loads the rules before Consul starts.</summary>
    public string UnitFile => $"{UnitDir}/{Unit}-firewall.service";

    /// <summary>
    /// The unit that loads <see cref="RulesFile"/> at boot. Null for firewalls that load their rules themselves.
    /// </summary>
    public string? Service => Host.Firewall?.Tool == FirewallTool.Nftables ? Unit + "-firewall" : null;

    /// <summary>The script that adds the rules to the running ufw or firewalld. Null for nftables.</summary>
    public string? Script =>
        Host.Firewall?.Tool is { } tool and not FirewallTool.Nftables
            ? $"{Host.ScriptDir}/{Name}-{tool.ToWord()}"
            : null;

    /// <summary>The comment that marks our rules in ufw.</summary>
    public string UfwMark => "consulgen " + Name;
}
