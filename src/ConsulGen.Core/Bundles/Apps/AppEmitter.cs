using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Writes the files that tell each app how to reach its agent.</summary>
internal sealed class AppEmitter : IHostEmitter
{
    public IEnumerable<HostFile> Emit(Host host, Topology topology) =>
        host is Agent agent ? AppFile.ListFor(agent, topology).Select(f => f.File) : [];
}

/// <summary>A file that an app reads, with the action that loads it.</summary>
/// <param name="Action"><c>reload</c> or <c>restart</c>: what the app needs to read a change of the file.
/// <c>none</c> if a deployment restarts it.</param>
public sealed record AppFile(App App, HostFile File, string Action)
{
    /// <summary>The files that are new or differ after a change.</summary>
    public static IEnumerable<AppFile> FindChanged(Agent old, Topology before, Agent next, Topology after) =>
        ListFor(next, after).ExceptBy(ListFor(old, before).Select(f => f.File), f => f.File);

    public static IEnumerable<AppFile> ListFor(Agent agent, Topology topology)
    {
        foreach (var app in agent.Apps)
        {
            var hasToken = topology.RequiredSecrets.For(agent).Any(c => c.Name == app.SecretName);
            var variables = app.Variables(agent, hasToken);
            foreach (var (name, _, value) in app.Preset.Files.Entries)
            {
                var file = (MapValue)value;
                var path = $"{app.DirectoryOn(agent)}/{name}";
                var templates = topology.TemplatesFor(agent);
                var text = templates.Render(file.Text("template")!, Escapes.ForPath(path), variables);
                var placed =
                    ExtraUnit.ForApp(app, agent) is { } unit ? new HostFile(path, text, "0600") { ExtraUnit = unit }
                    : text.Contains(App.TokenMark, StringComparison.Ordinal)
                        ? new HostFile(path, new Content(text), "0400", app.User, "root")
                    : new HostFile(path, text);
                if (text.Length > 0)
                    yield return new AppFile(app, placed, file.Text("action")!);
            }
        }
    }
}
