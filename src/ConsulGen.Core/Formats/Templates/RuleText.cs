using System.Diagnostics.CodeAnalysis;
using ConsulGen.Core.Text;
using Fluid;
using Fluid.Ast;

namespace ConsulGen.Core.Formats;

/// <summary>
/// A condition or the message of a custom lint rule, in Liquid without loops, assignments and includes.
/// <see cref="RuleEvaluator"/> runs it.
/// </summary>
public sealed class RuleText
{
    // Fluid's parser is recursive, and backtracks at each bracket.
    private const int MaxLength = 1000;
    private const int MaxBrackets = 8;

    private static readonly FluidParser Parser = new(new FluidParserOptions { AllowParentheses = true });

    private RuleText(IFluidTemplate template, int length)
    {
        Template = template;
        Length = length;
        if (template is IStatementList { Statements: [IfStatement only] })
            Condition = only.Condition;
    }

    internal IFluidTemplate Template { get; }

    internal Expression? Condition { get; }

    internal int Length { get; }

    /// <summary>Parses what can follow <c>if</c> in Liquid, such as <c>host.role == "client"</c>.</summary>
    /// <inheritdoc cref="ParseMessage"/>
    public static RuleText ParseCondition(string text, IReadOnlyDictionary<string, string[]> variables)
    {
        if (text.StartsWith('{') || text.Contains("%}", StringComparison.Ordinal))
            throw new FormatException("A condition has no braces around it.");
        return ParseMessage($"{{% if {text} %}}true{{% endif %}}", variables);
    }

    /// <summary>Parses a text such as <c>{{ service.name }} has no owner.</c></summary>
    /// <param name="variables">The keys of each variable that it may use.</param>
    /// <exception cref="FormatException">The syntax is wrong, or a name is unknown.</exception>
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicProperties, typeof(Parlot.Fluent.SkipWhiteSpace<>))]
    public static RuleText ParseMessage(string text, IReadOnlyDictionary<string, string[]> variables)
    {
        if (text.Length > MaxLength || text.Count(c => c is '(' or '[') > MaxBrackets)
            throw new FormatException($"The limit is {MaxLength} characters, and {MaxBrackets} pairs of brackets.");
        try
        {
            var template = Parser.Parse(text);
            new Validator(variables).VisitTemplate(template);
            return new RuleText(template, text.Length);
        }
        catch (Exception e) when (e is ParseException or OverflowException)
        {
            throw new FormatException("This is not valid Liquid.", e);
        }
    }

    /// <summary>Checks all names, also those in a part that no host of this inventory reaches.</summary>
    private sealed class Validator(IReadOnlyDictionary<string, string[]> variables) : AstVisitor
    {
        public override Statement Visit(Statement statement)
        {
            var isBranch = statement is IfStatement or UnlessStatement or ElseIfStatement or ElseStatement;
            if (!isBranch && statement is not (null or TextSpanStatement or OutputStatement))
                throw new FormatException("A rule can use only the tags `if` and `unless`.");
            return base.Visit(statement!);
        }

        protected override Expression VisitRangeExpression(RangeExpression rangeExpression) =>
            throw new FormatException("A rule can't use ranges.");

        protected override Expression VisitFilterExpression(FilterExpression filterExpression)
        {
            Require("filter", filterExpression.Name, RuleEvaluator.Filters);
            Visit(filterExpression.Input);
            foreach (var parameter in filterExpression.Parameters)
                Visit(parameter.Expression);
            return filterExpression;
        }

        protected override Expression VisitMemberExpression(MemberExpression memberExpression)
        {
            var segments = memberExpression.Segments;
            var name = (segments[0] as IdentifierSegment)?.Identifier ?? "[]";
            if (name is "nil" or "null" or "empty" or "blank")
                return memberExpression;
            Require("variable", name, variables.Keys);
            if (segments.ElementAtOrDefault(1) is IdentifierSegment key)
                Require($"key of `{name}`", key.Identifier, variables[name]);
            foreach (var indexer in segments.OfType<IndexerSegment>())
                Visit(indexer.Expression);
            return memberExpression;
        }

        private static void Require(string kind, string name, IEnumerable<string> known)
        {
            if (known.Contains(name))
                return;
            var advice = Suggestion.Ask(name, known) ?? $"Use one of these: {string.Join(", ", known)}.";
            throw new FormatException($"`{name.Truncate()}` is not a known {kind}. {advice}");
        }
    }
}
