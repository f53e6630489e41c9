using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>The commands with which <c>setup.sh</c> starts and watches an agent, or a load balancer's proxy.</summary>
/// <param name="IsRunning">Succeeds while the service has a process.</param>
/// <param name="Report">Prints that it doesn't run, and its log.</param>
internal sealed record SetupService(string IsRunning, string Report) : ITemplateModel
{
    /// <summary>Starts an agent that doesn't run. Empty for a systemd unit, which starts with the others.</summary>
    public string[] Start { get; private init; } = [];

    /// <summary>Succeeds once the agent has opened its last port. Null for a proxy.</summary>
    public string? IsListening { get; private init; }

    /// <summary>Whether the agent opens that port only after a server, which may start later, has answered.</summary>
    public bool MayWait { get; private init; }

    /// <summary>How long the script waits for that port. A server first loads its snapshot.</summary>
    public int Seconds => MayWait ? 20 : 120;

    /// <summary>What the script says if the port is still closed then.</summary>
    public string? Timeout { get; private init; }

    public static SetupService ForUnit(string name)
    {
        var unit = Shell.Word(name);
        // While a unit waits for its restart, its status has no lines of the log.
        var report = $"systemctl status --no-pager -n 0 {unit} || journalctl --no-pager -n 20 -u {unit}";
        return new($"systemctl is-active --quiet {unit}", report);
    }

    public static SetupService ForAgent(Agent agent)
    {
        var (service, pid) = agent.Install switch
        {
            { Systemd: true, Unit: var unit } => (
                ForUnit(unit + ".service"),
                $"systemctl show -p MainPID --value {Shell.Word(unit + ".service")}"
            ),
            { Supervisor: true, Unit: var unit } => ForSupervisor(Shell.Word(unit)),
            var install => ForCommands(install),
        };
        var port = InstallConf.GetLastPort(agent, HttpApi.FromAgent(agent));
        var mayWait = agent.Tls.GetsCertificate;
        // In the chroot of an image, systemctl ignores the start and the question, and succeeds.
        var offlineTest = agent.Install.Systemd ? "[ ! -d /run/systemd/system ] || " : "";
        return service with
        {
            IsListening = offlineTest + $"ss -Hltnp 'sport = :{port}' | grep -q \"pid=$({pid}),\"",
            MayWait = mayWait,
            Timeout = mayWait
                ? "The agent runs, and waits until a server gives it its certificate."
                : $"The agent runs, but does not listen on port {port}. Read its log.",
        };
    }

    private static (SetupService, string Pid) ForSupervisor(string program)
    {
        var pid = $"supervisorctl pid {program}";
        var report = $"supervisorctl tail {program} || true; supervisorctl status {program} || true";
        // `update` would restart a running agent whose program has changed. It doesn't start a stopped one.
        string[] start = [$"supervisorctl update {program}", $"supervisorctl start {program} >/dev/null || true"];
        return (new(TestProcess(pid), report) { Start = start }, pid);
    }

    private static (SetupService, string Pid) ForCommands(ConsulInstall install)
    {
        var pid = $"{Find("pid")} 2>/dev/null";
        var report = "echo 'The agent does not run.'" + (Find("log") is { } log ? $"; {log} | tail" : "");
        // The team's command can return before the agent starts.
        var wait = $"for _ in $(seq 30); do if {TestProcess(pid)}; then break; fi; sleep 1; done";
        return (new(TestProcess(pid), report) { Start = [Find("start")!, wait] }, pid);

        string? Find(string name) =>
            install.ServiceCommands.FirstOrDefault(one => one.Name == name).Line is { } line
                ? Shell.Line("bash", "-c", line) + " </dev/null"
                : null;
    }

    private static string TestProcess(string pid) => $"[ -e \"/proc/$({pid})/exe\" ]";
}
