using System.Reflection;
using Xunit.Sdk;

namespace ConsulGen.Tests.Consumers;

/// <summary>
/// A row of a theory for each installed Consul release that is new enough. If there is none, one row is skipped with a
/// message.
/// </summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
internal sealed class ConsulSinceAttribute : DataAttribute
{
    private readonly object[][] _rows;

    /// <param name="oldest">The oldest release that the test supports.</param>
    /// <param name="more">The test's arguments after the version.</param>
    public ConsulSinceAttribute(string oldest, params object[] more)
    {
        var versions = ConsulBinaries
            .All.Select(b => b.Version)
            .Where(v => ConsulVersion.Parse(v) >= ConsulVersion.Parse(oldest))
            .ToList();
        _rows = [.. versions.DefaultIfEmpty(oldest).Select(v => (object[])[v, .. more])];
        Skip = versions.Count == 0 ? $"no Consul {oldest} or later: set CONSUL_BIN_DIR" : null;
    }

    public override IEnumerable<object[]> GetData(MethodInfo testMethod) => _rows;
}
