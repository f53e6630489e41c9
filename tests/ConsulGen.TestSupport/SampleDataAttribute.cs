using System.Reflection;
using Xunit.Sdk;

namespace ConsulGen.Tests.Support;

/// <summary>
/// Like <see cref="MemberDataAttribute"/>, for a property that holds for many similar rows. Unless <see
/// cref="TestRequirements.RunsSlowTests"/>, it has only every tenth row.
/// </summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
internal sealed class SampleDataAttribute(string memberName) : DataAttribute
{
    public override IEnumerable<object[]> GetData(MethodInfo testMethod) =>
        new MemberDataAttribute(memberName)
            .GetData(testMethod)
            .Where((_, row) => TestRequirements.RunsSlowTests || row % 10 == 0);
}
