using CommandLine;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Cli.Commands;

[Example("consulgen inspect prod.yml --host server1")]
[CommandGroup("Explore")]
[Verb("inspect", HelpText = "Show each host's settings and where they come from.")]
internal sealed class InspectOptions : CommandOptions
{
    [Value(0, MetaName = "INVENTORY", Default = DefaultInventory, HelpText = InventoryHelp)]
    public string Inventory { get; set; } = DefaultInventory;

    [Option("host", MetaValue = "NAME", HelpText = "Show only this host, or a range such as web[01:50].")]
    public string? Host { get; set; }

    [Choices("text", "json")]
    [Option("format", Default = "text", HelpText = "text or json.")]
    public string Format { get; set; } = "text";
}

internal static class InspectCommand
{
    public static int Run(InspectOptions options, CliContext context)
    {
        if (options.Format is not ("text" or "json"))
            return context.RefuseFormat(options.Format, "text", "json");
        var path = options.Inventory;
        var looksLikeHost = NamePatterns.IsNode(path) && !InventoryInput.IsPartOfDirectory(path);
        if (looksLikeHost && options.Host is null && !Path.Exists(path))
            throw new InputException($"There is no file {path}. To show a host, run: consulgen inspect --host {path}");
        // Skip the lint rules. They don't change the output, and for 10,000 hosts they take half of the time.
        var input = InventoryInput.Read(path, context);
        var compilation = InventoryCompiler.Compile(input, new CompileOptions { Lint = false });
        if (compilation is not CompiledInventory { Topology: var topology })
        {
            new TextFormat(color: false).Write([compilation], context.Out);
            return ExitCode.Usage;
        }

        if (compilation.HasErrors)
            context.Note("The inventory has errors. To see them, run: consulgen lint " + path);
        var hosts = topology.Datacenters.SelectMany(d => d.Agents.Concat<Host>(d.LoadBalancers)).ToList();
        if (options.Host is { } asked)
        {
            var names = ExpandHostNames(asked, hosts.Count).ToHashSet(StringComparer.Ordinal);
            if (names.FirstOrDefault(n => !hosts.Exists(h => h.Name == n)) is { } missing)
            {
                var close = Suggestion.For(missing, hosts.Select(h => h.Name).Distinct(StringComparer.Ordinal));
                throw new InputException(
                    $"Unknown host \"{missing}\"." + (close is null ? "" : $" Did you mean \"{close}\"?")
                );
            }

            hosts.RemoveAll(h => !names.Contains(h.Name));
        }

        var text = new ValueText(compilation);
        if (options.Format == "json")
            new HostJsonFormat(text).Write(hosts, context.Out);
        else
            new HostTextFormat(text).Write(hosts, context.Out);
        return ExitCode.Ok;
    }

    /// <param name="maxCount">The largest number of names in a range.</param>
    private static IEnumerable<string> ExpandHostNames(string asked, int maxCount) =>
        HostRange.Parse(asked) is { } range
            ? Enumerable.Range(0, (int)Math.Min(range.Count, maxCount + 1L)).Select(i => range[i])
            : [asked];
}
