using System.Globalization;
using System.Net;
using System.Runtime.CompilerServices;

namespace FastLog.Security.Authorization;

/// <summary>The host of an ACL in CIDR notation, such as 10.0.0.0/8 or 2001:db8::/32 (KIP-1276).</summary>
public sealed class HostRange
{
    // A connection keeps the text of its host, so that is parsed once and not for each request.
    private static readonly ConditionalWeakTable<string, byte[]> Addresses = [];

    private readonly byte[] _address;
    private readonly int _prefixBits;

    private HostRange(byte[] address, int prefixBits) => (_address, _prefixBits) = (address, prefixBits);

    /// <summary>Whether a host is meant as a range, be it valid or not.</summary>
    public static bool IsMeant(string host) => host.Contains('/', StringComparison.Ordinal);

    /// <summary>Reads a range; null for any other text. Bits behind the prefix do not count.</summary>
    public static HostRange? Parse(string host) =>
        host.Split('/') is [var start, var prefix] && BytesOf(start) is { Length: > 0 } address
        && ByteOf(prefix) is { } bits && bits <= address.Length * 8
            ? new HostRange(address, bits)
            : null;

    /// <summary>Whether a host, as <see cref="ClientHost"/> writes it, lies in the range.</summary>
    public bool Contains(string host)
    {
        var address = Addresses.GetValue(host, BytesOf);
        var (bytes, bits) = Math.DivRem(_prefixBits, 8);
        return address.Length == _address.Length && address.AsSpan().StartsWith(_address.AsSpan(0, bytes))
            && (bits == 0 || (address[bytes] ^ _address[bytes]) >> (8 - bits) == 0);
    }

    // Empty for what is no address. IPAddress would read 010.0.0.0 as octal, and 10.1 as 10.0.0.1.
    private static byte[] BytesOf(string text) => text.Contains(':', StringComparison.Ordinal)
        ? IPAddress.TryParse(text, out var address) && !address.IsIPv4MappedToIPv6 ? address.GetAddressBytes() : []
        : Array.ConvertAll(text.Split('.'), ByteOf) is [{ } a, { } b, { } c, { } d] ? [a, b, c, d] : [];

    private static byte? ByteOf(string text) =>
        byte.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value) ? value : null;
}
