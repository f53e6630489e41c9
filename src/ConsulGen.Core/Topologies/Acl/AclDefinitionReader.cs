using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Topologies;

/// <summary>Reads the inventory's ACL objects, and reports what Consul would reject.</summary>
public sealed partial class AclDefinitionReader
{
    public const string UndefinedRule = "undefined-acl-object";

    private readonly ReferencedFiles _read;
    private readonly FindingBag _findings;

    private AclDefinitionReader(ReferencedFiles read, FindingBag findings)
    {
        _read = read;
        _findings = findings;
    }

    /// <param name="acl">The <see cref="Inventory.AclObjectKeys"/> of the top-level <c>acl</c>.</param>
    public static Topology AddTo(Topology topology, MapValue acl, ReferencedFiles read, FindingBag findings)
    {
        if (acl.IsEmpty && topology.Agents.All(a => a.Apps.IsEmpty))
            return topology;
        var reader = new AclDefinitionReader(read, findings);
        topology = topology.With(reader.Read(acl, topology));
        reader.CheckReferences(topology);
        reader.CheckNames(topology);
        reader.CheckReleases(acl, topology);
        return topology;
    }

    /// <summary>The inventory's objects are merged into those of presets, so it can change them.</summary>
    private AclDefinitions Read(MapValue own, Topology topology)
    {
        var acl = own;
        var methods = new List<AuthMethod>();
        var withAcls = topology.Datacenters.Where(d => topology.Agents.IsEmpty || d.Agents.Any(a => a.Acl.IsOn));
        foreach (var datacenter in withAcls)
        {
            var local = datacenter
                .Agents.SelectMany(agent => agent.Apps.Select(app => (Agent: agent, App: app)))
                .DistinctBy(a => a.App.Preset)
                .Aggregate(MapValue.Empty, (all, a) => Merge.Maps(all, a.App.RenderAcl(a.Agent)));
            acl = Merge.Maps(local, acl);
            // Remove `token_locality` in secondary datacenters, which reject a method with global tokens
            // (agent/consul/acl_endpoint.go).
            var isPrimary = datacenter.Agents.FirstOrDefault(a => a.Acl.IsOn)?.Acl.IsInPrimary ?? true;
            foreach (var (name, span, body) in Objects(Merge.Maps(local, own), "auth_methods"))
                methods.Add(new(datacenter.Name, name, span, isPrimary ? body : body.Without("token_locality")));
        }

        var isEnterprise = topology.Agents.Any(a => a.Version.IsEnterprise);
        return new AclDefinitions
        {
            Policies = [.. Objects(acl, "policies").Select(policy => ReadPolicy(policy, isEnterprise))],
            Roles = [.. Objects(acl, "roles")],
            ApiTokens = [.. Objects(acl, "api_tokens")],
            Anonymous = own["anonymous"] is MapValue anonymous ? new("anonymous", anonymous.Span, anonymous) : null,
            AuthMethods = [.. methods],
        };
    }

    private static IEnumerable<AclGrant> Objects(MapValue acl, string key) =>
        from entry in Merge.Prune(acl.Map(key)).Entries
        where entry.Value is MapValue
        select new AclGrant(entry.Key, entry.KeySpan, (MapValue)entry.Value);

    private AclPolicy ReadPolicy(AclGrant policy, bool isEnterprise)
    {
        var rules = AclRuleReader.ReadYaml(policy.Source.Without("description", "file"), _findings);
        var hcl = policy.Source["file"] is ScalarValue file
            ? _read.ReadContent(file, AclRuleReader.Rule, _findings)
            : null;
        if (hcl is not null)
            rules = rules.AddRange(AclRuleReader.ReadFile(hcl, _findings, isEnterprise));
        rules = [.. rules.DistinctBy(rule => rule.ToHcl())];
        AclRuleReader.ReportContradictions(rules, _findings);
        return new AclPolicy(policy.Name, policy.Description, string.Concat(rules.Select(r => r.ToHcl())))
        {
            Span = policy.Span,
            Written = rules,
        };
    }

