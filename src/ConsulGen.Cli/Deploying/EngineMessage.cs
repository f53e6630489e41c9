using System.Text.Json.Serialization;

namespace ConsulGen.Cli;

/// <summary>A line of JSON from the engine. <c>consulgen_deploy/run/operator.py</c> writes them.</summary>
/// <remarks>The properties have setters, because with <c>init</c> the JSON reader sets missing ones to null.</remarks>
internal sealed class EngineMessage
{
    /// <summary>step, wait, line, secrets, preview, decrypt, session, responses, or at last result.</summary>
    public string Event { get; set; } = "";

    /// <summary>The steps and possible losses, in the preview of a command other than <c>apply</c>.</summary>
    public string Text { get; set; } = "";

    /// <summary>The file whose <see cref="Text"/> the engine wants decrypted, for messages.</summary>
    public string Path { get; set; } = "";

    /// <summary>The environment variables for the command of a session. An empty value removes one.</summary>
    public Dictionary<string, string> Variables { get; set; } = [];

    /// <summary>Consul's response for each requested path.</summary>
    public List<Observation<JsonNode>> Responses { get; set; } = [];

    /// <summary>A preview says how many hosts the engine has compared with the bundle.</summary>
    public int Compared { get; set; }

    /// <summary>A preview says how many hosts the engine hasn't contacted.</summary>
    public int Skipped { get; set; }

    /// <summary>A preview says whether the run changes nothing. Options for Ansible can say that too.</summary>
    public bool IsCheck { get; set; }

    /// <summary>A preview says whether the run installs the bundle.</summary>
    public bool Deploys { get; set; }

    /// <summary>A preview has the hosts that a limit selects, such as <c>dc1/web1</c>. Null without a limit.</summary>
    public HashSet<string>? Selected { get; set; }

    /// <summary>A preview has each <c>deploy/source.json</c> that hosts may have, the oldest first.</summary>
    public List<string> Sources { get; set; } = [];

    /// <summary>The other versions of ConsulGen that last changed the datacenters of a preview.</summary>
    public List<string> OtherVersions { get; set; } = [];

    /// <summary>For each datacenter, the positions in <see cref="Sources"/> of those that it may run.</summary>
    public Dictionary<string, List<int>> SourceIndexes { get; set; } = [];

    /// <summary>A preview has the hosts that differ from the bundle.</summary>
    public List<HostDifference> Hosts { get; set; } = [];

    /// <summary>A preview lists what else differs.</summary>
    public List<ClusterDifference> Differences { get; set; } = [];

    public List<string> Steps { get; set; } = [];

    /// <summary>A preview has the names of what its steps remove.</summary>
    public List<string> Prune { get; set; } = [];

    /// <summary>A preview has the names of the objects that others have made, and that the inventory has too.</summary>
    public List<string> Adopt { get; set; } = [];

    /// <summary>A preview says how many objects of <see cref="Adopt"/> lose the value that they have.</summary>
    public int Overwrites { get; set; }

    /// <summary>A preview lists what its steps do, or may do, to things that ConsulGen doesn't manage.</summary>
    public List<Loss> Losses { get; set; } = [];

    /// <summary>A preview lists what else its writes and restarts do, such as ending sessions.</summary>
    public List<string> SideEffects { get; set; } = [];

    /// <summary>A preview has the datacenters whose running agents are deployed for the first time.</summary>
    public List<string> Takeovers { get; set; } = [];

    public List<string> NewDatacenters { get; set; } = [];

    /// <summary>A preview has the names of the plan's risks that don't apply to the cluster as it is now.</summary>
    public List<string> HarmlessRisks { get; set; } = [];

    /// <summary>Whether the run succeeded. A declined run, or a check with differences, has no error.</summary>
    public bool HasSucceeded { get; set; }

    public List<EngineError> Errors { get; set; } = [];

    public List<string> Notes { get; set; } = [];

    /// <summary>A result lists what a person or a later deployment must still do.</summary>
    public List<string> Pending { get; set; } = [];

    /// <summary>A result has the text of <c>status</c> or <c>restore --list</c>.</summary>
    public List<string> Lines { get; set; } = [];

    /// <summary>A result has the JSON of <c>status</c>.</summary>
    public JsonObject? Data { get; set; }

    /// <summary>A result has the last line.</summary>
    public string Summary { get; set; } = "";
}

/// <param name="Key">Such as <c>dc1/web1</c>.</param>
/// <param name="Action">start, restart, reload or files.</param>
/// <param name="IsDrift">Whether the host was changed, and not its files in the bundle.</param>
/// <param name="Details">Paths of files, or sentences.</param>
/// <param name="Drift">A sentence for each difference that no change of the bundle explains.</param>
/// <param name="Diff">Null or empty without <c>--diff</c>.</param>
internal sealed record HostDifference(
    string Key,
    string Name,
    string Action,
    bool IsNew,
    bool IsDrift,
    List<string> Details,
    List<string> Drift,
    List<string>? Diff
);

/// <param name="Kind">drift, outdated, old-host, object or ownership: see <c>policy/difference_kinds.py</c>.</param>
/// <param name="Subject">The key of a host, a datacenter, or an object's name for <c>--prune</c>.</param>
/// <param name="Details">A line for each field that differs.</param>
/// <param name="Verb">For an object: <c>create</c>, <c>update</c> or another one of <c>objects/changes.py</c>.</param>
internal sealed record ClusterDifference(string Kind, string Subject, string Text, List<string> Details, string Verb);

/// <param name="Risk">Its name for <c>--accept</c>.</param>
internal sealed record Loss(string Risk, string Text);

/// <param name="Kind">Such as <c>wrong-secrets</c>: see <c>model/errors.py</c>.</param>
internal sealed record EngineError(string Kind, string Text);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(EngineMessage))]
internal sealed partial class EngineJson : JsonSerializerContext;
