using CommandLine;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli.Commands;

[Example("consulgen explain even-server-count")]
[Example("consulgen explain acl.tokens.agent")]
[CommandGroup("Reference")]
[Example("consulgen explain load_balancers.listeners")]
[Verb("explain", HelpText = "Explain a rule, a risk, a check, or a key of the inventory or the agent.")]
internal sealed class ExplainOptions : CommandOptions
{
    [RuleChoices]
    [Value(
        0,
        MetaName = "NAME",
        HelpText = "A rule, risk, check, key, placeholder, version of Consul, or word to search. Default: a list."
    )]
    public string Rule { get; set; } = "";

    [Value(1, MetaName = "INVENTORY", HelpText = "For a custom rule. Default: " + DefaultInventory + ".")]
    public string? Inventory { get; set; }
}

internal sealed class RuleChoicesAttribute : ChoicesAttribute
{
    public override IEnumerable<string> Names =>
        ExplainCommand.PageNames.Concat(InventoryKeyPage.Names).Order(StringComparer.Ordinal);
}

internal static class ExplainCommand
{
    private const string AgentPrefix = "agent.";

    /// <summary>The rules, risks and checks.</summary>
    public static IEnumerable<string> PageNames =>
        RuleCatalog
            .All.Keys.Concat(RiskCatalog.All.Keys)
            .Concat(GateRule.All.Select(rule => rule.Name))
            .Union(CheckCatalog.All.Select(c => c.Name));

    public static int Run(ExplainOptions options, CliContext context)
    {
        if (options.Rule.Length == 0)
            return ListRules(context);
        if (ConsulVersion.Parse(options.Rule) is { } version)
            return ListKnownBugs(version, context);
        var page = FindCustomPage(options.Rule, options.Inventory, context)
            ?? RuleCatalog.Page(options.Rule)
            ?? RiskCatalog.Page(options.Rule)
            ?? GateRule.Find(options.Rule)?.Page
            ?? CheckCatalog.Page(options.Rule)
            ?? InheritancePage.Find(options.Rule);
        if (page is not null)
        {
            context.Out.Write(page);
            return ExitCode.Ok;
        }

        if (ExplainKey(options.Rule, context))
            return ExitCode.Ok;
        var usesDefault = options.Inventory is null && File.Exists(InventoryInput.DefaultPath);
        if (usesDefault && FindCustomPage(options.Rule, InventoryInput.DefaultPath, context) is { } custom)
        {
            context.Out.Write(custom);
            return ExitCode.Ok;
        }

        var found = KeySearch.FindByName(options.Rule);
        if (found.Count == 0 && KeySynonyms.Find(options.Rule, KeySynonyms.Keys) is null)
            found = KeySearch.FindByText(options.Rule);
        if (found.Count > 0)
        {
            KeySearch.Write(found, context.Out);
            return ExitCode.Ok;
        }

        const string Help = "For a custom rule, add its inventory. To list all rules, run: consulgen explain";
        var close = KeySynonyms.Find(options.Rule, KeySynonyms.Keys)
            ?? Suggestion.ForArgument(options.Rule, [.. PageNames])
            ?? Suggestion.For(options.Rule, AgentKeys.Instance.All.Select(k => k.Path).Concat(InventoryKeyPage.Names));
        throw new InputException(
            $"Unknown rule or key \"{options.Rule}\". "
                + (close is null ? Help : $"Did you mean \"{close}\"?")
        );
    }

    /// <summary>Prints the page of a key of Consul or of the inventory. False if there is no such key.</summary>
    private static bool ExplainKey(string name, CliContext context)
    {
        var namesAgentKey = name.StartsWith(AgentPrefix, StringComparison.Ordinal);
        if (namesAgentKey && AgentKeys.Instance.Find(name[AgentPrefix.Length..]) is { } agentKey)
        {
            KeyPage.Write(agentKey, context.Out);
            return true;
        }

        // Some keys, such as acl, exist at the top of the inventory and below agent, with different meanings.
        var isInventoryKey = InventoryKeyPage.Write(name, context.Out);
        if (AgentKeys.Instance.Find(name) is { } key)
        {
            if (isInventoryKey)
                context.Out.WriteLine();
            KeyPage.Write(key, context.Out, isInventoryKey ? AgentPrefix + key.Path : null);
            return true;
        }

        if (isInventoryKey)
            return true;
        if (InventoryKeyPage.FindParent(name) is not { } parent)
            return false;
        InventoryKeyPage.Write($"{parent}.{name}", context.Out);
        return true;
    }

    private static string? FindCustomPage(string name, string? path, CliContext context)
    {
        if (path is null)
            return null;
        var inventory = InventoryCompiler.Compile(InventoryInput.Read(path, context), new() { Lint = false });
        return inventory.LintSettings.CustomRules.FirstOrDefault(rule => rule.Name == name)?.Page;
    }

    private static int ListKnownBugs(ConsulVersion version, CliContext context)
    {
        var issues = KnownIssue.In(version);
        context.Out.WriteLine($"# Consul {version}");
        context.Out.WriteLine();
        context.Out.WriteLine($"It has {Quantity.Format(issues.Length, "known bug")}.");
        foreach (var issue in issues)
        {
            context.Out.WriteLine();
            context.Out.WriteLine($"- {issue.Consequence}");
            context.Out.WriteLine($"  affects: {issue.Condition}");
            if (issue.FixedIn is { } fix)
                context.Out.WriteLine($"  fixed in: {fix.FirstAfter(version)}");
            if (issue.Workaround is { } workaround)
                context.Out.WriteLine($"  workaround: {workaround}");
        }

        return ExitCode.Ok;
    }

    private static int ListRules(CliContext context)
    {
        var width = PageNames.Max(name => name.Length);
        context.Out.WriteLine("Rules of `lint`: mistakes in an inventory");
        foreach (var rule in RuleCatalog.All.Values)
            Write(rule.Name, rule.IsForProduction ? "off" : FindingText.Describe(rule.Severity), rule.Title);
        context.Out.WriteLine();
        context.Out.WriteLine("Risks of `plan`: what a change does to a running cluster");
        foreach (var risk in RiskCatalog.Rules)
            Write(risk.Name, FindingText.Describe(risk.Severity), risk.Title);
        context.Out.WriteLine();
        context.Out.WriteLine("Rules of `check`: other problems of a pull request");
        foreach (var rule in GateRule.All)
            Write(rule.Name, FindingText.Describe(rule.Severity), rule.Title);
        context.Out.WriteLine();
        context.Out.WriteLine("Checks of `audit`: problems that only a running cluster shows");
        foreach (var check in CheckCatalog.WithOwnPage)
            Write(check.Name, FindingText.Describe(check.Severity), check.Title);
        return ExitCode.Ok;

        void Write(string name, string severity, string title) =>
            context.Out.WriteLine($"{name.PadRight(width)}  {severity,-9}  {title}");
    }
}
