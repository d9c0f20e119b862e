using System.Net;

namespace FastLog.Security.Authorization;

/// <summary>The addresses of clients as ACLs name them. An IPv6 address may be written in any way.</summary>
public static class ClientHost
{
    /// <summary>The text for an address; where it is IPv4 in IPv6's clothes, that of the former.</summary>
    public static string Of(IPAddress address)
    {
        ArgumentNullException.ThrowIfNull(address);
        // A link-local address has the number of an interface, which is not part of it.
        return address.IsIPv4MappedToIPv6 ? address.MapToIPv4().ToString()
            : address.ScopeIdOrZero() == 0 ? address.ToString()
            : new IPAddress(address.GetAddressBytes()).ToString();
    }

    /// <summary>Whether the host in an ACL, which may be a range or the wildcard, stands for a client's host.</summary>
    public static bool Matches(string ofAcl, string host) =>
        ofAcl == AclBinding.Wildcard || Normalize(ofAcl) == host || HostRange.Parse(ofAcl)?.Contains(host) == true;

    /// <summary>The host in an ACL, written as <see cref="Of"/> writes it.</summary>
    internal static string Normalize(string host) =>
        host.Contains(':', StringComparison.Ordinal) && !HostRange.IsMeant(host)
        && IPAddress.TryParse(host, out var address) ? Of(address) : host;

    private static long ScopeIdOrZero(this IPAddress address) =>
        address.AddressFamily == System.Net.Sockets.AddressFamily.InterNetworkV6 ? address.ScopeId : 0;
}
