using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>Consul passes <c>args</c> to exec, without a shell: agent/exec/exec.go.</remarks>
internal sealed class CommandLineInOneArgument : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var defined in topology.Definitions)
            foreach (var check in defined.Checks)
                Check(defined.Agent, "args", check["args"], "This check is always critical", report);
        foreach (var agent in topology.DistinctConfigs)
            foreach (var watch in agent.Watches)
                Check(agent, "args", watch.Args, "This handler never runs", report);
        foreach (var server in topology.Datacenters.SelectMany(datacenter => datacenter.Servers))
            Check(server, "after", server.Backup?.Source["after"], "Each backup fails", report);
    }

    private static void Check(Agent agent, string key, Value? command, string consequence, Report report)
    {
        if (command?.Leaves().ToList() is not [ScalarValue program, .. var rest])
            return;
        if (!CommandArguments.IsCommandLine(program.Text))
            return;
        report(
            agent.SpanOf(program),
            $"{consequence}. No shell splits the first item of `{key}`, so all of it is the name of the program.",
            CommandArguments.SuggestList(key, program.Text, rest.SelectMany(word => word.Texts()))
        );
    }
}
