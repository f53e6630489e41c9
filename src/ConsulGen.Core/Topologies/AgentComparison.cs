using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// Compares the agents of two inventories without their positions. Each method compares some properties by content,
/// and all others through the record. So a new property can make equal agents differ, but never hides a difference.
/// </summary>
internal static class AgentComparison
{
    /// <remarks>Only templates read <see cref="Host.Vars"/> and <see cref="Host.CustomFiles"/>, so they don't count.
    /// </remarks>
    public static bool AreEqual(Agent a, Agent b) =>
        a == b with
        {
            Span = a.Span,
            AddressSpan = a.AddressSpan,
            PortOffsetSpan = a.PortOffsetSpan,
            Sources = a.Sources,
            Vars = a.Vars,
            CustomFiles = a.CustomFiles,
            Config = a.Config,
            DeclaredConfig = a.DeclaredConfig,
            DeclaredServices = a.DeclaredServices,
            Settings = a.Settings,
            PortSet = a.PortSet,
            UnenforcedAllow = a.UnenforcedAllow,
            Security = a.Security,
            Firewall = a.Firewall,
            Backup = a.Backup,
            DnsForward = a.DnsForward,
            Ports = a.Ports,
            Install = a.Install,
            Services = a.Services,
            Apps = a.Apps,
            Secrets = a.Secrets,
        }
        && ListValues(a).SequenceEqual(ListValues(b), WrittenValue.AreEqual)
        && a.Ports.HasSameNumbers(b.Ports)
        && AreEqual(a.Install, b.Install)
        && AreEqual(a.Backup, b.Backup)
        && a.Services.SequenceEqual(b.Services, AreEqual)
        && a.Apps.SequenceEqual(b.Apps, AreEqual)
        && a.Secrets.Values.SequenceEqual(b.Secrets.Values, EqualityComparer<SecretDefinition>.Create(AreEqual!));

    /// <summary>The values that have positions. A firewall and a resolver follow from their sources.</summary>
    private static ImmutableArray<Value?> ListValues(Agent agent) =>
        [
            agent.Config,
            agent.DeclaredConfig,
            agent.DeclaredServices,
            agent.Settings,
            agent.PortSet,
            agent.UnenforcedAllow,
            agent.Security.Gossip,
            agent.Security.Tls,
            agent.Security.Acl,
            agent.Security.Ui,
            agent.Firewall?.Source,
            agent.DnsForward?.Source,
            agent.Install.Source,
            agent.Backup?.Source,
        ];

    private static bool AreEqual(ConsulInstall a, ConsulInstall b) =>
        a == b with { Source = a.Source, ServiceCommands = a.ServiceCommands, Checksums = a.Checksums }
        && a.ServiceCommands.SequenceEqual(b.ServiceCommands)
        && a.Checksums.SequenceEqual(b.Checksums);

    private static bool AreEqual(Backup? a, Backup? b) =>
        a is null || b is null
            ? a == b
            : a == b with { Span = a.Span, Source = a.Source, After = a.After } && a.After.SequenceEqual(b.After);

    private static bool AreEqual(Service a, Service b) =>
        a == b with { Definition = a.Definition, Unmanaged = a.Unmanaged }
        && WrittenValue.AreEqual(a.Definition, b.Definition)
        && WrittenValue.AreEqual(a.Unmanaged, b.Unmanaged);

    private static bool AreEqual(App a, App b) =>
        a == b with { Span = a.Span, Settings = a.Settings } && WrittenValue.AreEqual(a.Settings, b.Settings);

    private static bool AreEqual(SecretDefinition a, SecretDefinition b) =>
        a == b with { Span = a.Span, Command = a.Command } && a.Command.SequenceEqual(b.Command);
}
