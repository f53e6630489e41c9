using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Audit;

/// <summary>Runs a lint rule on a running cluster, with its severity for production. The rule has the page.</summary>
internal abstract class LintCheck(string name) : AuditCheck(name)
{
    private readonly LintRule _rule = (LintRule)RuleCatalog.All[name];

    public override string Page => _rule.Page;

    public override string Title => _rule.Title;

    public override Severity Severity => ProfileCatalog.SeverityOf(_rule, Profile.Production)!.Value;

    protected List<(string Message, string Help)> Lint(Topology topology)
    {
        var findings = new List<(string, string)>();
        _rule.Check(topology, (_, message, help, _, _, _, _, _, fileHelp, _, _) =>
            findings.Add((message, AgentFileFindings.ChooseHelp(help, fileHelp)!))
        );
        return findings;
    }
}

/// <summary>For a rule about the settings of one agent. They must all be in <see cref="AgentSettings"/>.</summary>
internal sealed partial class SettingsCheck(string rule) : LintCheck(rule)
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        foreach (var (agent, settings) in run.ReadEach(a => a.Settings))
            foreach (var (message, help) in Lint(run.Model.CreateAlone(agent, datacenter)))
            {
                // Without their names and addresses, agents with the same mistake share one finding.
                var shared = Word().Replace(message, word =>
                {
                    if (word.Value == ClusterModel.LoneName)
                        return word.Index == 0 ? "The agent" : "the agent";
                    return word.Value == settings["advertise_addr"] ? "its own address" : word.Value;
                });
                run.Report(shared, help, agent);
            }
    }

    [GeneratedRegex(@"\w([\w.:-]*\w)?")]
    private static partial Regex Word();
}

/// <summary>For a rule that compares the settings of a datacenter's agents.</summary>
internal sealed class SharedSettingsCheck(string rule) : LintCheck(rule)
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        // The result isn't needed. Reading marks the check as not checked if an agent's settings are missing.
        run.ReadEach(a => a.Settings);
        var hosts = run.Model.ListAgents(datacenter).Select(a => a.Host).Where(h => h.Settings is not null);
        foreach (var (message, help) in Lint(ClusterModel.Create(hosts)))
            run.Report(message, help);
    }
}

/// <summary>For a rule about the number of voters.</summary>
internal sealed class VotersCheck(string rule) : LintCheck(rule)
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        var voters = (run.Read(datacenter.RaftPeers) ?? [])
            .Where(p => p.Voter)
            .Select((_, i) => new ModelHost($"server{i}", datacenter, IsServer: true, ConsulVersion.Recommended, null));
        foreach (var (message, help) in Lint(ClusterModel.Create(voters)))
            run.Report(message, help);
    }
}

/// <summary>For a rule that compares the versions of agents, also across datacenters.</summary>
internal sealed class VersionsCheck(string rule) : LintCheck(rule)
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        KnownBugs.RequireVersions(datacenter, run);
        // The rule looks at the whole cluster, so it runs only once, for the first datacenter.
        if (ReferenceEquals(datacenter, run.Model.Cluster.Datacenters[0]))
            foreach (var (message, help) in Lint(run.Model.Whole))
                run.Report(message, help, AuditFinding.Datacenters, run.Model.Cluster.Datacenters.Select(d => d.Name));
    }
}

/// <summary>For a rule about one version.</summary>
internal sealed class ReleaseCheck(string rule) : LintCheck(rule)
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        KnownBugs.RequireVersions(datacenter, run);
        foreach (var hosts in run.Model.ListAgents(datacenter).Select(a => a.Host).GroupBy(h => h.Version))
            foreach (var (message, help) in Lint(ClusterModel.Create(hosts.Take(1))))
                run.Report(message, help, "agents", hosts.SelectMany(h => h.Names));
    }
}

/// <summary>Applies the lint rule of that name to the cluster's auth methods.</summary>
internal sealed class ExpiringNomadTokens() : LintCheck("nomad-tokens-expire")
{
    internal override void Check(ObservedDatacenter datacenter, CheckRun run) =>
        run.Report(
            $"The tokens of an auth method for Nomad expire. {NomadTokensExpire.Consequence}",
            "Remove `MaxTokenTTL`. Then restart the jobs, so that they get tokens that last.",
            "auth methods",
            from method in run.Read(datacenter.AuthMethods) ?? []
            where method.TokensExpire && NomadTokensExpire.IsForNomad(method.Name, method.Claims)
            select method.Name
        );
}

/// <summary>The bugs of the lint rule <c>known-bad-release</c>, each with all agents that it affects.</summary>
internal sealed class KnownBugs() : LintCheck("known-bad-release")
{
    public override Severity Severity => Severity.Warning;

    public override string Title => "A Consul version has a known bug that affects this cluster";

    /// <summary>Marks the check as not checked unless the version of each member is known.</summary>
    public static void RequireVersions(ObservedDatacenter datacenter, CheckRun run)
    {
        if (run.Read(datacenter.Members)?.Any(m => m is { IsAlive: true, Version: null }) is true)
            run.Skip("Some members don't report a valid version.");
        foreach (var version in run.Model.ListAgents(datacenter).Select(a => a.Host.Version).Distinct())
            if (!version.IsKnown)
                run.Skip($"This version of ConsulGen doesn't know Consul {version}.");
    }

    /// <summary>Marks the check as not checked if any data for <see cref="ClusterModel.Whole"/> is missing.</summary>
    public static void RequireModel(ObservedDatacenter datacenter, CheckRun run)
    {
        RequireVersions(datacenter, run);
        run.ReadEach(a => a.Settings);
        run.Read(run.Model.Cluster.ConfigEntries);
    }

    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        RequireModel(datacenter, run);
        var topology = run.Model.Whole;
        foreach (var (host, agent, modeled) in run.Model.ListAgents(datacenter))
            foreach (var issue in KnownIssue.In(agent.Version).Where(i => i.Affects(agent, modeled, topology)))
                run.Report(
                    $"Consul {agent.Version} has a known bug. {issue.Consequence}",
                    issue.Fix(agent, modeled, topology),
                    "agents",
                    host.Names
                );
    }
}
