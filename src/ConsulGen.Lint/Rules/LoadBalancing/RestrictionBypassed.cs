using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>ConsulGen doesn't close a port by itself, because applications or Prometheus use it.</remarks>
internal sealed class RestrictionBypassed : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        report = OncePerPosition(report);
        foreach (var datacenter in topology.Datacenters)
        {
            var paths = topology.Effects.AccessPathsIn(datacenter);
            var sites = paths.Where(path => path.Site is not null).ToLookup(p => p.Agent.BundlePath, p => p.Site!);
            foreach (var path in paths.Where(path => path is { IsApi: true, AdmitsStrangers: true }))
                if (path.IsDirect)
                    CheckOwnPort(path, sites[path.Agent.BundlePath], topology, report);
                else if (path.Site is null)
                    CheckListener(path, sites[path.Agent.BundlePath], report);
                else if (path.Site.Allowed.IsEmpty && HasUiAllow(path.Agent))
                    report(
                        path.Span,
                        $"Anyone can use the API through this site, although `ui.allow` of {path.Agent.Name} "
                            + $"restricts it.",
                        "Give `site.allow` the same networks. To open the site to everyone, set it to `[0.0.0.0/0]`.",
                        condition: "site"
                    );
        }
    }

    /// <summary>Reports a port that ConsulGen has opened. An address in the inventory is a decision.</summary>
    /// <param name="sites">Those that forward to the same agent.</param>
    private static void CheckOwnPort(AccessPath path, IEnumerable<Site> sites, Topology topology, Report report)
    {
        var agent = path.Agent;
        var isForUi = path.Span == agent.Security.Ui?.Span;
        var isDerived = path.Span.Exists && (isForUi || path.Span == topology.Monitoring?.Source.Span);
        var restriction = sites.Select(NameRestriction).FirstOrDefault(name => name is not null);
        // An `allow` for the port is a decision too. restriction-not-enforced reports `ui.allow` without a firewall.
        var namesCallers = agent.Security.Ui?["allow"] is not null
            || agent.Firewall?.Allowed.Any(allowed => allowed.Port == path.Port) is true;
        if (!isDerived || restriction is null || namesCallers || agent.Firewall is { DeniesOthers: true })
            return;
        var verb = agent.Firewall is null ? "Add" : "Set";
        var fix = (isForUi, agent.Site) switch
        {
            (true, null) => $"{verb} `firewall: nftables`, which lets only the load balancers in.",
            (true, _) => "Remove `ui`, because the site turns the UI on by itself.",
            _ => $"{verb} `firewall: nftables`, and set `prometheus.address` to the address of the Prometheus server.",
        };
        report(
            path.Span,
            $"`{(isForUi ? "ui" : "prometheus")}` opens {path.Describe()} to every network, so anyone can get around "
                + $"`{restriction}`.",
            $"{fix} To leave the port open on purpose, set `agent.addresses.{path.Port}: 0.0.0.0`.",
            condition: "open-port"
        );
    }

    /// <param name="sites">Those that forward to the same agent.</param>
    private static void CheckListener(AccessPath path, IEnumerable<Site> sites, Report report)
    {
        var balancer = (LoadBalancer)path.Entrance;
        var namesCallers =
            balancer.Firewall?.Allowed.Any(allowed => allowed.Port == path.Port) is true
            || NginxOverrides.Find(balancer.Nginx, path.Listener!.Name, upstream: false)["deny"] is not null;
        var restriction = sites.Append(balancer.Site).Select(NameRestriction).FirstOrDefault(name => name is not null)
            ?? (HasUiAllow(path.Agent) ? "ui.allow" : null);
        if (namesCallers || restriction is null)
            return;
        var tool = balancer.Firewall is null ? "tool: nftables, " : "";
        report(
            path.Span,
            $"Anyone can use the API through {path.Describe()}, and so get around `{restriction}`.",
            $"Remove this listener{(balancer.Site is null ? "" : ", which the site doesn't need")}. Or name its "
                + $"callers on the load balancers: `firewall: {{ {tool}allow: {{ {path.Port}: [10.9.0.0/16] }} }}`. "
                + $"`[any]` opens it to everyone.",
            condition: "listener"
        );
    }

    private static string? NameRestriction(Site? site) =>
        site switch
        {
            { RestrictsAddresses: true } => "site.allow",
            { PasswordFile: not null } => "site.auth_basic_user_file",
            { DeniedPaths.IsEmpty: false } => "site.deny_paths",
            _ => null,
        };

    private static bool HasUiAllow(Agent agent) =>
        agent.Security.Ui?["allow"] is { } allow
        && !allow.Texts().Any(from => from == AllowedSources.Anyone || from.EndsWith("/0", StringComparison.Ordinal));
}
