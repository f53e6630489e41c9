using System.Reflection;
using Xunit.Sdk;

namespace ConsulGen.Tests.Consumers;

/// <summary>
/// A row of a theory that needs this Consul release. It is skipped with a message if no binary of the same minor
/// release exists.
/// </summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
internal sealed class ConsulReleaseAttribute : DataAttribute
{
    private readonly string _version;
    private readonly object[] _more;

    /// <param name="version">The test's first argument.</param>
    /// <param name="more">Its other arguments.</param>
    public ConsulReleaseAttribute(string version, params object[] more)
    {
        (_version, _more) = (version, more);
        Skip = Binary(version) is null ? $"no Consul {version}: set CONSUL_BIN or CONSUL_BIN_DIR" : null;
    }

    /// <summary>A binary of the same minor release.</summary>
    public static string? Binary(string version) => ConsulBinaries.OfMinor(version[..version.LastIndexOf('.')]);

    public override IEnumerable<object[]> GetData(MethodInfo testMethod) =>
        [
            [_version, .. _more],
        ];
}
