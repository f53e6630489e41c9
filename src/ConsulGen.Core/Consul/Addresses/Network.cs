using System.Net;

namespace ConsulGen.Core.Consul;

/// <summary>IP networks in CIDR notation, or single addresses.</summary>
public static class Network
{
    private static readonly AddressSet PrivateRanges = new([
        "10.0.0.0/8",
        "100.64.0.0/10",
        "127.0.0.0/8",
        "172.16.0.0/12",
        "192.168.0.0/16",
        "::1",
        "fc00::/7",
    ]);

    /// <summary>Whether the internet routes none of its addresses. False for invalid text.</summary>
    public static bool IsPrivate(string network) => IsValid(network) && PrivateRanges.Contains(network);

    public static bool IsIPv4(string network) => Address.IsIPv4(network.Split('/')[0]);

    /// <summary>
    /// Whether the text is an address or a network. It rejects bits after the prefix, such as 10.0.0.5/8, because
    /// firewalls disagree on what that means.
    /// </summary>
    public static bool IsValid(string text) =>
        Address.IsIP(text) || Parse(text)?.BaseAddress.Equals(IPAddress.Parse(text.Split('/')[0])) == true;

    /// <summary>
    /// Accepts bits after the prefix, such as 10.0.0.5/8, as Consul does (tried with 1.6.5 to 1.10.11).
    /// </summary>
    public static bool IsCidr(string text) => Parse(text) is not null;

    /// <summary>
    /// Parses a network such as <c>10.0.0.0/8</c>. Null unless the text is in CIDR notation. Bits after the prefix are
    /// cleared.
    /// </summary>
    public static IPNetwork? Parse(string text) =>
        Address.IsIP(text.Split('/')[0]) && IPNetwork.TryParse(text, out var network) ? network : null;

    /// <summary>
    /// Whether a network contains an address. Ignores bits after the prefix, as Consul does. False if one of them is
    /// invalid.
    /// </summary>
    public static bool Contains(string network, string address) =>
        IPAddress.TryParse(address, out var ip) && Parse(network)?.Contains(ip) == true;

    /// <summary>
    /// The smallest list of networks that contains exactly these addresses and networks, IPv4 first. Networks don't
    /// overlap, because nft rejects overlapping sets. Invalid items are skipped.
    /// </summary>
    public static IEnumerable<string> Aggregate(IEnumerable<string> sources) =>
        Merge(sources).SelectMany(r => Split(r.First, r.Last, r.Bits));

    /// <summary>
    /// Like <see cref="Aggregate"/>, but consecutive addresses that don't form one network become a range, such as
    /// <c>10.0.0.1-10.0.0.9</c>.
    /// </summary>
    public static IEnumerable<string> Ranges(IEnumerable<string> sources) =>
        Merge(sources)
            .Select(r =>
                Split(r.First, r.Last, r.Bits).Take(2).ToList() is [var network]
                    ? network
                    : $"{TextOf(r.First, r.Bits)}-{TextOf(r.Last, r.Bits)}"
            );

    /// <summary>Ranges that don't touch each other, in order, IPv4 first.</summary>
    internal static IEnumerable<(int Bits, UInt128 First, UInt128 Last)> Merge(IEnumerable<string> sources)
    {
        (int Bits, UInt128 First, UInt128 Last)? pending = null;
        foreach (var next in sources.Where(IsValid).Select(RangeOf).Order())
        {
            if (pending is { } range && range.Bits == next.Bits && Touches(range.Last, next.First))
            {
                pending = range with { Last = UInt128.Max(range.Last, next.Last) };
                continue;
            }

            if (pending is { } complete)
                yield return complete;
            pending = next;
        }

        if (pending is { } last)
            yield return last;

        // The comparison comes first, because the addition overflows at the last address.
        static bool Touches(UInt128 end, UInt128 nextStart) => nextStart <= end || nextStart == end + 1;
    }

    /// <param name="network">An address or a network.</param>
    /// <returns>The length of its addresses in bits, 32 or 128, and its first and last address.</returns>
    internal static (int Bits, UInt128 First, UInt128 Last) RangeOf(string network)
    {
        var cidr = Parse(network);
        var address = cidr?.BaseAddress ?? IPAddress.Parse(network);
        var bits = address.GetAddressBytes().Length * 8;
        var hostBits = bits - (cidr?.PrefixLength ?? bits);
        if (address.IsIPv4MappedToIPv6 && hostBits <= 32)
        {
            address = address.MapToIPv4();
            bits = 32;
        }
        var first = NumberOf(address);
        return (bits, first, first | HostMask(hostBits));
    }

    /// <summary>Covers a range of addresses with the fewest networks.</summary>
    private static IEnumerable<string> Split(UInt128 first, UInt128 last, int bits)
    {
        while (true)
        {
            // Finds the largest network that starts here and doesn't exceed the end.
            var hostBits = 0;
            while (hostBits < bits && (first & HostMask(hostBits + 1)) == 0 && (first | HostMask(hostBits + 1)) <= last)
                hostBits++;
            var text = TextOf(first, bits);
            var prefixLength = bits - hostBits;
            yield return hostBits == 0 ? text : string.Create(CultureInfo.InvariantCulture, $"{text}/{prefixLength}");
            if ((first | HostMask(hostBits)) == last)
                yield break;
            first = (first | HostMask(hostBits)) + 1;
        }
    }

    /// <summary>The highest number with this many bits. A shift by 128 bits wouldn't change the number.</summary>
    private static UInt128 HostMask(int bits) => bits == 128 ? UInt128.MaxValue : (UInt128.One << bits) - 1;

    /// <summary>The address as a number, in network byte order.</summary>
    public static UInt128 NumberOf(IPAddress address)
    {
        var number = UInt128.Zero;
        foreach (var part in address.GetAddressBytes())
            number = (number << 8) | part;
        return number;
    }

    /// <param name="bits">32 or 128.</param>
    public static string TextOf(UInt128 number, int bits)
    {
        var bytes = new byte[bits / 8];
        for (var i = bytes.Length - 1; i >= 0; i--, number >>= 8)
            bytes[i] = (byte)(number & 0xff);
        return new IPAddress(bytes).ToString();
    }
}
