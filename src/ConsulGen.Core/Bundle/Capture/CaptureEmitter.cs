namespace ConsulGen.Core;

/// <summary>
/// <c>capture.sh</c>, which saves the state of a running cluster for <c>consulgen drift</c> and <c>plan</c>.
/// </summary>
internal sealed class CaptureEmitter : ITopologyEmitter
{
    private static readonly Lazy<Content> Script = new(() => ScriptText.Load("capture.sh"));

    public IEnumerable<BundleFile> Emit(Topology topology) =>
        topology.Agents.IsEmpty ? [] : [new BundleFile("capture.sh", Script.Value, Executable: true)];
}
