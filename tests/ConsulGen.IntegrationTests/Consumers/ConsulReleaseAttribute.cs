using System.Reflection;
using Xunit.Sdk;

namespace ConsulGen.Tests.Consumers;

/// <summary>A row of a theory whose arguments are Consul releases. It is skipped unless all are installed.</summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
internal sealed class ConsulReleaseAttribute : DataAttribute
{
    private readonly string[] _versions;

    public ConsulReleaseAttribute(params string[] versions)
    {
        _versions = versions;
        var missing = versions.Except(ConsulBinaries.All.Select(binary => binary.Version)).ToList();
        Skip = missing.Count == 0 ? null : $"no Consul {string.Join(", ", missing)}: set CONSUL_BIN_DIR";
    }

    public override IEnumerable<object[]> GetData(MethodInfo testMethod) => [[.. _versions]];
}
