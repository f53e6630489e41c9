namespace ConsulGen.Tests.Commands;

public sealed class AuditFormatsTests
{
    [Fact]
    public void names_are_sorted_by_their_numbers() =>
        Assert.Equal("api[1:19]", AuditFormats.ListNames(Enumerable.Range(1, 19).Select(n => $"api{20 - n}")));
}
