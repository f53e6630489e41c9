using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class AppSettingOverridden : AgentRule
{
    protected override void Check(Agent agent, Report report)
    {
        foreach (var app in agent.Apps)
            foreach (var (key, _, value) in app.Preset.Needs.Entries)
            {
                var need = (MapValue)value;
                var path = key.Split('.');
                // Any port will do, because the app's files have its number.
                var isMet = path is ["ports", var port]
                    ? agent.Ports[port].IsOpen
                    : ValueComparison.AreEqual(agent.Config.At(path), need["value"]);
                if (!isMet && need.Text("otherwise") is { } effect)
                    report(
                        agent.DeclaredConfig.At(path) is { Span.Exists: true } written ? written.Span : app.Span,
                        $"{app.Name} needs `{key}: {need.Text("value")}`. Otherwise, {effect}.",
                        $"Remove `{key}` for the hosts of {app.Name}. Its preset then sets it."
                    );
            }
    }
}
