using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Writes the files that tell each app how to reach its agent.</summary>
internal sealed class AppEmitter : IHostEmitter
{
    public FileKind Kind => FileKind.App;

    public ImmutableArray<string> Keys { get; } = ["apps", "services"];

    public IEnumerable<HostFile> Emit(Host host, Topology topology) =>
        host is Agent agent ? AppFile.ListFor(agent, topology).Select(f => f.File) : [];
}

/// <summary>A file that an app reads, with the action that loads it.</summary>
/// <param name="Action"><c>reload</c> or <c>restart</c>: what the app needs to read a change of the file.
/// <c>none</c> if the app notices it, or if a deployment restarts the app.</param>
public sealed record AppFile(App App, HostFile File, string Action)
{
    /// <summary>
    /// Whether the inventory has the file's text. Plans don't show such a text, which may contain a secret.
    /// </summary>
    public bool IsOwn { get; private init; }

    /// <summary>The files that are new or differ after a change.</summary>
    public static IEnumerable<AppFile> FindChanged(Agent old, Topology before, Agent next, Topology after) =>
        ListFor(next, after).ExceptBy(ListFor(old, before).Select(f => f.File), f => f.File);

    public static IEnumerable<AppFile> ListFor(Agent agent, Topology topology) =>
        agent.Apps.IsEmpty ? [] : ListFor(agent, topology.RequiredSecrets.For(agent), topology.TemplatesFor(agent));

    /// <param name="secrets">Those that the host gets.</param>
    internal static IEnumerable<AppFile> ListFor(Agent agent, IEnumerable<SecretCopy> secrets, TemplateSet templates)
    {
        foreach (var app in agent.Apps)
        {
            var variables = AppTemplates.ListVariables(app, agent, secrets);
            foreach (var (name, _, value) in app.Files.Entries)
            {
                var path = $"{app.DirectoryOn(agent)}/{name}";
                var text = AppTemplates.RenderFile(app, name, variables, templates);
                var isOwn = app.OwnFiles.ContainsKey(name);
                var file = new HostFile(path, text)
                {
                    HasPlaceholder = text.Contains(App.TokenMark, StringComparison.Ordinal),
                };
                // Only an Envoy has a unit. Its file belongs to root, and other files with secrets to the app's user.
                if (ExtraUnit.ForApp(app, agent) is { } unit)
                    file = file with { Mode = "0600", ExtraUnit = unit };
                else if (isOwn || file.HasPlaceholder)
                    file = file with { Mode = "0400", Owner = app.User };
                var action = (value as MapValue)?.Text("action") ?? "restart";
                if (text.Length > 0)
                    yield return new AppFile(app, file, action) { IsOwn = isOwn };
            }
        }
    }
}
