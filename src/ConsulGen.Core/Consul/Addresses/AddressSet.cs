namespace ConsulGen.Core.Consul;

/// <summary>The addresses in some networks. Its methods throw for text that isn't an address or a network.</summary>
/// <param name="sources">Addresses and networks. Invalid items are skipped.</param>
public sealed class AddressSet(IEnumerable<string> sources)
{
    private readonly List<(int Bits, UInt128 First, UInt128 Last)> _ranges = [.. Network.Merge(sources)];

    /// <summary>Whether the set has the address, or all addresses of the network.</summary>
    public bool Contains(string network)
    {
        var (bits, first, last) = Network.RangeOf(network);
        return EndOfRangeBefore(bits, first) >= last;
    }

    /// <summary>Whether the set has any address of the network.</summary>
    public bool Overlaps(string network)
    {
        var (bits, first, last) = Network.RangeOf(network);
        return EndOfRangeBefore(bits, last) >= first;
    }

    /// <summary>The end of the last range that starts at or before the address. Null if there is none.</summary>
    private UInt128? EndOfRangeBefore(int bits, UInt128 address)
    {
        var index = _ranges.BinarySearch((bits, address, UInt128.MaxValue));
        // Without an exact match, BinarySearch returns the complement of the next range's index.
        index = index < 0 ? ~index - 1 : index;
        return index >= 0 && _ranges[index].Bits == bits ? _ranges[index].Last : null;
    }
}
