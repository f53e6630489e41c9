namespace ConsulGen.Core;

/// <summary>
/// <c>acl/&lt;primary&gt;/</c>: the rules of each policy, and a table of policies and tokens. The tokens themselves are
/// in the directory of <c>consulgen secrets</c>.
/// </summary>
internal sealed class AclEmitter : ITopologyEmitter
{
    private const string Comment =
        GeneratedComment.Text
        + "\nPolicies have the description that Consul shows. `consulgen secrets` creates the tokens.";

    public IEnumerable<BundleFile> Emit(Topology topology)
    {
        foreach (var acl in topology.RequiredSecrets.Acl.Where(a => !a.Tokens.IsEmpty))
        {
            var directory = "acl/" + acl.Primary;
            foreach (var policy in acl.Policies)
                yield return new BundleFile(
                    $"{directory}/policies/{policy.Name}.hcl",
                    $"# {GeneratedComment.Text}\n# {policy.Purpose}.\n{policy.Rules}"
                );
            var table = YamlWriter.Write(TableOf(acl), Comment);
            yield return new BundleFile($"{directory}/tokens.yml", new Content(table));
        }
    }

    private static MapValue TableOf(AclObjects acl) =>
        MapValue.InOrder(
            ("policies", MapValue.InOrder(acl.Policies.Select(p => (p.Name, (Value)ScalarValue.From(p.Description))))),
            ("tokens", MapValue.InOrder(acl.Tokens.Select(t => (t.Name, (Value)RightsOf(t)))))
        );

    private static MapValue RightsOf(AclToken token)
    {
        var rights = new List<(string Key, Value Value)>();
        if (!token.Policies.IsEmpty)
            rights.Add(("policies", ListValue.From(token.Policies)));
        var nodes = token.NodeIdentities.Select(n => $"{n.NodeName}:{n.Datacenter}").ToList();
        if (nodes.Count > 0)
            rights.Add(("node_identities", ListValue.From(nodes)));
        return MapValue.InOrder(rights);
    }
}