    private void CheckReferences(Topology topology)
    {
        // An imported cluster has policies and roles that its inventory doesn't manage.
        if (topology.IsImported)
            return;
        var definitions = topology.AclDefinitions;
        var policies = definitions.Policies.Select(p => p.Name).ToHashSet();
        policies.UnionWith(AclDefinitions.BuiltInPolicies.Select(p => p.Name));
        var roles = definitions.Roles.Select(r => r.Name).ToHashSet();
        Check(NameReference.Find(topology, NameKind.Policy).Select(r => r.Name), policies, "policy", "policies");
        Check(definitions.GrantsIn(topology).SelectMany(grant => grant.Roles), roles, "role", "roles");

        // Check the roles of binding rules, except names with a variable, which differ for each login.
        var bound =
            from method in definitions.AuthMethods
            from rule in Objects(method.Body, "binding_rules")
            where rule.Source.Text("bind_type") == "role"
            select rule.Source["bind_name"];
        Check(bound.OfType<ScalarValue>().Where(name => !name.HasPlaceholders), roles, "role", "roles");

        void Check(IEnumerable<ScalarValue> names, HashSet<string> known, string kind, string key)
        {
            foreach (var name in names.Where(n => !known.Contains(n.Text)))
                _findings.Add(
                    UndefinedRule,
                    name.Span,
                    $"The {kind} `{name.Text.Truncate()}` is not defined.",
                    Suggestion.Ask(name.Text, known) ?? $"Define it below `acl.{key}` at the top of the inventory."
                );
        }
    }

    private void CheckNames(Topology topology)
    {
        var definitions = topology.AclDefinitions;
        var clusters = topology.RequiredSecrets.Acl;
        var generated = clusters.SelectMany(c => c.Policies).Where(p => !p.Span.Exists).Select(p => p.Name);
        CheckNames(
            "policy",
            definitions.Policies.Select(p => (p.Name, p.Span)),
            [.. generated, AclDefinitions.GlobalManagement]
        );
        CheckNames("role", definitions.Roles.Select(r => (r.Name, r.Span)), []);
        CheckNames("auth method", definitions.AuthMethods.Select(m => (m.Name, m.Span)).DistinctBy(m => m.Name), []);
        var shared = clusters.SelectMany(c => c.Tokens).Where(t => !t.Users.IsEmpty).Select(t => t.Name);
        CheckNames(
            "token",
            definitions.ApiTokens.Select(t => (t.Name, t.Span)),
            [.. shared, "anonymous", "management", AclPolicies.Prometheus, AclPolicies.Snapshots]
        );
    }

    /// <summary>Reports invalid, reserved and repeated names. Like Consul, it ignores case.</summary>
    private void CheckNames(string kind, IEnumerable<(string Name, SourceSpan Span)> names, IEnumerable<string> others)
    {
        var reserved = others.ToHashSet(StringComparer.OrdinalIgnoreCase);
        var taken = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var (name, span) in names)
        {
            var problem = $"`{name.Truncate()}` can't be the name of this {kind}";
            if (!ValidName().IsMatch(name))
                _findings.Add("invalid-name", span, problem + ".", "Use up to 128 letters, digits, `-` and `_`.");
            else if (reserved.Contains(name))
                _findings.Add(
                    "invalid-name",
                    span,
                    $"{problem}, because it is reserved for a {kind} that Consul or ConsulGen creates.",
                    "Use another name."
                );
            else if (!taken.Add(name))
                _findings.Add("invalid-name", span, $"{problem}, because another {kind} has it.", "Use another name.");
        }
    }

    private void CheckReleases(MapValue acl, Topology topology)
    {
        if (topology.RequiredSecrets.Acl.IsEmpty && acl.Entries is [var first, ..])
            _findings.Add(
                UnusedSettings.Rule,
                first.KeySpan,
                $"`acl.{first.Key}` has no effect, because no cluster has ACLs and Consul "
                    + $"{Feature.ChosenTokenSecrets.Since.General} or later.",
                "Turn ACLs on, or remove it."
            );
        var old = topology.Agents.FirstOrDefault(a => a.IsServer && !a.Version.Has(Feature.JwtAuthMethod));
        foreach (var method in old is null ? [] : topology.AclDefinitions.AuthMethods)
            _findings.Add(
                "unsupported-version",
                method.Span,
                $"The auth method `{method.Name.Truncate()}` needs Consul "
                    + $"{Feature.JwtAuthMethod.Since.General} or later, but {old!.Name} has {old.Version}.",
                "Upgrade the servers first."
            );
        if (topology.Agents.FirstOrDefault(a => a.IsServer && !a.Version.Has(Feature.ReadOnlyPolicy)) is not { } server)
            return;
        var names = NameReference.Find(topology, NameKind.Policy).Select(r => r.Name);
        foreach (var name in names.Where(n => n.Text == AclDefinitions.GlobalReadOnly))
            _findings.Add(
                UndefinedRule,
                name.Span,
                $"{server.Name} runs Consul {server.Version}, which doesn't have the policy `{name.Text}`.",
                $"Upgrade the servers to Consul {Feature.ReadOnlyPolicy.Since.General} or later. Or define your own "
                    + "policy with `read` rules below `acl.policies`."
            );
    }

    [GeneratedRegex(@"^[A-Za-z0-9_-]{1,128}\z")]
    private static partial Regex ValidName();
}
