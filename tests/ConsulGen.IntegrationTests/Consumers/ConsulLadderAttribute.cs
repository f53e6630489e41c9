using System.Reflection;
using Xunit.Sdk;

namespace ConsulGen.Tests.Consumers;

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
