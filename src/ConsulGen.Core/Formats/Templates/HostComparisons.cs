using Fluid.Ast;
using Fluid.Ast.BinaryExpressions;
using Fluid.Values;

namespace ConsulGen.Core.Formats;

/// <summary>A name that a template compares with a host's <c>role</c>, <c>groups</c> or <c>traits</c>.</summary>
/// <param name="IsEquality">False for <c>contains</c>.</param>
internal sealed record HostComparison(string Key, string Name, bool IsEquality);

/// <summary>Finds the <see cref="HostComparison"/>s of a template that are plainly about hosts.</summary>
internal sealed class HostComparisons : AstVisitor
{
    /// <summary>The variables that hold <c>hosts</c>, a part of that list, or one host.</summary>
    private readonly HashSet<string> _hosts = ["hosts"];

    private bool _isRoleAssigned;

    public List<HostComparison> Found { get; } = [];

    protected override Statement VisitAssignStatement(AssignStatement assignStatement)
    {
        base.VisitAssignStatement(assignStatement);
        Bind(assignStatement.Identifier, IsHosts(assignStatement.Value));
        return assignStatement;
    }

    protected override Statement VisitCaptureStatement(CaptureStatement captureStatement)
    {
        base.VisitCaptureStatement(captureStatement);
        Bind(captureStatement.Identifier, isHosts: false);
        return captureStatement;
    }

    protected override Statement VisitForStatement(ForStatement forStatement)
    {
        var wasHosts = _hosts.Contains(forStatement.Identifier);
        Bind(forStatement.Identifier, IsHosts(forStatement.Source));
        base.VisitForStatement(forStatement);
        Bind(forStatement.Identifier, wasHosts);
        return forStatement;
    }

    protected override Statement VisitCaseStatement(CaseStatement caseStatement)
    {
        foreach (var option in caseStatement.Blocks.OfType<WhenBlock>().SelectMany(block => block.Options))
            Add(caseStatement.Expression, option, isEquality: true);
        return base.VisitCaseStatement(caseStatement);
    }

    protected override Expression VisitEqualBinaryExpression(EqualBinaryExpression equalBinaryExpression)
    {
        AddEquality(equalBinaryExpression);
        return base.VisitEqualBinaryExpression(equalBinaryExpression);
    }

    protected override Expression VisitNotEqualBinaryExpression(NotEqualBinaryExpression notEqualBinaryExpression)
    {
        AddEquality(notEqualBinaryExpression);
        return base.VisitNotEqualBinaryExpression(notEqualBinaryExpression);
    }

    protected override Expression VisitContainsBinaryExpression(ContainsBinaryExpression containsBinaryExpression)
    {
        Add(containsBinaryExpression.Left, containsBinaryExpression.Right, isEquality: false);
        return base.VisitContainsBinaryExpression(containsBinaryExpression);
    }

    protected override Expression VisitFilterExpression(FilterExpression filterExpression)
    {
        if (filterExpression is { Name: "where" or "reject" or "find" or "find_index" or "has", Parameters.Count: 2 }
            && IsHosts(filterExpression.Input)
            && ReadText(filterExpression.Parameters[0].Expression) == "role"
            && ReadText(filterExpression.Parameters[1].Expression) is { } name)
            Found.Add(new("role", name, IsEquality: true));
        return base.VisitFilterExpression(filterExpression);
    }

    private void Bind(string variable, bool isHosts)
    {
        _isRoleAssigned |= variable == "role";
        if (isHosts)
            _hosts.Add(variable);
        else
            _hosts.Remove(variable);
    }

    private bool IsHosts(Expression value) =>
        value switch
        {
            FilterExpression filter => filter.Name
                is "compact" or "find" or "first" or "last" or "reject" or "reverse" or "slice" or "sort"
                    or "sort_natural" or "uniq" or "where"
                && IsHosts(filter.Input),
            MemberExpression { Segments: [IdentifierSegment variable] } => _hosts.Contains(variable.Identifier),
            _ => false,
        };

    private void AddEquality(BinaryExpression comparison)
    {
        Add(comparison.Left, comparison.Right, isEquality: true);
        Add(comparison.Right, comparison.Left, isEquality: true);
    }

    private void Add(Expression value, Expression other, bool isEquality)
    {
        if (value is not MemberExpression member || ReadText(other) is not { } name)
            return;
        var keys = member.Segments.Select(segment => (segment as IdentifierSegment)?.Identifier).ToList();
        if (keys is ["role"] && !_isRoleAssigned)
            Found.Add(new("role", name, isEquality));
        else if (keys is [{ } host, ("role" or "groups" or "traits") and var key] && _hosts.Contains(host))
            Found.Add(new(key, name, isEquality));
    }

    private static string? ReadText(Expression expression) =>
        expression is LiteralExpression { Value: StringValue text } ? text.ToStringValue(new()) : null;
}
