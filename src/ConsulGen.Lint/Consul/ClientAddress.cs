using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal static class ClientAddress
{
    /// <summary>
    /// An empty <c>client_addr</c>, with which the agent listens on no address. Null if it isn't empty.
    /// </summary>
    public static ScalarValue? FindEmpty(Agent agent)
    {
        if (agent.Config["client_addr"] is not ScalarValue { Kind: ScalarKind.String } address)
            return null;
        var isOverridden = DefinitionKeys.IsSet(agent.Config.Map("addresses"), "http");
        return string.IsNullOrWhiteSpace(address.Text) && !isOverridden ? address : null;
    }
}
