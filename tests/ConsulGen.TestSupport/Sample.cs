using System.Buffers.Binary;
using System.Security.Cryptography;

namespace ConsulGen.Tests.Support;

/// <summary>
/// Chooses inputs and random numbers by a hash of each input's name. So a new input doesn't change what a test tries
/// with the others.
/// </summary>
internal static class Sample
{
    /// <summary>All items if <see cref="TestRequirements.RunsSlowTests"/>, or else about a tenth of them.</summary>
    public static IEnumerable<T> ForQuickRun<T>(IEnumerable<T> items, Func<T, string> getName) =>
        TestRequirements.RunsSlowTests ? items : Choose(items, getName, oneIn: 10);

    /// <summary>A share of the items. If a short list has none in that share, the one with the lowest hash.</summary>
    public static IEnumerable<T> Choose<T>(IEnumerable<T> items, Func<T, string> getName, int oneIn)
    {
        var hashed = items.Select(item => (Item: item, Hash: Hash(getName(item)))).ToList();
        var limit = Math.Max(int.MaxValue / oneIn, hashed.Min(one => one.Hash));
        return hashed.Where(one => one.Hash <= limit).Select(one => one.Item);
    }

    /// <summary>A number from 0 to <see cref="int.MaxValue"/> that is the same in each run and on any system.</summary>
    public static int Hash(string name) =>
        BinaryPrimitives.ReadInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(name))) & int.MaxValue;

    /// <summary>The seed for the random choices about one input. <c>CONSULGEN_SEED</c> changes it.</summary>
    public static int CreateSeed(string name) => Hash($"{Fuzz.First} {name}");
}
