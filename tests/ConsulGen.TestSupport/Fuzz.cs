using CsCheck;

namespace ConsulGen.Tests.Support;

/// <summary>
/// Checks a property with random inventories, always with the same seeds. <c>CONSULGEN_FUZZ</c> sets their number,
/// <c>CONSULGEN_SEED</c> the first one, and <c>CONSULGEN_KILLS</c> how often builds and scripts are killed.
/// </summary>
internal static class Fuzz
{
    public static int Count { get; } = Number("CONSULGEN_FUZZ", TestRequirements.RunsSlowTests ? 100 : 20);

    public static int First { get; } = Number("CONSULGEN_SEED", 1);

    public static IEnumerable<int> Seeds => Enumerable.Range(First, Count);

    public static int Kills(int few) => Number("CONSULGEN_KILLS", few);

    /// <summary>Reports the first failing seed, and the smallest inventory that also fails.</summary>
    /// <param name="make">Creates an inventory from a seed.</param>
    public static void Check(Func<int, string> make, Action<int, string> check)
    {
        foreach (var seed in Seeds)
        {
            try
            {
                check(seed, make(seed));
            }
            catch (Exception first) when (first is not OutOfMemoryException)
            {
                try
                {
                    new Seeded(make).Sample(i => check(i.Seed, i.Text), time: 10, print: i => $"{i.Seed}\n{i.Text}");
                }
                catch (CsCheckException smallest)
                {
                    Assert.Fail(
                        $"seed {seed} fails: {first.Message}\n"
                            + $"The smallest inventory that fails: {smallest.Message}\n{smallest.InnerException}"
                    );
                }

                Assert.Fail($"seed {seed} fails: {first}\n{make(seed)}");
            }
        }
    }

    private static int Number(string variable, int otherwise) =>
        Environment.GetEnvironmentVariable(variable) is { Length: > 0 } text
            ? int.Parse(text, CultureInfo.InvariantCulture)
            : otherwise;

    /// <summary>A shorter text counts as a smaller input.</summary>
    private sealed class Seeded(Func<int, string> make) : Gen<(int Seed, string Text)>
    {
        public override (int Seed, string Text) Generate(PCG pcg, Size? min, out Size size)
        {
            var seed = (int)(pcg.Next() >> 1);
            var text = make(seed);
            size = new Size((ulong)text.Length);
            return (seed, text);
        }
    }
}
