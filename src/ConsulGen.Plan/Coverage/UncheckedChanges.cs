using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>A part of a change that the plan can't judge, so that a person must. It has no secrets.</summary>
/// <param name="Subject">Keys with their hosts, or an object, such as <c>systemd.Service.User on web[1:3]</c>.</param>
/// <param name="Reason">Why it isn't judged, in full sentences.</param>
public sealed record UncheckedChange(string Subject, string Reason, SourceSpan Span)
{
    /// <summary>The lines that change, as <see cref="FileDifference"/> writes them. Can be empty.</summary>
    public ImmutableArray<string> Lines { get; init; } = [];

    /// <summary>What a reviewer must do, as a sentence without its period. Null to review the subject.</summary>
    public string? Task { get; init; }

    /// <summary>The differences that its <see cref="Lines"/> show, so that the list of changes needn't.</summary>
    internal ImmutableArray<Difference> Shown { get; init; } = [];
}

/// <summary>Finds all differences between two valid inventories that no rule judges.</summary>
/// <param name="old">Null for a first start.</param>
internal sealed class UncheckedChanges(
    CompiledInventory? old,
    CompiledInventory next,
    TopologyChange change,
    FindingPairs findings,
    ReplacedLists replaced,
    ValueText text
)
{
    private const string UnknownHosts =
        "No earlier inventory shows what runs today. Compare it with `consulgen apply --check --diff`.";

    private const string CannotJudge = "The plan can't judge all that this change can do.";

    private static readonly string[] RootsWithLines =
        ["environment", "files", "nginx", "supervisor", "systemd", "templates"];

    private static readonly ILookup<string, RiskRule> Judges = RiskCatalog
        .Rules.SelectMany(rule => rule.JudgedKeys, (rule, key) => (Key: key, Rule: rule))
        .ToLookup(judge => judge.Key, judge => judge.Rule);

    private HashSet<Host> AddedHosts =>
        field ??= new(
            change.Hosts.Where(host => host.Update == HostUpdate.Add).Select(host => host.Host),
            ReferenceEqualityComparer.Instance
        );

    /// <param name="risks">Those that aren't accepted. What they or the warnings report isn't repeated.</param>
    public ImmutableArray<UncheckedChange> Find(ImmutableArray<Risk> risks, ImmutableArray<Finding> warnings)
    {
        if (change.IsTakeover)
            return [new UncheckedChange("the takeover of the running cluster", UnknownHosts, SourceSpan.None)];
        var reported = new ReportedCauses(change, risks, warnings);
        var unjudged = change.Differences.Where(d => !IsJudged(d, change) && !reported.Includes(d)).ToList();
        var findings = ForFindings().ToList();

        // Changes of `lint` and `risks` matter only in a review, so a plan against the deployed state skips them.
        var gate = old is null or DeployedInventory ? [] : new GateChanges(old, next).Find();
        return
        [
            .. ForHosts(unjudged.Where(difference => difference.Host is not null)),
            .. ForCluster(unjudged.Where(difference => difference.Host is null)),
            .. ForUnknownAnswers().Where(answer => !reported.Includes(answer.Span)),
            .. ForLostTags(),
            .. ForDeployment(),
            .. findings,
            .. gate.ExceptBy(findings.Select(finding => finding.Subject), setting => setting.Subject),
        ];
    }

    /// <summary>Whether a difference is harmless tuning, or a rule says that it has judged it.</summary>
    public static bool IsJudged(Difference difference, TopologyChange change)
    {
        if (TuningKey.Find(difference.Key)?.IsHarmless(difference) is true)
            return true;
        var rules = difference.KeyPath.ListWithParents().SelectMany(key => Judges[key]);
        return rules.Any(rule => rule.Judges(difference, change));
    }

    /// <summary>Hosts with the same keys share an entry.</summary>
    private IEnumerable<UncheckedChange> ForHosts(IEnumerable<Difference> differences)
    {
        var groups = differences
            .GroupBy(difference => (difference.Host!.BundlePath, Reason: Explain(difference)))
            .GroupBy(keys => string.Join('\n', keys.Select(key => key.Name)));
        foreach (var hosts in groups)
        {
            var keys = hosts.First();
            var names = PlanText.Describe(hosts.Select(host => host.First().Host!), change);
            var shown = hosts.Select(host => host.Where(NeedsLines).ToList()).Where(own => own.Count > 0).ToList();
            var lines = old?.HasErrors is true ? [] : FileDifference.Describe(shown, change, text);
            var byName = shown.SelectMany(own => own).GroupBy(key => key.Name);
            var paths = NameKeys(keys, lines);
            yield return new UncheckedChange(text.Format($"{paths} on {names}"), keys.Key.Reason, keys.First().Span)
            {
                Lines = lines,
                Shown = [.. byName.Where(same => FileDifference.Shows(lines, same.First())).SelectMany(same => same)],
                Task = keys.Any(RemovesNomad) ? text.Format($"Drain Nomad on {names} before {NameLoss(keys)}") : null,
            };
        }

        static bool RemovesNomad(Difference difference) =>
            difference is { Key: "apps", New: null, OldHost: Agent agent }
            && agent.Apps.Any(app => app.Preset.RunsJobs && difference.Name == $"apps.{app.Name}");

        static string NameLoss(IEnumerable<Difference> keys) =>
            keys.First().NewHost is null ? "its agent is removed" : "it is removed";
    }

    /// <summary>Several keys are only counted if the lines below name them all.</summary>
    private static string NameKeys(IEnumerable<Difference> differences, ImmutableArray<string> lines)
    {
        var keys = differences.DistinctBy(key => key.Name).ToList();
        var noun = keys[0].KeyPath.Root switch
        {
            "environment" => "environment variable",
            "supervisor" => "supervisor option",
            "nginx" or "systemd" => $"{keys[0].KeyPath.Root} directive",
            _ => null,
        };
        return noun is not null && keys.Count > 1 && keys.TrueForAll(IsInLines)
            ? Quantity.Format(keys.Count, noun)
            : HostNames.Short(keys.Select(key => key.Name));

        bool IsInLines(Difference key) => key.KeyPath.Root == keys[0].KeyPath.Root && FileDifference.Shows(lines, key);
    }

    /// <summary>
    /// Whether the lines of a host's files say more than the values of a difference, as for an override. The list of
    /// changes has the values of all other keys, but none for a new host.
    /// </summary>
    private bool NeedsLines(Difference difference) =>
        difference.NewHost is { } host
        && (RootsWithLines.Contains(difference.KeyPath.Root) || AddedHosts.Contains(host));

    private IEnumerable<UncheckedChange> ForCluster(IEnumerable<Difference> differences)
    {
        foreach (var similar in differences.GroupBy(difference => (difference.Type, Reason: Explain(difference))))
        {
            var names = HostNames.Short(similar.Select(difference => difference.Name).Distinct());
            var subject = $"{similar.Key.Type} {names}".TrimStart();
            var templates = similar.Where(d => d.KeyPath.Root == "templates").Select(d => d.Key["templates.".Length..]);
            yield return new(text.Format(subject), text.Format(similar.Key.Reason), similar.First().Span)
            {
                Lines = FileDifference.DescribeTemplates(templates, change, text),
            };
        }
    }

    private string Explain(Difference difference) =>
        ExplainDoubt(difference) + (replaced.FindHelp(difference.Span) is { } help ? " " + help : "");

    private string ExplainDoubt(Difference difference) =>
        difference.KeyPath.Names switch
        {
            _ when TuningKey.Find(difference.Key)?.DescribeLowering(difference) is { } lowering =>
                $"{lowering} Only the programs know whether that is enough.",
            [HostDifferences.UnknownAddressKey] when !IsInstalledByEngine(difference.Host!) =>
                "Only the host knows which address a template or a name gives. Check that each agent keeps its own.",
            [HostDifferences.UnknownAddressKey] =>
                "Only the host knows which address a template or a name gives. If an agent would get another one, the "
                    + "deployment stops at that host, and restores it.",
            [HostDifferences.ExternalTlsFileKey] =>
                "Only the hosts know these files. Check that they exist there, and that the CA stays the same. To "
                    + "replace the CA, use `consulgen transition ca`.",
            [ClusterDifferences.UnmodeledRulesKey] =>
                "ConsulGen can't compute the rights from rules in namespaces or partitions, or for unknown resources.",
            ["acl", "auth_methods", ..] => "ConsulGen can't tell what this means for those who log in with it.",
            ["acl" or "federation" or "prepared_queries", ..] => "The inventory may not show all that depends on it.",
            ["ansible_name"] or ["ssh", ..] =>
                "It decides which machine a deployment changes. Try it with `consulgen apply --check`.",
            ["apps", "name"] =>
                "With its new name, the app gets another directory and another token. Its unit must use those.",
            ["apps", "user"] => "Check that the app runs as this user, because only that user can read its token.",
            ["backup", "after"] or ["consul", "commands"] => "ConsulGen can't tell what this command does as root.",
            ["backup", "textfile_dir"] => "Only the host shows whether the node exporter reads this directory.",
            ["certificates"] => "The inventory doesn't show whether all hosts and callers trust the other CA.",
            ["apps"] or ["clients"] => "The inventory doesn't show which jobs or data must move away first.",
            ["certificate"] => "Callers that still use a removed name will reject the certificate.",
            ["config_entries", ..] =>
                "ConsulGen checks that Consul accepts this entry, but not all that it does to your traffic.",
            ["consul", "version"] =>
                $"ConsulGen doesn't know this version. Read its notes: {ConsulVersion.ReleaseNotes}",
            ["consul", "group" or "user"] when difference.NewHost is Agent agent =>
                AccountChange.FindUnknown(difference.OldHost as Agent, agent) ?? CannotJudge,
            ["dns_forward"] => "Only the host shows which resolver its programs ask. Check /etc/resolv.conf there.",
            ["environment", ..] => "ConsulGen can't tell what this variable does to the agent and its scripts.",
            ["files", ..] => "ConsulGen can't tell what your own file does.",
            ["firewall" or "networks"] or ["prometheus", "address"] =>
                "The firewalls let in a public or a wider network, and the inventory doesn't show who is in it.",
            ["kv"] => ExplainKey(difference),
            ["managed"] => UnknownHosts,
            ["nginx", Nginx.FirstRule] => "`allow` and `deny` change their order, and the first that matches decides.",
            ["nginx" or "supervisor" or "systemd", ..] => "ConsulGen can't tell whether this override is harmless.",
            ["prometheus", "alertmanagers"] => "The inventory doesn't show whom these Alertmanagers notify.",
            ["prometheus", "alerts", _, ..] => "The inventory doesn't show whom an alert must reach, and how soon.",
            ["prometheus", "remote_write"] => "The inventory doesn't show who reads these remote storages.",
            ["prometheus", ..] => "It can make Prometheus drop samples, or scrape other targets.",
            ["secrets", VipPassword.Name] => "The inventory doesn't show whether each load balancer has this file.",
            ["services", "port"] when difference.Relation == Relation.Addition =>
                "This new instance gets requests for the running ones, which have another port.",
            [ServiceDifferences.OtherGroupKey] =>
                "It has run only in another group. Check that these hosts have the application and its scripts.",
            ["services", "managed"] =>
                "Check that exactly one tool installs this service's file afterwards. Without a file, it is gone.",
            ["services", "tags"] => "A proxy takes its routes from these tags, and ConsulGen doesn't read them.",
            ["site", "ssl_protocols"] => "Check that each caller of the site supports one of these versions of TLS.",
            ["templates", ..] => "ConsulGen can't tell what your own template does.",
            _ => ExplainAgentKey(difference) ?? CannotJudge,
        };

    private bool IsInstalledByEngine(Host host) => host.IsDeployed && !change.New.Deploy.HasExternalHosts;

    /// <summary>Says what to check for a key of Consul's agent, service or check. Null for other keys.</summary>
    private string? ExplainAgentKey(Difference difference)
    {
        var path = difference.KeyPath.Names switch
        {
            ["agent", .. var names] => string.Join('.', names),
            ["services", "check", ..] => "check",
            ["services", .. var names] => string.Join('.', ["service", .. names]),
            _ => "",
        };
        var keys = new KeyPath(path).ListWithParents().Select(AgentKeys.Instance.Find).OfType<AgentKey>().ToList();
        if (keys.Count == 0)
            return null;
        if (difference.New is { } value && TuningKey.Find(difference.Key)?.DescribeRange() is { } range)
            return text.Format($"Values {range} are known to be harmless, but `{keys[0].Name}` is {value}.");
        if (keys.Select(key => key.Review).FirstOrDefault(review => review is not null) is { } review)
            return review;
        // A risk judges this key, but by comparing a host with its old version.
        return difference.IsOnAddedHost(change) ? "No running host has this setting, so check that it fits." : null;
    }

    private string ExplainKey(Difference difference)
    {
        if (difference.New is null)
            return "The deployment deletes it. The inventory shows no app that may still read it.";
        // The copies of a key in all datacenters share one entry.
        var copies = change.Datacenters.Select(datacenter => difference.KvPair! with { Datacenter = datacenter.Name });
        var readers = copies.SelectMany(key => KeyReaders.FindDeclared(change, key), (_, lookup) => lookup.New);
        var reason = difference.Old is null
            ? "A running application reads this new key, and only that application knows what it changes."
            : "Only the applications that read it know which values work.";
        return reason + LookupRisk.DescribeUsers(readers);
    }

    private IEnumerable<UncheckedChange> ForUnknownAnswers()
    {
        const string Reason = "The inventory doesn't show whether it finds anything after this change.";
        var found = change.Pairs.Lookups.Where(lookup => lookup.New.Answer.Outcome == Outcome.Found);
        var answeredSomewhere = found.Select(lookup => lookup.New.Span).ToHashSet();
        var unknown = change.Pairs.Lookups.Where(l => l.Impact == LookupImpact.Unknown && !IsUnneeded(l));
        foreach (var lookups in unknown.Select(lookup => lookup.New).GroupBy(lookup => lookup.Describe(change.New)))
        {
            var reason = text.Format(Reason + LookupRisk.DescribeUsers(lookups));
            yield return new UncheckedChange(text.Format(lookups.Key), reason, lookups.First().Span);
        }

        // All datacenters inherit a new query, key or job. It is enough if one of them has an answer.
        bool IsUnneeded(LookupChange lookup) =>
            lookup.Old is null && lookup.New.Hosts.Count == 0 && answeredSomewhere.Contains(lookup.New.Span);
    }

    /// <summary>
    /// Reports tags that no instance keeps. Applications that aren't declared in <c>uses</c> can look them up.
    /// </summary>
    private IEnumerable<UncheckedChange> ForLostTags()
    {
        const string Reason = "No instance keeps it, so a program that still looks it up finds nothing.";
        // The rules about look-ups judge the tags that scrape jobs and proxies search.
        var selectors = change.Pairs.Lookups.Select(l => l.Old?.Target.Selector).OfType<ServiceSelector>().ToList();
        foreach (var service in ServiceChange.Find(change).Where(service => service.New.Count > 0))
        {
            var lost = service
                .ListLostTags()
                .Distinct()
                .Where(tag => !LookupDegraded.ConfiguresProxy(tag))
                .Where(tag => !selectors.Exists(s => s.Accepts(service.Name) && s.Tags.Items.Contains(tag)));
            var tags = lost.Where(tag => !service.BreaksLookup(change, tag) && !IsRetired(tag, service)).ToList();
            if (tags.Count == 0)
                continue;
            var names = Sentences.List(tags.Select(tag => $"`{tag.Truncate()}`"));
            var subject = $"the removed {(tags.Count > 1 ? "tags" : "tag")} {names} of `{service.Name.Truncate()}`";
            var span = service.Old.First(instance => instance.Tags.Contains(tags[0])).Span;
            var objects = tags.Select(tag => new NamedObject(ObjectKind.Tag, tag));
            var plus = replaced.FindHelp(span, [new(ObjectKind.Service, service.Name), .. objects]);
            var reason = text.Format($"{Reason} {plus}".TrimEnd());
            yield return new UncheckedChange(text.Format($"{subject} in {service.Datacenter}"), reason, span);
        }
    }

    /// <summary>
    /// Whether a query or a subset has selected the tag, so that the inventory has shown what it was for. Programs
    /// usually find a leader by its tag, though.
    /// </summary>
    private bool IsRetired(string tag, ServiceChange service)
    {
        if (LookupDegraded.IsLeaderTag(tag))
            return false;
        var old = change.OldOf(service.Datacenter);
        var queries = old.PreparedQueries.Select(q => q.Definition).Where(q => q.Text("service") == service.Name);
        var resolvers = old.ConfigEntries.Where(e => e.Kind == "service-resolver" && e.Name == service.Name);
        var filters = resolvers.SelectMany(entry => new EntryFields(entry.Body).In("subsets").Map.Texts());
        var ofFilters = filters.Where(filter => filter.Contains("Service.Tags", StringComparison.Ordinal));
        return queries.Any(query => query["tags"]?.Texts().Contains(tag) is true)
            || ofFilters.Any(filter => filter.Split(' ', '"', '`', '(', ')').Contains(tag));
    }

    /// <summary>The keys that decide which cluster a deployment changes, and with which secrets.</summary>
    private IEnumerable<UncheckedChange> ForDeployment()
    {
        // The cluster's record lacks most of these keys, and `apply` has reached the cluster with the new ones.
        if (old is null or DeployedInventory)
            return [];
        return from setting in ListDeploySettings(change.New).Except(ListDeploySettings(change.Old))
               select new UncheckedChange(
                   setting.Key,
                   "It changes how deployments find the cluster or its secrets. Try it with `consulgen apply --check`.",
                   SourceSpan.None
               );
    }

    private static (string Key, string? Value)[] ListDeploySettings(Topology topology) =>
        [
            ("deploy.allow_http", topology.Deploy.AllowsHttp ? "true" : null),
            ("deploy.ansible_inventory", string.Join(", ", topology.Deploy.Ansible?.WrittenSources ?? [])),
            ("deploy.ansible_playbook_dir", topology.Deploy.Ansible?.WrittenPlaybookDirectory),
            ("deploy.api", topology.Deploy.Api),
            ("deploy.hosts", topology.Deploy.HasExternalHosts ? "external" : null),
            ("deploy.secrets", topology.Deploy.Secrets?.Text),
            ("id", topology.Identity.Id),
            ("imported_from", string.Join(' ', topology.Identity.ImportedFrom)),
        ];

    /// <summary>Reports keys and values of a newer Consul, and new findings that the inventory suppresses.</summary>
    private IEnumerable<UncheckedChange> ForFindings()
    {
        var unknown = next.Findings.Concat(next.Suppressed).Where(finding => finding.Rule == NewerConsul.Rule);
        foreach (var finding in findings.FindNew(unknown))
            yield return new UncheckedChange("a key or value of a newer Consul", finding.Message, finding.Span);

        var hidden = next.Suppressed.Where(NeedsReview);
        foreach (var finding in findings.FindNew(hidden).DistinctBy(f => f.Rule))
            yield return new UncheckedChange($"the ignored rule {finding.Rule}", finding.Message, finding.Span);
    }

    private bool NeedsReview(Finding ignored)
    {
        if (ignored.Rule == NewerConsul.Rule)
            return false;
        if (ignored.Severity == Severity.Error)
            return true;
        // A team that already ignores a warning has decided that it doesn't matter.
        return old is not null && !old.Findings.Concat(old.Suppressed).Any(finding => finding.Rule == ignored.Rule);
    }
}
