namespace ConsulGen.Core;

/// <summary>Writes an agent's supervisor program. The inventory's options have priority.</summary>
internal sealed class SupervisorEmitter : IAgentEmitter
{
    public IEnumerable<HostFile> Emit(Agent agent)
    {
        if (!agent.Install.Supervisor)
            yield break;
        var install = agent.Install;
        var program = new SupervisorProgram(install.Unit)
            .Set(
                "command",
                $"{Supervisor.CommandWord(install.Binary)} agent "
                    + Supervisor.CommandWord("-config-dir=" + install.ConfigDir)
            )
            .Set("user", install.User)
            .Set("autostart", "true")
            // A restart after a clean exit would undo `consul leave`.
            .Set("autorestart", "unexpected")
            .Set("exitcodes", "0")
            .Set("startsecs", ServiceTimes.Start)
            // QUIT would print Go's stacks, and the node would count as failed instead of left.
            .Set("stopsignal", "TERM")
            .Set("stopwaitsecs", ServiceTimes.Stop)
            .Set("stopasgroup", "false")
            .Set("killasgroup", "true")
            .Set("redirect_stderr", "true")
            // supervisord writes this file as root, whatever user the program has.
            .Set("stdout_logfile", Supervisor.Value($"/var/log/{install.Unit}.log"))
            .Set("stdout_logfile_maxbytes", "10MB")
            .Set("stdout_logfile_backups", "5");
        program.Override(agent.Supervisor.Without("conf_dir"));
        yield return new HostFile(
            agent.SupervisorFile,
            new Content(program.Write(GeneratedComment.Text)),
            "0644",
            "root",
            "root"
        );
    }
}
