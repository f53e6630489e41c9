using System.Text.Json.Serialization;

namespace ConsulGen.Cli;

/// <summary>A line of JSON from the engine. <c>consulgen_deploy/operator.py</c> writes them.</summary>
/// <remarks>With <c>init</c>, the generated code would set missing properties to null.</remarks>
internal sealed class EngineMessage
{
    /// <summary>step, wait, line, preview, question, decrypt or result. The result is the last message.</summary>
    public string Event { get; set; } = "";

    public string Text { get; set; } = "";

    /// <summary>Of a request to decrypt <see cref="Text"/>: its file, for messages.</summary>
    public string Path { get; set; } = "";

    /// <summary>Of a preview: how many hosts the engine has compared with the bundle.</summary>
    public int Compared { get; set; }

    /// <summary>Of a preview: how many hosts it hasn't contacted.</summary>
    public int Skipped { get; set; }

    /// <summary>Of a preview: <c>deploy/source.json</c> of the last complete deployment, or empty.</summary>
    public string Source { get; set; } = "";

    /// <summary>Of a preview: the hosts that differ from the bundle.</summary>
    public List<HostDifference> Hosts { get; set; } = [];

    /// <summary>Of a preview: what else differs, in sentences.</summary>
    public List<string> Differences { get; set; } = [];

    public List<string> Steps { get; set; } = [];

    /// <summary>Of a preview: the names of what its steps remove.</summary>
    public List<string> Prune { get; set; } = [];

    public List<string> NewDatacenters { get; set; } = [];

    /// <summary>Of a preview: the names of the plan's risks that don't apply to the cluster as it is now.</summary>
    public List<string> HarmlessRisks { get; set; } = [];

    /// <summary>Of a result. Empty if the run has succeeded.</summary>
    public List<string> Errors { get; set; } = [];

    public List<string> Notes { get; set; } = [];

    /// <summary>Of a result: what a person or a later deployment must still do.</summary>
    public List<string> Pending { get; set; } = [];

    /// <summary>Of a result: the text of <c>status</c> or <c>restore --list</c>.</summary>
    public List<string> Lines { get; set; } = [];

    /// <summary>Of a result: the JSON of <c>status</c>.</summary>
    public JsonObject? Data { get; set; }

    public string Summary { get; set; } = "";
}

/// <param name="Key">Such as <c>dc1/web1</c>.</param>
/// <param name="Action">start, restart, reload or files.</param>
/// <param name="IsDrift">Whether the host was changed, and not its files in the bundle.</param>
/// <param name="Details">Paths of files, or sentences.</param>
/// <param name="Diff">Null or empty without <c>--diff</c>.</param>
internal sealed record HostDifference(
    string Key,
    string Name,
    string Action,
    bool IsNew,
    bool IsDrift,
    List<string> Details,
    List<string>? Diff
);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(EngineMessage))]
internal sealed partial class EngineJson : JsonSerializerContext;
