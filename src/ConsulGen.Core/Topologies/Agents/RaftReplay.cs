using ConsulGen.Core.Consul;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// A server that starts can skip entries of its Raft log. To assign a virtual IP, it needs its bind address. Until its
/// start is complete, it asks the API at <c>CONSUL_HTTP_ADDR</c> for that, which isn't up yet. The entry then fails,
/// and counts as applied (agent/netutil/network.go of 1.22.7; run with 1.22.7).
/// </summary>
public static class RaftReplay
{
    /// <summary>The socket unit that protects a server has the name of the agent's unit with this suffix.</summary>
    public const string UnitSuffix = "-bind-address";

    /// <summary>Whether the server's release has the bug.</summary>
    public static bool IsAffected(Agent agent) =>
        agent.IsServer && agent.Version.Has(Feature.VirtualIpsFollowBindAddress);

    /// <summary>
    /// Whether a socket unit can answer the server's request for the bind address. That needs <c>CONSUL_HTTP_ADDR</c>,
    /// which would mislead the commands of script checks and watches.
    /// </summary>
    public static bool CanUseSocket(Agent agent) =>
        IsAffected(agent)
        && agent is { IsManaged: true, Install.Systemd: true }
        && agent.Keeps(OptionalFiles.BindAddress)
        && !AgentScript.RunsAny(agent);

    /// <summary>Whether the server gets that socket unit.</summary>
    public static bool IsProtected(Agent agent, TemplateSet templates) =>
        CanUseSocket(agent) && FindCommandWithoutSocket(agent, templates) is null;

    public static bool CanSkipEntries(Agent agent, TemplateSet templates) =>
        IsAffected(agent) && !IsProtected(agent, templates);

    /// <summary>The assignment with which a start command points the agent to the socket.</summary>
    public static string GetVariable(Agent agent) =>
        $"CONSUL_HTTP_ADDR=unix:///run/{agent.Install.Unit}{UnitSuffix}.sock";

    /// <summary>
    /// The position of the team's own <c>ExecStart</c> or unit template, if that doesn't set
    /// <see cref="GetVariable"/>. ConsulGen never rewrites such a command.
    /// </summary>
    public static SourceSpan? FindCommandWithoutSocket(Agent agent, TemplateSet templates)
    {
        if (agent.Systemd.At("Service", "ExecStart") is { } command)
            return command.Texts().Any(SetsVariable) ? null : command.Span;
        if (templates.FindReplacement("consul.service") is not { } template)
            return null;
        var usesModel = template.Text.Contains("bind_address_variable", StringComparison.Ordinal);
        return usesModel || SetsVariable(template.Text) ? null : new SourceSpan(template, 1, 1, 1);

        bool SetsVariable(string text) => text.Contains(GetVariable(agent), StringComparison.Ordinal);
    }

    /// <summary>Whether the agent binds to an IPv6 address, or to <c>::</c>.</summary>
    public static bool BindsToIPv6(Agent agent)
    {
        var bind = agent.Config.Text("bind_addr")?.Trim('[', ']') ?? "";
        return Address.IsIPv6(Address.IsIP(bind) ? bind : agent.Address);
    }
}
