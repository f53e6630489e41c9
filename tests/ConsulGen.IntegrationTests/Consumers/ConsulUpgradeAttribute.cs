using System.Reflection;
using Xunit.Sdk;

namespace ConsulGen.Tests.Consumers;

/// <summary>
/// A row of a theory for each upgrade whose old and new Consul release are installed. If there is none, the rows are
/// skipped with a message.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class ConsulUpgradeAttribute : DataAttribute
{
    private static readonly string[][] Upgrades =
    [
        ["1.8.4", "1.10.11"],
        ["1.10.11", "1.12.9"],
        ["1.18.2", "1.21.4"],
        ["1.21.4", "1.22.7"],
        ["1.21.4", "2.0.4"],
    ];

    public ConsulUpgradeAttribute() =>
        Skip = Upgrades.Any(AreInstalled) ? null : "needs the old and the new Consul release: set CONSUL_BIN_DIR";

    public override IEnumerable<object[]> GetData(MethodInfo testMethod) =>
        Skip is null ? Upgrades.Where(AreInstalled) : Upgrades;

    private static bool AreInstalled(string[] versions) =>
        versions.All(v => ConsulBinaries.All.Any(b => b.Version == v));
}

/// <summary>One row with the oldest installed release from 1.15 on. It is skipped unless a later one exists.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class ConsulLadderAttribute : DataAttribute
{
    private static readonly ConsulVersion Oldest = new(1, 15, 0);

    private static readonly List<ConsulVersion?> Steps =
    [
        .. ConsulBinaries.All.Select(b => ConsulVersion.Parse(b.Version)).Where(v => v >= Oldest).Order(),
    ];

    public ConsulLadderAttribute() =>
        Skip = Steps.Count > 1 ? null : $"needs two releases from Consul {Oldest} on: set CONSUL_BIN_DIR";

    public override IEnumerable<object[]> GetData(MethodInfo testMethod) => [[$"{Steps.FirstOrDefault() ?? Oldest}"]];
}
