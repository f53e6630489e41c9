using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal static class ClientAddress
{
    /// <summary>
    /// Returns <c>client_addr</c> if it is empty, so that the agent listens on no address. Returns null if it isn't
    /// empty, or if <c>addresses.http</c> overrides it.
    /// </summary>
    public static ScalarValue? FindEmpty(Agent agent)
    {
        if (agent.Config["client_addr"] is not ScalarValue { Kind: ScalarKind.String } address)
            return null;
        var isOverridden = DefinitionKeys.IsSet(agent.Config.Map("addresses"), "http");
        return string.IsNullOrWhiteSpace(address.Text) && !isOverridden ? address : null;
    }
}
