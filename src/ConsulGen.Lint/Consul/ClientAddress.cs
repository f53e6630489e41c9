using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal static class ClientAddress
{
    /// <summary>
    /// An empty <c>client_addr</c>, with which the agent listens on no address. Null if it isn't empty.
    /// </summary>
    public static ScalarValue? FindEmpty(Agent agent) =>
        agent.Config["client_addr"] is ScalarValue { Kind: ScalarKind.String } address
        && address.Text.Trim().Length == 0
        && !DefinitionKeys.IsSet(agent.Config.Map("addresses"), "http")
            ? address
            : null;
}
