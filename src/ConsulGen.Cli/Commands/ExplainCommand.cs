using CommandLine;

namespace ConsulGen.Cli;

[Example("consulgen explain even-server-count")]
[Example("consulgen explain acl.tokens.agent")]
[CommandGroup("Reference")]
[Example("consulgen explain load_balancers.listeners")]
[Verb("explain", HelpText = "Explain a rule, a risk, or a key of the inventory or the agent.")]
internal sealed class ExplainOptions : CommandOptions
{
    [RuleChoices]
    [Value(
        0,
        MetaName = "NAME",
        Required = true,
        HelpText = "Name of a rule or risk, or a key such as services or acl.tokens.agent."
    )]
    public string Rule { get; set; } = "";
}

internal sealed class RuleChoicesAttribute : ChoicesAttribute
{
    public override IEnumerable<string> Names =>
        RuleCatalog.All.Keys.Concat(RiskCatalog.All.Keys).Concat(InventoryKeyPage.Names).Order(StringComparer.Ordinal);
}

internal static class ExplainCommand
{
    private const string Agent = "agent.";

    public static int Run(ExplainOptions options, CliContext context)
    {
        var name = RenamedRules.Current(options.Rule);
        if ((RuleCatalog.Page(name) ?? RiskCatalog.Page(name)) is { } page)
        {
            context.Out.Write(page);
            return ExitCode.Ok;
        }

        if (
            options.Rule.StartsWith(Agent, StringComparison.Ordinal)
            && AgentKeys.Instance.Find(options.Rule[Agent.Length..]) is { } own
        )
        {
            KeyPage.Write(own, context.Out);
            return ExitCode.Ok;
        }

        // Some keys, such as acl, exist at the top of the inventory and below agent, with different meanings.
        var isOfInventory = InventoryKeyPage.Write(options.Rule, context.Out);
        if (AgentKeys.Instance.Find(options.Rule) is { } key)
        {
            if (isOfInventory)
                context.Out.WriteLine();
            KeyPage.Write(key, context.Out, isOfInventory ? Agent + key.Path : null);
            return ExitCode.Ok;
        }

        if (isOfInventory)
            return ExitCode.Ok;
        var close = KeySynonyms.Find(options.Rule, KeySynonyms.Keys)
            ?? Suggestion.ForArgument(options.Rule, [.. RuleCatalog.All.Keys, .. RiskCatalog.All.Keys])
            ?? Suggestion.For(options.Rule, AgentKeys.Instance.All.Select(k => k.Path).Concat(InventoryKeyPage.Names));
        context.Error.WriteLine(
            $"consulgen: Unknown rule or key \"{options.Rule}\". "
                + (close is null ? "To list all rules, run: consulgen rules" : $"Did you mean \"{close}\"?")
        );
        return ExitCode.Usage;
    }
}
