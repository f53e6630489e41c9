using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>github.com/hashicorp/consul issue 5556.</remarks>
internal sealed class LogRetentionUnlimited : ConfigRule
{
    private const string Key = "log_rotate_max_files";

    protected override void Check(Agent agent, Report report)
    {
        if (string.IsNullOrEmpty(agent.Config.Text("log_file")))
            return;
        var releaseHasKey = AgentKeys.Instance.Find(Key)?.IsKnownTo(agent.Version) is true;
        var keepsAllFiles = agent.Config.Number(Key) is null or 0;
        if (releaseHasKey && keepsAllFiles)
            report(
                agent.SpanOf(agent.Config["log_file"]),
                "Consul starts a new log file every day, and never deletes old ones. They can fill the disk.",
                $"Set `{Key}`, for example to 7."
            );
    }
}
