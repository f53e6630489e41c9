namespace ConsulGen.Tests.Support;

/// <summary>Releases of Consul that ConsulGen doesn't know yet, whichever is its newest.</summary>
internal static class FutureRelease
{
    public static ConsulVersion Patch => ConsulVersion.Newest with { Patch = ConsulVersion.Newest.Patch + 1 };

    public static ConsulVersion Minor => new(ConsulVersion.Newest.Major, ConsulVersion.Newest.Minor + 1, 0);

    /// <summary>Replaces <c>NEXT_PATCH</c> and <c>NEXT_MINOR</c>, because attributes can have only constants.</summary>
    public static string Fill(string text) =>
        text.Replace("NEXT_PATCH", $"{Patch}", StringComparison.Ordinal)
            .Replace("NEXT_MINOR", $"{Minor}", StringComparison.Ordinal);
}
