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
        var missing = undecided.Select(e => e.Missing).Distinct().Order().ToList();
        var datacenter = topology.Datacenters.First(d => d.Name == path.Agent.Datacenter);
        var acl = path.Agent.Security.Acl?.Span ?? path.Agent.DeclaredConfig.Find("acl")?.KeySpan ?? SourceSpan.None;
        report(
            ((SourceSpan[])[acl, path.IsApi ? path.Span : SourceSpan.None, datacenter.Span]).First(s => s.Exists),
            $"{Describe(worst)}, and the inventory doesn't say that this is on purpose.",
            undecided.Exists(e => e.Path.Agent.Acl.IsOn) ? AdviseWithAcls(missing, path.Agent) : Advise(missing)
        );
    }

    /// <summary>The most harmful ability has the lowest number.</summary>
    private static int Rank(Exposure exposure) =>
        exposure switch
        {
            { Ability: Ability.GetCertificate } => 0,
            { Ability: Ability.Write } => 1,
            { Ability: Ability.Join, Missing: Safeguard.Tls } => 2,
            _ => 3,
        };

    private static string Describe(Exposure exposure)
    {
        var path = exposure.Path;
        var anyone = $"Anyone who can reach {path.Describe()} can";
        return exposure.Ability switch
        {
            Ability.GetCertificate => $"{anyone} get a certificate, and {path.Access.Describe()} with it",
            Ability.Write => $"{anyone} {path.Access.Describe()}",
            Ability.Read => $"{anyone} read from its API without a token",
            Ability.Join when path.IsGossip => $"{anyone} join the cluster, and send events to all agents",
            Ability.Join => $"{anyone} act as a server, and copy all keys and tokens",
            _ => $"Anyone on the network can capture the tokens that {path.Agent.Name} sends",
        };
    }

    private static string Advise(List<Safeguard> missing) =>
        $"Add {ListLines(missing, "true")} at the top of the inventory. {Steps} If you trust the whole network, add "
        + $"`acl: false` instead, which changes no host.";

    private static string AdviseWithAcls(List<Safeguard> missing, Agent agent)
    {
        List<string> sentences = [];
        if (missing.Remove(Safeguard.Acl))
            sentences.Add(
                agent.Acl.IsOn
                    ? $"Set `agent.{agent.Acl.DefaultPolicyKey}` to `deny`, or to `allow` if everyone may have access."
                    : $"Set `acl` to `true` or `false` for {agent.Name} too."
            );
        if (missing.Count > 0)
            sentences.Add(
                $"Add {ListLines(missing, "true")} at the top of the inventory. {Steps} If you trust the whole "
                    + $"network, add {ListLines(missing, "false")} instead, which changes no host."
            );
        return string.Join(' ', sentences);
    }

    private static string ListLines(List<Safeguard> keys, string value) =>
        Sentences.List(keys.Select(key => $"`{key.ToString().ToLowerInvariant()}: {value}`"));
}
