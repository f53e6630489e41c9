namespace ConsulGen.Cli;

/// <summary>A format of <c>plan</c>.</summary>
internal interface IPlanFormat
{
    void Write(ChangePlan plan, Compilation old, Compilation next, TextWriter output);
}

/// <param name="IsVerbose">Every command, even if hundreds are alike. Formats for programs always have them.</param>
internal readonly record struct PlanFormatOptions(bool Color, bool IsVerbose);

/// <summary>All formats. A new one is a class in this directory and a line here.</summary>
internal static class PlanFormats
{
    private static readonly (string Name, Func<PlanFormatOptions, IPlanFormat> Make)[] All =
    [
        ("text", o => new PlanTextFormat(o.Color, o.IsVerbose)),
        ("json", _ => new PlanJsonFormat()),
        ("markdown", o => new PlanMarkdownFormat(o.IsVerbose)),
        ("ansible", _ => new PlanAnsibleFormat()),
    ];

    public static IEnumerable<string> Names => All.Select(f => f.Name);

    /// <summary>Null if there is no such format.</summary>
    public static IPlanFormat? Find(string name, PlanFormatOptions options) =>
        Array.Find(All, f => f.Name == name).Make?.Invoke(options);
}
