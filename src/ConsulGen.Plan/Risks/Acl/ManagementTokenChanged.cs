using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Run with 1.6.5, 1.8.4 and 1.10.11: the next leader creates the new token as another management token, and the old
/// one stays valid (<c>initializeACLs</c> of <c>agent/consul/leader.go</c>); github.com/hashicorp/consul issue 5109.
/// </summary>
internal sealed class ManagementTokenChanged : DatacenterRisk
{
    private static readonly ImmutableArray<string> Keys = AclSettings.FirstTokenKeys;

    public override Timing? ManualTask => Timing.After;

    public override ImmutableArray<string> JudgedKeys =>
        ["agent.acl.tokens.initial_management", "agent.acl.tokens.master", "agent.acl_master_token"];

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var servers = datacenter.KeptServers.Where(s => Keys.Any(k => s.Key(k) is { Old: not null })).ToList();
        if (servers is not [var first, ..])
            return;
        var isRemoved = Keys.All(key => new KeyPath(key).FindIn(first.Agent.Config) is null);
        report(
            Severity.Warning,
            first.SpanOf([.. Keys]),
            isRemoved
                ? $"The initial management token of {datacenter.Name} is removed from the configuration, but stays "
                    + "valid with all its rights."
                : $"The initial management token of {datacenter.Name} changes. The next leader creates the new "
                    + "token, but the old one also stays valid.",
            isRemoved
                ? "Delete it when nobody needs it: `consul acl token delete -accessor-id ID`. `consul acl token "
                    + "list` shows the ID."
                : "When all users have the new token, delete the old one: `consul acl token delete -accessor-id "
                    + "ID`. `consul acl token list` shows the ID.",
            servers.Select(s => s.Name)
        );
    }
}
