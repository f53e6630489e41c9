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
        HelpText = "A rule, a risk, or a key such as services or acl.tokens.agent. Without it, lists rules and risks."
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
        if (options.Rule.Length == 0)
            return ListRules(context);
        if ((RuleCatalog.Page(options.Rule) ?? RiskCatalog.Page(options.Rule)) is { } page)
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
        throw new InputException(
            $"Unknown rule or key \"{options.Rule}\". "
                + (close is null ? "To list all rules, run: consulgen explain" : $"Did you mean \"{close}\"?")
        );
    }

    private static int ListRules(CliContext context)
    {
        var width = RuleCatalog.All.Keys.Concat(RiskCatalog.All.Keys).Max(name => name.Length);
        context.Out.WriteLine("Rules of `lint`: mistakes in an inventory");
        foreach (var rule in RuleCatalog.All.Values)
            Write(rule.Name, rule.IsForProduction ? "off" : FindingText.Describe(rule.Severity), rule.Title);
        context.Out.WriteLine();
        context.Out.WriteLine("Risks of `plan`: what a change does to a running cluster");
        foreach (var risk in RiskCatalog.Rules)
            Write(risk.Name, FindingText.Describe(risk.Severity), risk.Title);
        return ExitCode.Ok;

        void Write(string name, string severity, string title) =>
            context.Out.WriteLine($"{name.PadRight(width)}  {severity,-9}  {title}");
    }
}
