using System.Reflection;
using Xunit.Sdk;

namespace ConsulGen.Tests.Support;

/// <summary>Like <see cref="MemberDataAttribute"/>, but with a <see cref="Sample"/> of the rows.</summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
internal sealed class SampleDataAttribute(string memberName) : DataAttribute
{
    public override IEnumerable<object[]> GetData(MethodInfo testMethod) =>
        Sample.ForQuickRun(new MemberDataAttribute(memberName).GetData(testMethod), NameRow);

    private static string NameRow(object[] row) => JsonSerializer.Serialize(row);
}
