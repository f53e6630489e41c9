using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal static class PinnedVersion
{
    public static bool IsPinned(Agent agent) => agent.Install.IsPinned;

    /// <summary>The position of the agent's version in the inventory.</summary>
    public static SourceSpan SpanOf(Agent agent) => agent.SpanOf(agent.Install.Source["version"]);
}
