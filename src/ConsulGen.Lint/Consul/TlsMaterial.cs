using ConsulGen.Core.Consul;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <summary>The CA and certificate without which an agent with TLS doesn't start.</summary>
internal static class TlsMaterial
{
    /// <summary>
    /// Whether the agent doesn't start because an interface lacks a CA or a certificate. <paramref name="side"/> names
    /// the interface, such as RPC or HTTPS.
    /// </summary>
    public static bool IsMissing(Agent agent, TlsSettings settings, string side) =>
        MissingToCall(settings, side) is not null || MissingToBeCalled(agent, settings, side) is not null;

    /// <summary>
    /// The setting that needs a file which the agent doesn't have, and what it needs; null if nothing is missing.
    /// </summary>
    public static (TlsSetting Setting, string Lacks)? MissingToCall(TlsSettings settings, string side)
    {
        var verification = settings.VerifyOutgoing(side);
        if (side == TlsSettings.Rpc)
            verification ??= settings.VerifyServerHostname;
        return verification is { } setting && !settings.HasCa(side) ? (setting, "a CA") : null;
    }

    /// <inheritdoc cref="MissingToCall"/>
    public static (TlsSetting Setting, string Lacks)? MissingToBeCalled(Agent agent, TlsSettings settings, string side)
    {
        if (settings.VerifyIncoming(side) is not { } incoming || !IsChecked(agent, side))
            return null;
        if (!settings.HasCa(side))
            return (incoming, "a CA");
        return settings.HasCertificate(side) || IsProvidedByServers(agent, settings)
            ? null
            : (incoming, "a certificate and its key");
    }

    /// <summary>
    /// Whether the agent checks the files of an interface when it starts. Before 1.4.3, agents check only the
    /// interfaces that they open. Tested with 1.1.0, and 1.6.5 to 1.10.11.
    /// </summary>
    private static bool IsChecked(Agent agent, string side) =>
        agent.Version.Has(Feature.TlsMaterialAlwaysChecked)
        || (side == TlsSettings.Rpc ? agent.IsServer : agent.Ports.Https.IsOpen);

    /// <summary>
    /// Whether a certificate from the servers replaces the files. 1.6.5 needs files even with auto_encrypt, and 1.8.4
    /// doesn't.
    /// </summary>
    private static bool IsProvidedByServers(Agent agent, TlsSettings settings) =>
        settings.GetsCertificate && agent.Version.Has(Feature.GivenCertificateCounts);
}
