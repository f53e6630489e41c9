using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Compares only file names, because the files aren't in the inventory: github.com/hashicorp/consul issue 4818.
/// </summary>
internal sealed class CaChanged : DatacenterRisk
{
    private static readonly ImmutableArray<string> Keys =
    [
        "ca_file",
        "ca_path",
        "tls.internal_rpc.ca_file",
        "tls.internal_rpc.ca_path",
        "tls.defaults.ca_file",
        "tls.defaults.ca_path",
    ];

    protected override void Check(DatacenterChange datacenter, Report report)
    {
        var changed = datacenter.Agents.FindKept((old, next) =>
            Ca(old) is { } before
            && Ca(next) is { } after
            && RelativePath(old, before) != RelativePath(next, after)
        );
        if (changed is not [{ Old: { } was, New: { } becomes } first, ..])
            return;
        var atOnce = changed.FindKept((old, next) =>
            VerifiesCertificates(old)
            && VerifiesCertificates(next)
            && RelativePath(old, Certificate(old)) != RelativePath(next, Certificate(next))
        );
        if (atOnce.Count > 0)
            report(
                Severity.Error,
                first.SpanOf([.. Keys]),
                $"The CA and the certificate of {AgentCount.Describe(atOnce, "agent")} in {datacenter.Name} "
                    + $"change at the same time. Agents with the old CA and agents with the new CA would reject "
                    + $"each other.",
                "Use three changes. First add the new CA to the CA file. Then replace the certificates. Then "
                    + "remove the old CA.",
                atOnce.Select(a => a.Name)
            );
        else
            report(
                Severity.Warning,
                first.SpanOf([.. Keys]),
                $"The CA file of {AgentCount.Describe(changed, "agent")} in {datacenter.Name} changes from "
                    + $"{Ca(was)} to {Ca(becomes)}. Agents reject certificates of a CA that isn't in their file.",
                "Keep both CAs in the file until no agent uses an old certificate.",
                changed.Select(a => a.Name)
            );
    }

    /// <summary>
    /// Makes a path relative to the configuration directory, so that moving the directory changes nothing.
    /// </summary>
    private static string? RelativePath(Agent agent, string? path) =>
        path?.StartsWith(agent.Install.ConfigDir + "/", StringComparison.Ordinal) is true
            ? path[agent.Install.ConfigDir.Length..]
            : path;

    private static string? Ca(Agent agent) => Text(agent, "ca_file") ?? Text(agent, "ca_path");

    private static string? Certificate(Agent agent) => Text(agent, "cert_file");

    private static string? Text(Agent agent, string key) =>
        agent.Tls.Find(TlsSettings.Rpc, key) is { IsSet: true, Value: ScalarValue { Text: var text } } ? text : null;

    private static bool VerifiesCertificates(Agent agent)
    {
        var settings = agent.Tls;
        return settings.VerifyOutgoing(TlsSettings.Rpc) is not null
            || settings.VerifyIncoming(TlsSettings.Rpc) is not null;
    }
}
