using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>HashiCorp's packages run <c>chown -R</c>: .release/linux/postinstall in Consul's repository.</remarks>
internal sealed class PackageTakesDirectory : LintRule
{
    private const string Account = "consul";

    private static readonly string[] Taken = ["/opt/consul", "/etc/consul.d"];

    public override void Check(Topology topology, Report report)
    {
        foreach (var agent in topology.DistinctConfigs.Where(agent => agent.IsManaged))
        {
            var install = agent.Install;
            if (install is not { Method: InstallMethod.External, User: not (Account or "root") })
                continue;
            if (agent.ResolveLinks(install.Binary) != "/usr/bin/consul")
                continue;
            var used = WritableDirectory.UsedBy(agent).Select(directory => directory.Path);
            // The package's group may still read the configuration.
            if (install.Group != Account)
                used = used.Append(install.ConfigDir);
            var lost = Taken.Where(taken => used.Any(path => StandardDirectories.IsBelow(path, taken))).ToList();
            if (lost.Count > 0)
                report(
                    agent.SpanOf(install.Source["user"]),
                    $"HashiCorp's package gives {string.Join(" and ", lost)} to the user {Account} at each upgrade. "
                        + $"The agent runs as {install.User}, and then can't start.",
                    "Remove `consul.user`, or keep the agent's files outside of /opt/consul and /etc/consul.d.",
                    fileHelp: $"Run the agent as the user {Account}, or keep its files outside of these directories."
                );
        }
    }
}
