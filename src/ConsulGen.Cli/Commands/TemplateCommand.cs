using CommandLine;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli.Commands;

[Example("consulgen template haproxy.cfg >haproxy.cfg.liquid")]
[CommandGroup("Reference")]
[Verb("template", HelpText = "Print a built-in template, to start your own from it.")]
internal sealed class TemplateOptions : CommandOptions
{
    [Value(0, MetaName = "NAME", HelpText = "The template. Without it, list all names.")]
    public string? Name { get; set; }
}

internal static class TemplateCommand
{
    public static int Run(TemplateOptions options, CliContext context)
    {
        string[] names = [.. TemplateSet.Names];
        if (options.Name is not { } name)
        {
            foreach (var known in names)
                context.Out.WriteLine(known);
            return ExitCode.Ok;
        }

        if (!names.Contains(name))
            throw new InputException($"Unknown template \"{name}\". {Suggestion.DescribeChoices(name, names)}");

        context.Out.Write(TemplateSet.BuiltInText(name));
        context.Note($"To use your copy, add this to the inventory: templates: {{ {name}: {name}.liquid }}");
        return ExitCode.Ok;
    }
}
