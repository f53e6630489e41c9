using System.Reflection;
using Xunit.Sdk;

namespace ConsulGen.Tests.Consumers;

/// <summary>
/// The hosts whose Consul release is installed, as data of a theory. Those without one are in <see
/// cref="Missing"/>, so that they count as skipped.
/// </summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
internal sealed class ConsulDataAttribute : DataAttribute
{
    private bool _missing;

    public bool Missing
    {
        get => _missing;
        init
        {
            _missing = value;
            Skip = value ? "no Consul of this release: set CONSUL_BIN or CONSUL_BIN_DIR" : null;
        }
    }

    /// <summary>A binary of the same minor release.</summary>
    public static string? Binary(Agent agent) =>
        ConsulBinaries.OfMinor(FormattableString.Invariant($"{agent.Version.Major}.{agent.Version.Minor}"));

    public override IEnumerable<object[]> GetData(MethodInfo testMethod) =>
        from host in BundleHost.Samples
        where host.Agent is { } agent && (Binary(agent) is null) == Missing
        select new object[] { host.Key };
}
