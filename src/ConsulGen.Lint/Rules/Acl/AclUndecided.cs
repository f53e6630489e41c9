using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>ConsulGen turns nothing on by default, because that would change running clusters.</remarks>
internal sealed class AclUndecided : LintRule
{
    private const string Steps = "For a running cluster, `consulgen plan` shows the steps.";

    public override void Check(Topology topology, Report report)
    {
        var undecided = topology.Effects.Exposures
            .Where(e => e is { IsAllowed: false, Missing: Safeguard.Gossip or Safeguard.Tls or Safeguard.Acl })
            .ToList();
        // Lines at the top fix all datacenters, so there is only one finding.
        if (undecided.MinBy(Rank) is not { Path: var path } worst)
            return;
        var datacenter = topology.Datacenters.First(d => d.Name == path.Agent.Datacenter);
        var acl = path.Agent.Security.Acl?.Span ?? path.Agent.DeclaredConfig.Find("acl")?.KeySpan ?? SourceSpan.None;
        var opener = path.IsApi || path.IsGrpc ? path.Span : SourceSpan.None;
        var firewall = path.Entrance.Firewall is { DeniesOthers: false, Tool: var tool }
            ? $" ConsulGen adds only allow rules to {tool.ToWord()}, so the host's other rules can admit anyone."
            : "";
        report(
            ((SourceSpan[])[acl, opener, datacenter.Span]).First(s => s.Exists),
            $"{Describe(worst)}, and the inventory doesn't say that this is on purpose.{firewall}",
            undecided.Exists(e => e.Path.Agent.Acl.IsOn) ? AdviseWithAcls(undecided, path.Agent) : Advise(undecided)
        );
    }

    /// <summary>The most harmful ability has the lowest number.</summary>
    private static int Rank(Exposure exposure) =>
        exposure switch
        {
            { Ability: Ability.GetCertificate } => 0,
            { Ability: Ability.Write } => 1,
            { Ability: Ability.Join, Missing: Safeguard.Tls } => 2,
            { Ability: Ability.Impersonate } => 3,
            _ => 4,
        };

    private static string Describe(Exposure exposure)
    {
        var path = exposure.Path;
        var anyone = $"Anyone who can reach {path.Describe()} can";
        return exposure.Ability switch
        {
            Ability.GetCertificate => $"{anyone} get a certificate, and {path.Access.Describe()} with it",
            Ability.Write => $"{anyone} {path.Access.Describe()}",
            Ability.Impersonate => $"{anyone} get the certificate of a service of the mesh over gRPC",
            Ability.Read when path.IsGrpc => $"{anyone} use its gRPC API without a token",
            Ability.Read => $"{anyone} read from its API without a token",
            Ability.Join when path.IsGossip => $"{anyone} join the cluster, and send events to all agents",
            Ability.Join => $"{anyone} act as a server, and copy all keys and tokens",
            _ => $"Anyone on the network can capture the tokens that {path.Agent.Name} sends",
        };
    }

    private static string Advise(List<Exposure> undecided) =>
        $"Add {ListLines(ListMissing(undecided), "true")} at the top of the inventory. {Steps} If you trust the whole "
        + $"network, add `acl: false` instead, which changes no host.";

    private static string AdviseWithAcls(List<Exposure> undecided, Agent agent)
    {
        var missing = ListMissing(undecided);
        List<string> sentences = [];
        if (missing.Remove(Safeguard.Acl))
            sentences.Add(
                agent.Acl.IsOn
                    ? $"Set `agent.{agent.Acl.DefaultPolicyKey}` to `deny`, or to `allow` if everyone may have access."
                    : $"Set `acl` to `true` or `false` for {agent.Name} too."
            );
        var withoutTls = undecided.FindAll(e => e.Missing == Safeguard.Tls);
        if (withoutTls.TrueForAll(e => e.Path.Agent.Tls.IsOn) && missing.Remove(Safeguard.Tls))
            sentences.Add(AdviseOnOwnKeys(withoutTls));
        if (missing.Count > 0)
            sentences.Add(
                $"Add {ListLines(missing, "true")} at the top of the inventory. {Steps} If you trust the whole "
                    + $"network, add {ListLines(missing, "false")} instead, which changes no host."
            );
        return string.Join(' ', sentences);
    }

    /// <summary>For agents whose TLS settings leave out a verification.</summary>
    private static string AdviseOnOwnKeys(List<Exposure> exposures)
    {
        var keys = exposures.Select(e =>
        {
            var key = e.Ability == Ability.Join ? "tls.internal_rpc.verify_incoming" : "tls.defaults.verify_outgoing";
            return $"`agent.{KeySpellings.For(key, e.Path.Agent.Version)!.Path}`";
        });
        return $"Give each agent a certificate, and set {Sentences.List(keys.Distinct())} to `true`. {Steps} If you "
            + "trust the whole network, write `false` instead.";
    }

    private static List<Safeguard> ListMissing(List<Exposure> exposures) =>
        [.. exposures.Select(e => e.Missing).Distinct().Order()];

    private static string ListLines(List<Safeguard> keys, string value) =>
        Sentences.List(keys.Select(key => $"`{key.ToString().ToLowerInvariant()}: {value}`"));
}
