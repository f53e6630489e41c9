using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class InvalidRecursor : ConfigRule
{
    private static readonly char[] Blanks = [' ', '\t', '\n'];

    protected override void Check(Agent agent, Report report)
    {
        var items = agent.Recursors.ListItems<ScalarValue>();
        foreach (var item in items.Where(i => !i.HasPlaceholders && !i.Text.Contains("{{", StringComparison.Ordinal)))
            // An entry can contain several addresses.
            foreach (var part in item.Text.Split(Blanks, StringSplitOptions.RemoveEmptyEntries))
                if (FindProblem(part) is { } problem)
                    report(
                        agent.SpanOf(item),
                        $"`recursors` contains {part.Truncate()}, which is {problem}. Consul refuses to start.",
                        "Write one DNS server per entry, such as `10.0.0.53` or `10.0.0.53:5353`."
                    );
    }

    /// <summary>
    /// Why Consul rejects a recursor, or null. It accepts everything else, even names (tried with 1.1.0 to 1.10.11).
    /// </summary>
    private static string? FindProblem(string text) =>
        text switch
        {
            "0.0.0.0" or "::" or "[::]" => "not the address of a server",
            _ when text.StartsWith("unix://", StringComparison.Ordinal) => "a Unix socket",
            // Tried with 1.7.3 and 1.21.4.
            _ when text.AsSpan().ContainsAny("/,#@") => "not an address with an optional port",
            _ => null,
        };
}
