using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>A file on the host that an agent runs for a health check or a watch.</summary>
/// <param name="Path">An absolute path.</param>
/// <param name="Caller"><c>check</c> or <c>watch</c>.</param>
/// <param name="Args">The setting that names it.</param>
public sealed record AgentScript(string Path, ScriptUse Use, string Caller, Value Args)
{
    private static readonly string[] Shells = ["bash", "dash", "sh", "zsh"];
    private static readonly string[] OtherInterpreters = ["node", "perl", "php", "python", "python3", "ruby"];

    /// <summary>Lists them, except those of Docker checks, which are in a container.</summary>
    public static IEnumerable<AgentScript> List(Agent agent)
    {
        var checks = AgentDefinitions.FromAgent(agent).Checks;
        var ofChecks = checks.Where(check => !DefinitionKeys.IsSet(check, "docker_container_id"));
        return ofChecks
            .SelectMany(check => Read("check", check["args"]))
            .Concat(agent.Watches.SelectMany(watch => Read("watch", watch.Args)))
            .Where(script => script.Path.StartsWith('/'));
    }

    /// <summary>Whether the agent's settings let it start commands, also if it has none today.</summary>
    public static bool MayRunAny(Agent agent) =>
        agent.Config.Flag("enable_local_script_checks") is true || RunsBesidesChecks(agent);

    /// <summary>Whether the agent has a command to run, or accepts one from outside the inventory.</summary>
    public static bool RunsAny(Agent agent) =>
        RunsBesidesChecks(agent)
        || (agent.Config.Flag("enable_local_script_checks") is true && MayHaveScriptCheck(agent));

    private static bool RunsBesidesChecks(Agent agent) =>
        agent.Config.Flag("enable_script_checks") is true
        || agent.Config.Flag("disable_remote_exec") is false
        || agent.Watches.Any(watch => (watch.Args ?? watch.Definition["handler"]) is not null);

    /// <summary>A custom file in the configuration directory can define one too.</summary>
    private static bool MayHaveScriptCheck(Agent agent) =>
        AgentDefinitions.FromAgent(agent).Checks.Any(check => check["args"] is not null)
        || agent.CustomFiles.Any(file => StandardDirectories.IsBelow(file.Path, agent.Install.ConfigDir));

    private static IEnumerable<AgentScript> Read(string caller, Value? args)
    {
        if (args is null || args.Texts().ToList() is not [var program, .. var arguments])
            yield break;
        yield return new AgentScript(program, ScriptUse.Executed, caller, args);
        var name = program[(program.LastIndexOf('/') + 1)..];
        if (Shells.Contains(name) && arguments is ["-c", var line, ..])
        {
            foreach (var command in AgentCommands.FromShellLine(line))
                yield return new AgentScript(command, ScriptUse.ExecutedByShell, caller, args);
        }
        else if ((Shells.Contains(name) || OtherInterpreters.Contains(name)) && arguments is [var script, ..])
        {
            yield return new AgentScript(script, ScriptUse.Interpreted, caller, args);
        }
    }
}

/// <summary>How an agent runs a script.</summary>
public enum ScriptUse
{
    /// <summary>It is the first of the <c>args</c>, so it must be executable and start with <c>#!</c>.</summary>
    Executed,

    /// <summary>It is a command of a shell line, so it must be executable.</summary>
    ExecutedByShell,

    /// <summary>It follows its interpreter, so it must only be readable.</summary>
    Interpreted,
}
