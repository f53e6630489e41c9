namespace ConsulGen.Plan;

/// <summary>
/// Reads the captured state of a cluster: the output of <c>consul members</c> and <c>consul operator raft
/// list-peers</c>, the JSON of the same APIs, and <c>/v1/agent/self</c>.
/// </summary>
public static class Captures
{
    /// <exception cref="CaptureException">The text has another format.</exception>
    public static ImmutableArray<LiveMember> Members(string text)
    {
        if (!IsJson(text))
            return
            [
                .. CapturedTable
                    .Read(text, "Node", "Address", "Status", "Type", "Build", "DC")
                    .Select(row =>
                    {
                        var (host, port) = Endpoint(row["Address"]);
                        return new LiveMember(
                            row["Node"],
                            host,
                            port,
                            row["Status"],
                            row["Type"] == "server",
                            Release(row["Build"]),
                            row["DC"]
                        );
                    }),
            ];
        return Json<ImmutableArray<LiveMember>>(text, root =>
            root.ValueKind == JsonValueKind.Array
                ? [.. root.EnumerateArray().Select(Member)]
                : throw new CaptureException("it isn't the output of /v1/agent/members")
        );
    }

    /// <exception cref="CaptureException">The text has another format.</exception>
    public static ImmutableArray<LivePeer> Peers(string text)
    {
        if (!IsJson(text))
            return
            [
                .. CapturedTable
                    .Read(text, "Node", "ID", "Address", "State", "Voter")
                    .Select(row => new LivePeer(
                        row["Node"],
                        row["ID"],
                        row["Address"],
                        row["State"] == "leader",
                        row["Voter"] == "true"
                    )),
            ];
        return Json<ImmutableArray<LivePeer>>(text, root =>
            root.TryGetProperty("Servers", out var servers)
                ?
                [
                    .. servers
                        .EnumerateArray()
                        .Select(s => new LivePeer(
                            Text(s, "Node"),
                            Text(s, "ID"),
                            Text(s, "Address"),
                            s.GetProperty("Leader").GetBoolean(),
                            s.GetProperty("Voter").GetBoolean()
                        )),
                ]
                : throw new CaptureException("it isn't the output of /v1/operator/raft/configuration")
        );
    }

    /// <exception cref="CaptureException">The text has another format.</exception>
    public static LiveAgent Agent(string file, string text) => Json(text, root =>
        {
            if (!root.TryGetProperty("Config", out var config))
                throw new CaptureException("it isn't the output of /v1/agent/self");
            return new LiveAgent(
                file,
                Text(config, "NodeName"),
                Text(config, "NodeID"),
                Text(config, "Datacenter"),
                config.GetProperty("Server").GetBoolean(),
                Release(Text(config, "Version"))
            );
        });

    private static LiveMember Member(JsonElement member)
    {
        var tags = member.GetProperty("Tags");
        return new LiveMember(
            Text(member, "Name"),
            Text(member, "Addr"),
            member.GetProperty("Port").GetInt32(),
            member.GetProperty("Status").GetInt32() switch
            {
                1 => "alive",
                2 => "leaving",
                3 => "left",
                4 => "failed",
                _ => "none",
            },
            Text(tags, "role") == "consul",
            Release(Text(tags, "build")),
            Text(tags, "dc")
        );
    }

    /// <summary>The API returns <c>1.10.11:eac4b0d6</c>, and tables contain <c>1.10.11</c>.</summary>
    private static string Release(string build) => build.Split(':')[0];

    private static (string Host, int Port) Endpoint(string text)
    {
        var colon = text.LastIndexOf(':');
        return
            colon > 0
            && int.TryParse(text[(colon + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            ? (text[..colon].Trim('[', ']'), port)
            : throw new CaptureException($"\"{Core.TruncatedText.Truncate(text)}\" isn't an address with a port");
    }

    private static bool IsJson(string text) => text.AsSpan().TrimStart() is ['[' or '{', ..];

    private static string Text(JsonElement map, string key) =>
        map.TryGetProperty(key, out var value) ? value.GetString() ?? "" : "";

    private static T Json<T>(string text, Func<JsonElement, T> read)
    {
        try
        {
            using var document = JsonDocument.Parse(text);
            return read(document.RootElement);
        }
        catch (Exception e)
            when (e is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            throw new CaptureException("it isn't JSON from Consul's API");
        }
    }
}

/// <summary>
/// Reads tables that <c>consul</c> prints: a line of headings, and columns separated by two or more spaces.
/// </summary>
internal static partial class CapturedTable
{
    /// <summary>The rows, by heading. Releases can have more or fewer columns.</summary>
    /// <param name="needed">Headings that the table must have.</param>
    public static IEnumerable<Dictionary<string, string>> Read(string text, params string[] needed)
    {
        var lines = text.ReplaceLineEndings("\n").Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var head = Array.FindIndex(lines, l => Columns(l) is var columns && Array.TrueForAll(needed, columns.Contains));
        if (head < 0)
            throw new CaptureException($"no line has the headings {string.Join(", ", needed)}");
        var headings = Columns(lines[head]);
        foreach (var line in lines[(head + 1)..])
        {
            var cells = Columns(line);
            // Newer releases have additional columns, which old servers leave empty.
            var row = new Dictionary<string, string>(StringComparer.Ordinal);
            foreach (var (heading, cell) in headings.Zip(cells))
                row.TryAdd(heading, cell);
            if (Array.TrueForAll(needed, row.ContainsKey))
                yield return row;
        }
    }

    private static string[] Columns(string line) => Gap().Split(line.Trim());

    [GeneratedRegex(" {2,}|\t+")]
    private static partial Regex Gap();
}

/// <summary>A captured file doesn't have the format of the command that should have written it.</summary>
public sealed class CaptureException(string message) : Exception(message);

/// <summary>A member of the gossip pool.</summary>
/// <param name="Status">Serf's status: alive, leaving, left or failed.</param>
/// <param name="Version">Without the build after the colon.</param>
public sealed record LiveMember(
    string Name,
    string Address,
    int Port,
    string Status,
    bool IsServer,
    string Version,
    string Datacenter
)
{
    /// <summary>Whether it left on purpose. Consul remembers it for some days.</summary>
    public bool HasLeft => Status is "left" or "leaving";
}

/// <summary>A server in Raft's list of peers.</summary>
public sealed record LivePeer(string Node, string Id, string Address, bool IsLeader, bool IsVoter);

/// <summary>The result of <c>/v1/agent/self</c>.</summary>
/// <param name="File">The captured file.</param>
public sealed record LiveAgent(
    string File,
    string Name,
    string NodeId,
    string Datacenter,
    bool IsServer,
    string Version
);
