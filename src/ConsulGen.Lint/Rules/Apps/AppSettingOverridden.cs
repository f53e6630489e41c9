using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class AppSettingOverridden : LintRule
{
    private const string NomadTemplate = "nomad-client.hcl";

    public override void Check(Topology topology, Report report)
    {
        var own = topology.Templates.FindReplacement(NomadTemplate);
        var writesTlsPort = own?.Text.Contains("grpc_ca_file", StringComparison.Ordinal) ?? true;
        foreach (var agent in topology.Agents)
            Check(agent, writesTlsPort, report);
    }

    /// <param name="writesTlsPort">Whether the template for Nomad's clients can use gRPC with TLS.</param>
    private static void Check(Agent agent, bool writesTlsPort, Report report)
    {
        foreach (var app in agent.Apps)
            foreach (var (key, _, value) in app.Preset.ListNeeds(agent.Version))
            {
                var need = (MapValue)value;
                var path = key.Split('.');
                if (key == "leave_on_terminate" && app.Preset.HoldsLock && !app.HoldsLock(agent))
                    continue;
                if (need["over_https"] is not null && App.NeedsGrpcTlsPort(agent))
                    CheckTlsPort(agent, app, need, writesTlsPort, report);
                else if (!IsMet(agent, path, need) && need.Text("otherwise") is { } consequence)
                    report(
                        agent.DeclaredConfig.At(path) is { Span.Exists: true } written ? written.Span : app.Span,
                        $"{app.Name} needs `{key}: {need.Text("value")}`. Otherwise, {consequence}.",
                        $"Remove `{key}` for the hosts of {app.Name}. Its preset then sets it.",
                        condition: "setting"
                    );
            }
    }

    private static void CheckTlsPort(Agent agent, App app, MapValue need, bool writesTlsPort, Report report)
    {
        if (!agent.Ports.GrpcTls.IsOpen)
            report(
                agent.DeclaredConfig.At("ports", "grpc_tls") is { Span.Exists: true } written ? written.Span : app.Span,
                $"Over HTTPS, {app.Name} needs `ports.grpc_tls`. Otherwise, {need.Text("otherwise")}.",
                $"Set `agent.ports.grpc_tls: {need.Text("over_https")}` for the hosts of {app.Name}.",
                condition: "tls-port"
            );
        else if (agent.Ports.Grpc.IsOff && app.FindGrpcCa(agent) is null)
            report(
                app.Span,
                $"The sidecars of {app.Name} can't reach `ports.grpc_tls`, because the agent has no CA file for gRPC.",
                "Set `tls.ca`, or remove `ports.grpc`.",
                condition: "ca"
            );
        else if (!writesTlsPort && agent.Ports.Grpc.IsOff)
            report(
                app.Span,
                $"The sidecars of {app.Name} can't reach `ports.grpc_tls`, because your template `{NomadTemplate}` has "
                    + $"no `grpc_ca_file`.",
                $"Copy the lines for gRPC from `consulgen template {NomadTemplate}`.",
                condition: "template"
            );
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
