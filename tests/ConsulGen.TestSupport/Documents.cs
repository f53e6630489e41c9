namespace ConsulGen.Tests.Support;

/// <summary>Short ways to create values in tests.</summary>
internal static class Documents
{
    public static MapValue Map(params (string Key, Value Value)[] entries) => MapValue.InOrder(entries);

    public static ListValue List(params Value[] items) => new([.. items]);

    public static ListValue Texts(params IEnumerable<string> items) => ListValue.From(items);

    public static ScalarValue Text(string text) => ScalarValue.From(text);

    public static ScalarValue Number(long number) => ScalarValue.From(number);

    public static ScalarValue Float(string text) => new(ScalarKind.Float, text);

    public static ScalarValue Flag(bool flag) => ScalarValue.From(flag);

    public static ScalarValue Null { get; } = new(ScalarKind.Null, "null");
}
