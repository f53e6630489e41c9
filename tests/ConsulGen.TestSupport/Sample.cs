namespace ConsulGen.Tests.Support;

/// <summary>Shortens a test of a property that holds for many similar inputs.</summary>
internal static class Sample
{
    /// <summary>All items if <see cref="TestRequirements.RunsSlowTests"/>, or else the first of each ten.</summary>
    public static IEnumerable<T> Of<T>(IEnumerable<T> items) =>
        items.Where((_, index) => TestRequirements.RunsSlowTests || index % 10 == 0);
}
