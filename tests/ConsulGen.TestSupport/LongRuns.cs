using System.Reflection;
using Xunit.Sdk;

namespace ConsulGen.Tests.Support;

/// <summary>A test that takes many seconds. It runs only if <see cref="Fuzz.IsLong"/>, and only on Linux.</summary>
internal sealed class LongFactAttribute : FactAttribute, IDeclaresPrograms
{
    public LongFactAttribute(params string[] programs)
    {
        Declared = programs;
        Skip = Fuzz.IsLong ? TestMachine.Lacks(Needs.Linux) ?? Programs.Missing(programs) : Fuzz.SkipReason;
    }

    public IReadOnlyList<string> Declared { get; }
}

/// <summary>A theory that takes many seconds. It runs only if <see cref="Fuzz.IsLong"/>, and only on Linux.</summary>
internal sealed class LongTheoryAttribute : TheoryAttribute
{
    public LongTheoryAttribute() => Skip = new LongFactAttribute().Skip;
}

/// <summary>
/// Like <see cref="MemberDataAttribute"/>, for a property that holds for many similar rows. Unless <see
/// cref="Fuzz.IsLong"/>, it has only every tenth row.
/// </summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
internal sealed class SampleDataAttribute(string memberName) : DataAttribute
{
    public override IEnumerable<object[]> GetData(MethodInfo testMethod) =>
        new MemberDataAttribute(memberName).GetData(testMethod).Where((_, row) => Fuzz.IsLong || row % 10 == 0);
}
