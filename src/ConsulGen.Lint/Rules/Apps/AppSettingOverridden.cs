using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class AppSettingOverridden : AgentRule
{
    protected override void Check(Agent agent, Report report)
    {
        foreach (var app in agent.Apps)
            foreach (var (key, _, value) in app.Preset.ListNeeds(agent.Version))
            {
                var need = (MapValue)value;
                var path = key.Split('.');
                if (key == "leave_on_terminate" && app.Preset.HoldsLock && !app.HoldsLock(agent))
                    continue;
                if (!IsMet(agent, path, need) && need.Text("otherwise") is { } consequence)
                    report(
                        agent.DeclaredConfig.At(path) is { Span.Exists: true } written ? written.Span : app.Span,
                        $"{app.Name} needs `{key}: {need.Text("value")}`. Otherwise, {consequence}.",
                        $"Remove `{key}` for the hosts of {app.Name}. Its preset then sets it."
                    );
            }
    }

    private static bool IsMet(Agent agent, string[] path, MapValue need)
    {
        // Any port will do, because the app's files have its number.
        if (path is ["ports", var port])
            return agent.Ports[port].IsOpen;
        // The team can choose another duration. Only zero turns the setting off.
        if (GoDuration.Seconds(need.Text("value")) is > 0)
            return GoDuration.Seconds(agent.Config.At(path)?.ToString()) is > 0;
        return ValueComparison.AreEqual(agent.Config.At(path), need["value"]);
    }
}
