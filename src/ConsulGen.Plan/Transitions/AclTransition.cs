using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Turns ACLs on as in Consul's documentation "Bootstrap the ACL system": first with the policy allow, then tokens,
/// then deny.
/// </summary>
internal sealed class AclTransition() : Transition("acl", "Enable ACLs")
{
    private static readonly ImmutableArray<string> Policies = ["acl.default_policy", "acl_default_policy"];

    public override TransitionResult Phases(CompiledInventory old, CompiledInventory next)
    {
        var denied = DenyingDatacenters(next);
        var before = DenyingDatacenters(old);
        if (denied.Count == 0)
            return TransitionResult.None(
                "The new inventory has no `default_policy: deny`, so you need only one deployment."
            );
        if (denied.IsSubsetOf(before))
            return TransitionResult.None(
                "The old inventory already has `default_policy: deny`. There is nothing to enable."
            );
        var block = SecurityBlockEdit.Read(next, "acl");
        var blockDenies = block.IsWritten && before.Count == 0;
        var oldPolicies = FindDenyPolicies(old);
        var newPolicies = FindDenyPolicies(next).FindAll(policy => !oldPolicies.Exists(policy.IsSame));
        if (newPolicies.Count == 0 && !blockDenies)
            return TransitionResult.None(PolicyIsNotPlain);
        var policyEdits = newPolicies.Select(policy => policy.Change("allow")).OfType<Fix>().ToList();
        var blockEdits = blockDenies ? block.Set("default_policy", "allow") : [];
        if (blockEdits is null)
            return TransitionResult.None(block.ExplainFailure("acl", "default_policy"));
        ImmutableArray<Fix> allow = [.. policyEdits, .. blockEdits];
        if (allow.Length < newPolicies.Count)
            return TransitionResult.None(PolicyIsNotPlain);
        var withoutToken = next.Topology.Agents.FirstOrDefault(a => !a.Acl.HasToken && !a.Acl.PersistsTokens);
        if (withoutToken is not null)
            return TransitionResult.None(
                $"{withoutToken.Name} has no token in the new inventory, and would lose one that was set over the API "
                    + "when it restarts. Set `acl.tokens.agent` to a secret, or `acl.enable_token_persistence: true`."
            );

        // Nobody can create tokens before ACLs are on. The block `acl` gives every agent one.
        var tokens = FindTokenSettings(next);
        var setsTokens = tokens.Count > 0 || block.IsWritten;
        var aclsAreOn = old.Topology.Agents.Any(a => a.IsServer && a.Acl.IsOn);
        if (!setsTokens || aclsAreOn)
            return TransitionResult.WithPhases([
                new Phase("allow", next, allow, [DeployWithAllow, SetTokens, .. StepsBeforeDeny(next)]),
                DenyPhase(next),
            ]);

        var firstBlockEdits = block.IsWritten ? block.Set("default_policy", "allow", "agent") : [];
        if (firstBlockEdits is null)
            return TransitionResult.None("Can't add a token to the tokens of `acl`. Write them in braces on one line.");
        List<Fix> allowWithoutTokens = [.. policyEdits, .. firstBlockEdits];
        foreach (var token in tokens)
        {
            var leavesNull = block.IsWritten && token.Path == "tokens.agent";
            if (KeyRemoval.Create(token.Map, token.Entry, leavesNull) is not { } removal)
                return TransitionResult.None(
                    $"Can't remove `{token.Entry.Key}`, because its braces span several lines. Write it on one "
                        + "line, or without braces."
                );
            allowWithoutTokens.AddRange(removal);
        }

        return TransitionResult.WithPhases([
            new Phase("allow", next, [.. allowWithoutTokens], [DeployWithAllow]),
            new Phase("tokens", next, allow, [DeployTokens, .. StepsBeforeDeny(next)]),
            DenyPhase(next),
        ]);
    }

    private static IEnumerable<string> StepsBeforeDeny(CompiledInventory next)
    {
        if (next.Topology.Agents.Any(a => a.Mesh is { HasServices: true, AllowsCallsByDefault: false }))
            yield return CreateIntentions;
        yield return CheckRegistrations;
    }

    private static Phase DenyPhase(CompiledInventory next) => new("deny", next, [], [DeployWithDeny]);

    private const string DeployWithAllow = "ACLs are enabled, but deny nothing yet.";

    private const string DeployTokens =
        "The deployment creates the tokens, and the agents use them. ACLs still deny nothing.";

    private const string DeployWithDeny = "Requests without a token are denied. To roll back, deploy the phase before.";

    private const string PolicyIsNotPlain = "`default_policy` is not a plain value. Write `deny`.";

    private const string SetTokens =
        "Afterwards, give each agent whose token isn't in the inventory one with `consul acl set-agent-token`.";

    private const string CheckRegistrations =
        "Afterwards, give each application its token, and let it register its services again. With the next phase, "
        + "`consulgen apply --check` names each registration whose token won't be allowed to write it.";

    private const string CreateIntentions =
        "Create an intention for each call through the service mesh, because the next phase denies all others. Use "
        + "`service-intentions` in `config_entries`, or `consul intention create`.";

    /// <summary>Settings of tokens that can only be created after the bootstrap.</summary>
    private static List<DeclaredKey> FindTokenSettings(CompiledInventory inventory)
    {
        var first = inventory.Topology.Agents.Select(a => a.Acl.FirstToken).FirstOrDefault(t => t is not null);
        var paths = AclSettings.TokensToCreate.Select(key => $"acl.tokens.{key}").Concat(AclSettings.OldTokensToCreate);
        var block = SecurityBlockEdit.Read(inventory, "acl");
        List<DeclaredKey> tokens =
        [
            .. paths.SelectMany(path => DeclaredKeys.At(inventory, path)),
            .. AclSettings.TokensToCreate.SelectMany(key => block.At("tokens", key)),
            .. DeclaredKeys.FindInServices(inventory, "token"),
        ];
        return tokens.FindAll(token => !TokensToCreate.IsSame(token.Value, first));
    }

    private static HashSet<string> DenyingDatacenters(CompiledInventory inventory) =>
        [.. inventory.Topology.Agents.Where(a => a.IsServer && a.Acl.DeniesByDefault).Select(a => a.Datacenter)];

    private static List<DeclaredKey> FindDenyPolicies(CompiledInventory inventory) =>
        [
            .. Policies
                .SelectMany(path => DeclaredKeys.At(inventory, path))
                .Where(e => e.Value is ScalarValue { Text: "deny" }),
        ];
}
