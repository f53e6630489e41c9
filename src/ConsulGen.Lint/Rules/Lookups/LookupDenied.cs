using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class LookupDenied : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var lookup in EmptyLookups.Find(topology).Where(lookup => lookup.Answer.Outcome == Outcome.Denied))
            report(
                lookup.Span,
                EmptyLookups.Describe(lookup, topology),
                lookup.User.Kind == UserKind.App
                    ? $"Give {lookup.User} a policy with this right, in `policies`. `uses` grants nothing."
                    : "These agents have no token for DNS. Give them one, or give this right to `acl.anonymous`."
            );
    }
}
