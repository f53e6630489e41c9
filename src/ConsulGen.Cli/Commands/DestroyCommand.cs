using CommandLine;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli.Commands;

[Example("consulgen destroy staging.yml")]
[CommandGroup("Run a cluster")]
[Verb("destroy", HelpText = "Remove the agents and their files from all hosts, and move their data aside.")]
internal sealed class DestroyOptions : ChangeOptions
{
    [Option("confirm", MetaValue = "NAME", HelpText = "The cluster's name. Without it, you are asked for the name.")]
    public string? Confirm { get; set; }

    public override IEnumerable<(string Name, JsonNode? Value)> ListVariables() =>
        [.. base.ListVariables(), ("destroy", Confirm)];
}

internal static class DestroyCommand
{
    public static int Run(DestroyOptions options, CliContext context)
    {
        using var workspace = Workspace.Open(options, context);
        workspace.RequireSsh("destroy", "Run `install.sh remove` on each host.");
        var launcher = new Launcher(workspace, options, context);
        var name = workspace.Topology.Name;
        var hosts = workspace.Topology.DeployedHosts.Select(h => h.Name);
        if (workspace.Topology.Pools.Any() && !hosts.Any())
            throw new InputException($"{name} has only pools. Delete their machines with the tool that started them.");
        var question =
            $"This stops Consul on {HostNames.Short(hosts)}, removes its files, and moves its data aside.\n"
            + $"Snapshots, backups and secrets stay. To go on, type {name}:";
        options.Confirm ??= context.Progress.Pause(() => launcher.Ask(question, $"Add --confirm {name}."));
        return options.Confirm == name
            ? launcher.RunAndReport("destroy")
            : throw new DeployException($"The name of this cluster is {name}. Nothing was changed.");
    }
}
