namespace ConsulGen.Core.Consul;

/// <summary>A type such as <c>list&lt;string&gt;</c> in the tables of keys.</summary>
/// <param name="ItemType">Such as <c>string</c>.</param>
public readonly record struct ListType(string ItemType)
{
    private const string Start = "list<";
    private const string End = ">";

    /// <returns>Null for a type that is no list.</returns>
    public static ListType? Parse(string type) => IsList(type) ? new ListType(type[Start.Length..^End.Length]) : null;

    public static bool IsList(string type) => type.StartsWith(Start, StringComparison.Ordinal);
}
