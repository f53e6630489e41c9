using System.Buffers;
using System.Net;
using System.Net.Sockets;

namespace ConsulGen.Core.Consul;

/// <summary>
/// Addresses of hosts. <see cref="IPAddress.TryParse(string, out IPAddress)"/> alone also accepts <c>127.1</c>,
/// <c>010.0.0.1</c> (as octal) and <c>[::1]:80</c>.
/// </summary>
public static class Address
{
    private static readonly SearchValues<char> OfLabel = SearchValues.Create(
        "-0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz"
    );

    public static bool IsIPv4(string text)
    {
        var dots = 0;
        var digits = 0;
        var number = 0;
        foreach (var c in text)
        {
            if (c == '.')
            {
                if (digits == 0)
                    return false;
                dots++;
                (digits, number) = (0, 0);
                continue;
            }

            var followsLeadingZero = digits > 0 && number == 0;
            if (!char.IsAsciiDigit(c) || followsLeadingZero)
                return false;
            digits++;
            number = (number * 10) + (c - '0');
            if (number > byte.MaxValue)
                return false;
        }

        return dots == 3 && digits > 0;
    }

    public static bool IsIPv6(string text) =>
        text.AsSpan().Count(':') >= 2
        && text.All(c => char.IsAsciiHexDigit(c) || c is ':' or '.')
        && IPAddress.TryParse(text, out var address)
        && address.AddressFamily == AddressFamily.InterNetworkV6;

    /// <summary>
    /// One spelling for each address, so that equal addresses compare as equal. Go treats an IPv4-mapped IPv6 address
    /// as the IPv4 address. <c>[::]</c> is the only address in brackets that Consul accepts (all versions). Names are
    /// in lower case.
    /// </summary>
    public static string Canonical(string text)
    {
        if (text == "[::]")
            return "::";
        if (!IsIPv6(text))
            return text.AsSpan().ContainsAnyInRange('A', 'Z') && IsName(text) ? text.ToLowerInvariant() : text;
        var address = IPAddress.Parse(text);
        return (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).ToString();
    }

    /// <summary>Whether the text means all addresses of a host.</summary>
    public static bool IsAny(string text) => Canonical(text) is "0.0.0.0" or "::";

    public static bool IsLoopback(string text)
    {
        var address = Canonical(text);
        if (address is "::1" or "localhost")
            return true;
        return address.StartsWith("127.", StringComparison.Ordinal) && IsIPv4(address);
    }

    /// <summary>Whether it is an IPv6 address that is valid on one network interface only.</summary>
    public static bool IsLinkLocal(string text) => IsIPv6(text) && IPAddress.Parse(text).IsIPv6LinkLocal;

    /// <summary>Whether it is an IPv4 address that the internet doesn't route (RFC 1918 and RFC 6598).</summary>
    public static bool IsPrivate(string text)
    {
        if (!IsIPv4(text))
            return false;
        return IPAddress.Parse(text).GetAddressBytes() switch
        {
            [10, ..] => true,
            [172, >= 16 and < 32, ..] => true,
            [192, 168, ..] => true,
            [100, >= 64 and < 128, ..] => true,
            _ => false,
        };
    }

    /// <summary>Whether it is an IPv4 address that is not private, link-local or a loopback address.</summary>
    public static bool IsPublic(string text) =>
        IsIPv4(text)
        && !(IsPrivate(text) || IsLoopback(text) || IsAny(text))
        && !text.StartsWith("169.254.", StringComparison.Ordinal);

    public static bool IsIP(string text) => IsIPv4(text) || IsIPv6(text);

    /// <summary>Whether it is a DNS name. If the last label is a number, it is a mistyped address.</summary>
    public static bool IsName(string text)
    {
        if (text.Length is 0 or > 253)
            return false;
        foreach (var label in text.AsSpan().Split('.'))
            if (!IsLabel(text.AsSpan(label)))
                return false;
        return text.AsSpan(text.LastIndexOf('.') + 1).ContainsAnyExceptInRange('0', '9');
    }

    public static bool IsValid(string text) => IsIP(text) || IsName(text);

    /// <summary>Writes <c>ADDRESS:PORT</c> for URLs and nginx, with IPv6 addresses in brackets.</summary>
    public static string WithPort(string address, int port)
    {
        var host = address.Contains(':', StringComparison.Ordinal) ? $"[{address}]" : address;
        return string.Create(CultureInfo.InvariantCulture, $"{host}:{port}");
    }

    /// <inheritdoc cref="WithPort(string, int)"/>
    public static string WithPort(string address, Port port) => WithPort(address, port.Number);

    private static bool IsLabel(ReadOnlySpan<char> label) =>
        label.Length is >= 1 and <= 63 && !label.ContainsAnyExcept(OfLabel) && label[0] != '-' && label[^1] != '-';
}
