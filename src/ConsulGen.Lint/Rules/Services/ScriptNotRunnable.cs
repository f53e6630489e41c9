using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class ScriptNotRunnable : LintRule
{
    private const int Read = 4;
    private const int Execute = 1;

    public override void Check(Topology topology, Report report)
    {
        report = OncePerPosition(report);
        var scripts =
            from agent in topology.Agents
            where !agent.CustomFiles.IsEmpty
            from script in AgentScript.List(agent)
            from custom in topology.GetCustomFiles(agent)
            where custom.File.Path == script.Path
            select (agent, script, custom);
        foreach (var (agent, script, (file, text)) in scripts)
        {
            var required = script.Use == ScriptUse.Interpreted ? Read : Read | Execute;
            if ((FindRights(agent, file) & required) != required)
                report(
                    (file.Block["mode"]?.Span ?? file.Span).SpanOr(agent),
                    $"A {script.Caller} always fails, because the user `{agent.Install.User}` may not "
                        + $"{(required == Read ? "read" : "run")} {file.Path.Truncate()}.",
                    $"Set `mode: \"0755\"`. To keep other users out, set `mode: \"0750\"` and "
                        + $"`group: {agent.Install.Group}`.",
                    condition: "permission"
                );
            else if (script.Use == ScriptUse.Executed && !text.StartsWith("#!", StringComparison.Ordinal))
                report(
                    agent.SpanOf(file.Source),
                    $"A {script.Caller} always fails, because {file.Path.Truncate()} doesn't name its interpreter.",
                    "Start the script with a line such as `#!/bin/sh`.",
                    condition: "interpreter"
                );
        }
    }

    /// <summary>The digit of the file's mode that applies to the agent, or that can apply if that is unknown.</summary>
    private static int FindRights(Agent agent, CustomFile file)
    {
        var owner = file.Mode[^3] - '0';
        var group = file.Mode[^2] - '0';
        var others = file.Mode[^1] - '0';
        // The unit can have another user, or the capability to ignore modes.
        var service = agent.Systemd.Map("Service");
        var isUnknown = (service["User"] ?? service["AmbientCapabilities"] ?? agent.Supervisor["user"]) is not null;
        if (agent.Install.User == "root" || isUnknown)
            return Read | owner | group | others;
        if (file.Owner == agent.Install.User)
            return owner;
        if (file.Group == agent.Install.Group)
            return group;
        // Only the host knows the other groups of the agent's user. That of root is hardly among them.
        return file.Group == "root" ? others : group | others;
    }
}
