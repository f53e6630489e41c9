using CommandLine;

namespace ConsulGen.Cli.Commands;

[Example("consulgen restart prod.yml")]
[Example("consulgen restart prod.yml --reboot --limit web1")]
[Example("consulgen restart prod.yml --reboot --if /usr/local/bin/needs-reboot --yes")]
[CommandGroup("Run a cluster")]
[Verb("restart", HelpText = "Restart the agents, or reboot their machines, in the safe order. Deploy nothing.")]
internal sealed class RestartOptions : ChangeOptions
{
    [Option("reboot", HelpText = "Reboot the machines, including those of load balancers.")]
    public bool Reboot { get; set; }

    [Option("if", MetaValue = "COMMAND", HelpText = "Select the hosts on which this succeeds, also with --check.")]
    public string? If { get; set; }

    [Option("handover", MetaValue = "COMMAND", HelpText = "Run this as root on each host, while it is still in DNS.")]
    public string? Handover { get; set; }

    [Option("before", MetaValue = "COMMAND", HelpText = "Run this as root on each host, before its agent stops.")]
    public string? Before { get; set; }

    [Option("after", MetaValue = "COMMAND", HelpText = "Run this as root on each host, once its agent is back.")]
    public string? After { get; set; }

    [Option("drain", MetaValue = "SECONDS", HelpText = "Leave DNS this early. Default: 10, and 40 with Spring.")]
    public int? Drain { get; set; }

    [Option("limit", MetaValue = "PATTERN", HelpText = "Restart only these hosts or groups, as in Ansible.")]
    public string? Limit { get; set; }

    [Option("datacenter", MetaValue = "NAMES", HelpText = "Restart only these datacenters, while others are off.")]
    public string? Datacenter { get; set; }

    [Option("check", HelpText = "Only show the order.")]
    public bool Check { get; set; }

    [Option("yes", HelpText = "Don't ask.")]
    public bool Yes { get; set; }

    public override IEnumerable<(string Name, JsonNode? Value)> ListVariables() =>
        [
            .. base.ListVariables(),
            ("asks", !Yes),
            ("check", Check),
            ("reboot", Reboot),
            ("only_if", If),
            ("datacenter", Datacenter),
            ("handover", Handover),
            ("before", Before),
            ("after", After),
            ("drain", Drain),
        ];
}

internal static class RestartCommand
{
    public static int Run(RestartOptions options, CliContext context)
    {
        using var workspace = Workspace.Open(options, context);
        workspace.RequireSsh("restart", "Run `install.sh restart` and `install.sh ping` on one host at a time.");
        var launcher = new Launcher(workspace, options, context) { Limit = options.Limit };
        launcher.Confirm = preview =>
            new Confirmation(launcher.ConfirmText(preview, options.Yes || preview.IsCheck, "--yes"));
        List<string> arguments = [];
        if (options.Check)
            arguments.Add("--check");
        return launcher.RunAndReport("restart", arguments);
    }
}
