using System.Diagnostics.CodeAnalysis;
using ConsulGen.Core.Text;
using Fluid;
using Fluid.Ast;
using Fluid.Ast.BinaryExpressions;
using Fluid.Values;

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
    public static RuleText ParseCondition(string text, VariableShape variables)
    {
        if (text.StartsWith('{') || text.Contains("%}", StringComparison.Ordinal))
            throw new FormatException("A condition has no braces around it.");
        return ParseMessage($"{{% if {text} %}}true{{% endif %}}", variables);
    }

    /// <summary>Parses a text such as <c>{{ service.name }} has no owner.</c></summary>
    /// <param name="variables">Its keys are the variables that the text may use.</param>
    /// <exception cref="FormatException">The syntax is wrong, or a name is unknown.</exception>
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicProperties, typeof(Parlot.Fluent.SkipWhiteSpace<>))]
    public static RuleText ParseMessage(string text, VariableShape variables)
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
    private sealed class Validator(VariableShape variables) : AstVisitor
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

            // The first argument of these filters is a key of the list's items.
            var arguments = filterExpression.Parameters.Select(parameter => parameter.Expression).ToList();
            if (filterExpression.Name is "map" or "sort" or "where" && ReadText(arguments.FirstOrDefault()) is { } path)
            {
                var shape = FindShape(filterExpression.Input).Item ?? VariableShape.Any;
                foreach (var key in path.Split('.'))
                    shape = Enter(shape, key, "key of the list's items");
                RequireValue(shape, arguments.ElementAtOrDefault(1));
            }

            return filterExpression;
        }

        protected override Expression VisitMemberExpression(MemberExpression memberExpression)
        {
            FindShape(memberExpression);
            foreach (var indexer in memberExpression.Segments.OfType<IndexerSegment>())
                Visit(indexer.Expression);
            return memberExpression;
        }

        protected override Expression VisitEqualBinaryExpression(EqualBinaryExpression equalBinaryExpression)
        {
            CheckComparison(equalBinaryExpression);
            return base.VisitEqualBinaryExpression(equalBinaryExpression);
        }

        protected override Expression VisitNotEqualBinaryExpression(NotEqualBinaryExpression notEqualBinaryExpression)
        {
            CheckComparison(notEqualBinaryExpression);
            return base.VisitNotEqualBinaryExpression(notEqualBinaryExpression);
        }

        private void CheckComparison(BinaryExpression comparison)
        {
            RequireValue(FindShape(comparison.Left), comparison.Right);
            RequireValue(FindShape(comparison.Right), comparison.Left);
        }

        /// <summary>Follows the keys of an expression, and throws for one that can't exist.</summary>
        private VariableShape FindShape(Expression expression)
        {
            if (expression is FilterExpression { Name: "where" or "sort" or "uniq" or "compact" } filter)
                return FindShape(filter.Input);
            if (expression is not MemberExpression { Segments: var segments })
                return VariableShape.Any;
            var path = (segments[0] as IdentifierSegment)?.Identifier ?? "[]";
            if (path is "nil" or "null" or "empty" or "blank")
                return VariableShape.Any;
            Require("variable", path, variables.Keys);
            var shape = variables.Child(path);
            foreach (var segment in segments.Skip(1))
            {
                var key = (segment as IdentifierSegment)?.Identifier
                    ?? ReadText((segment as IndexerSegment)?.Expression);
                shape = key is null ? shape.Item ?? VariableShape.Any : Enter(shape, key, $"key of `{path}`");
                path += key is null ? "[]" : "." + key;
            }

            return shape;
        }

        private static VariableShape Enter(VariableShape shape, string key, string kind)
        {
            if (shape.Keys.Count == 0 || key == "size")
                return VariableShape.Any;
            Require(kind, key, shape.Keys);
            return shape.Child(key);
        }

        private static void RequireValue(VariableShape shape, Expression? expression)
        {
            if (shape.Values.Count > 0 && ReadText(expression) is { Length: > 0 } text)
                Require("value there", text, shape.Values);
        }

        private static string? ReadText(Expression? expression) =>
            expression is LiteralExpression { Value: StringValue text } ? text.ToStringValue(new()) : null;

        private static void Require(string kind, string name, IEnumerable<string> known)
        {
            if (known.Contains(name))
                return;
            var advice = Suggestion.Ask(name, known) ?? $"Use one of these: {string.Join(", ", known)}.";
            throw new FormatException($"`{name.Truncate()}` is not a known {kind}. {advice}");
        }
    }
}
