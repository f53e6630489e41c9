using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Raft's settings win over the file: <c>initializeCAConfig</c> of agent/consul/leader_connect_ca.go, the same since
/// 1.2.0; run with 1.18.2.
/// </summary>
internal sealed class MeshCaSetOnLiveDatacenter : DatacenterRisk
{
    /// <remarks>
    /// Run with 1.10.11 and Vault 2.0.1. The command ignores <c>ForceWithoutCrossSigning</c> in the file
    /// (command/connect/ca/set/connect_ca_set.go).
    /// </remarks>
    private const string CrossSigning =
        " Vault must cross-sign the new root, so Consul's token needs `sudo` and `update` on `root/sign-self-issued` "
        + "of the old root path. If Vault can't sign it, add `-force-without-cross-signing`. Connections then fail "
        + "until all proxies have new certificates.";

    public override Timing? ManualTask => Timing.After;

    public override ImmutableArray<string> JudgedKeys => ["agent.connect.ca_config", "agent.connect.ca_provider"];

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var servers = datacenter
            .KeptServers.Where(s => s is { Old.Mesh.IsOn: true, New.Mesh.IsOn: true } && ListCaChanges(s).Any())
            .ToList();
        if (servers is not [var first, ..])
            return;
        var keys = ListCaChanges(first).ToList();
        report(
            Severity.Info,
            keys.Select(k => k.Span).FirstOrDefault(span => span.Exists, first.Agent.Span),
            $"{datacenter.Name} ignores the new {string.Join(", ", keys.Select(k => $"`{k.Path}`"))}. A running "
                + "service mesh reads its CA settings from Raft, not from the configuration files.",
            "Run `consul connect ca get-config >ca.json`, edit the file, and run `consul connect ca set-config "
                + "-config-file ca.json`."
                + (ReplacesVaultRoot(first, keys) ? CrossSigning : AdviseRestart(first, datacenter)),
            servers.Select(s => s.Name)
        );
    }

    private static string AdviseRestart(AgentChange server, DatacenterChange datacenter)
    {
        if (server.New is not { } agent || datacenter.New is not { } next)
            return "";
        var issue = CaIssues.SetConfigLosesIntermediate;
        return issue.IsIn(agent.Version) && issue.AffectsAgent(agent, next)
            ? $" Then restart the leader. Until you do, Consul {agent.Version} issues certificates that proxies reject."
            : "";
    }

    private static bool ReplacesVaultRoot(AgentChange server, List<KeyChange> keys) =>
        server.Old?.Config.Map("connect").Text("ca_provider") == "vault"
        && keys.Exists(k => k.Path is "connect.ca_provider" or "connect.ca_config.root_pki_path");

    private static IEnumerable<KeyChange> ListCaChanges(AgentChange agent) =>
        agent
            .ChangesUnder("connect.ca_config")
            .Concat(agent.ChangesUnder("connect.ca_provider"))
            .Where(k => !k.KeepsValue);
}
