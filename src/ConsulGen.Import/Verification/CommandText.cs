namespace ConsulGen.Import;

/// <summary>Cuts the lines that start an agent out of the file that contains them.</summary>
internal static partial class CommandText
{
    public static string Extract(Launch? launch)
    {
        if (launch is null)
            return "";
        if (launch.Container is { } container)
            return ExtractContainer(container);
        if (!launch.UnitFiles.IsEmpty)
            return string.Join(
                '\n',
                launch
                    .UnitFiles.SelectMany(f => IniText.Lines(f))
                    .Where(l => l.Section == "Service")
                    .Select(l => l.Text)
            );
        var lines = launch.Source.Text.Split('\n');
        var end = launch.Span.Line;
        if (launch.Name is null)
        {
            while (end < lines.Length && lines[end - 1].EndsWith('\\'))
                end++;
            return string.Join('\n', lines[(launch.Span.Line - 1)..end])[(launch.Span.Column - 1)..];
        }

        // Each supervisor program has its own section.
        var start = launch.Span.Line - 1;
        while (start > 0 && !lines[start].StartsWith('['))
            start--;
        while (end < lines.Length && !lines[end].StartsWith('['))
            end++;
        return string.Join('\n', lines[start..end].Where(l => l.TrimStart() is not ['#' or ';', ..]));
    }

    /// <summary>The items of a list, or the entries of a mapping as <c>NAME=value</c>.</summary>
    public static IEnumerable<string> ReadItems(YamlNode? node) =>
        node switch
        {
            YamlSequence list => list.Items.OfType<YamlScalar>().Select(i => i.Text),
            YamlMapping map => map.Entries.Select(e => $"{e.Key.Text}={(e.Value as YamlScalar)?.Text}"),
            _ => [],
        };

    private static string JoinArguments(YamlNode? command) =>
        (command as YamlScalar)?.Text
        ?? string.Join(' ', ReadItems(command).Select(a => ValueWithSpace().Replace(a, "$1'$2'")));

    /// <summary>The image's own command and entrypoint add flags (Dockerfile, docker-entrypoint.sh).</summary>
    private static string ExtractContainer(YamlMapping service)
    {
        var command = $"{JoinArguments(service["entrypoint"])} {JoinArguments(service["command"])}".Trim();
        if (command.Length == 0)
            command = "agent -dev -client 0.0.0.0";
        var image = (service["image"] as YamlScalar)?.Text ?? "";
        if (!command.StartsWith("agent", StringComparison.Ordinal) || !OfficialImage().IsMatch(image))
            return command;
        var environment = string.Join('\n', ReadItems(service["environment"]));
        var interfaces = $"{InterfaceFlag(environment, "BIND")} {InterfaceFlag(environment, "CLIENT")}";
        return $"-data-dir=/consul/data {interfaces} {command}";
    }

    private static string InterfaceFlag(string environment, string kind) =>
        Regex.Match(environment, $"CONSUL_{kind}_INTERFACE=([\\w.]+)") is { Success: true } found
            ? $$$"""-{{{kind.ToLowerInvariant()}}}='{{ GetInterfaceIP "{{{found.Groups[1].Value}}}" }}'"""
            : "";

    [GeneratedRegex(@"^(?>(-[\w-]+=)?)(?!-)([^ \n]* .*)$")]
    private static partial Regex ValueWithSpace();

    [GeneratedRegex(@"^(?:\S*(?:hashicorp|library|\.[\w:]+)/)?consul\b")]
    private static partial Regex OfficialImage();
}
