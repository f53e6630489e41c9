using System.Security.Cryptography.X509Certificates;

namespace ConsulGen.Tests.Commands;

/// <summary>
/// Repeats the answers that <c>LiveAuditTests</c> recorded from a real Consul. Tests can change them.
/// </summary>
internal sealed class RecordedConsul : IDisposable
{
    public const string Token = "planted-management-token";

    private readonly Dictionary<string, (int Status, JsonNode? Body)> _answers;

    public RecordedConsul(string version = "1.21.4", X509Certificate2? certificate = null)
    {
        var recording = File.ReadAllText(Path.Join(Cases.DirectoryPath, "audit", $"neglected-{version}.answers.json"));
        _answers = JsonNode.Parse(recording)!.AsObject().ToDictionary(a => a.Key, a => ((int)a.Value![0]!, a.Value[1]));
        // A recording without the web UI's list of nodes gets one without services.
        _answers.TryAdd("/v1/internal/ui/nodes?dc=dc1", (200, this["catalog/nodes"]));
        Server = new StandInServer(Answer, certificate);
        Variables = new()
        {
            ["CONSUL_HTTP_ADDR"] = (certificate is null ? "" : "https://") + Server.Address,
            ["CONSUL_HTTP_TOKEN"] = Token,
        };
    }

    public StandInServer Server { get; }

    public Dictionary<string, string> Variables { get; }

    /// <summary>By the start of a path below <c>/v1/</c>, what to send instead of the recording.</summary>
    public Dictionary<string, Func<Stream, Task>> Faults { get; } = [];

    /// <summary>The recorded body for the start of a path below <c>/v1/</c>.</summary>
    public JsonNode this[string path] =>
        _answers.First(a => a.Key.StartsWith("/v1/" + path, StringComparison.Ordinal)).Value.Body!;

    public ProgramResult Audit(params string[] options) =>
        Tool.RunIn(Variables, ["audit", .. options], new ImpatientClock());

    public void Dispose() => Server.Dispose();

    private Task Answer(StandInRequest request, Stream stream)
    {
        if (
            Faults.FirstOrDefault(f => request.Path.StartsWith("/v1/" + f.Key, StringComparison.Ordinal)).Value is
            { } fault
        )
            return fault(stream);
        var (status, body) = _answers.GetValueOrDefault(request.Key, (404, "not recorded"));
        return StandInServer.Send(stream, status, status == 200 ? body!.ToJsonString() : $"{body}");
    }

    /// <summary>Shortens the pauses before a second look, but not the timeout of a request.</summary>
    private sealed class ImpatientClock : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime.TotalSeconds is > 0 and < 30 ? dueTime / 1000 : dueTime, period);
    }
}
