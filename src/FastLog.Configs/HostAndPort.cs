using System.Globalization;

namespace FastLog.Configs;

/// <summary>Where a node of the quorum listens.</summary>
/// <param name="Host">A host name or an address without brackets.</param>
/// <param name="Port">1 to 65535.</param>
public sealed record HostAndPort(string Host, int Port)
{
    /// <summary>The address as <c>host:port</c>.</summary>
    public override string ToString() =>
        Host.Contains(':', StringComparison.Ordinal)
            ? string.Create(CultureInfo.InvariantCulture, $"[{Host}]:{Port}")
            : string.Create(CultureInfo.InvariantCulture, $"{Host}:{Port}");

    /// <summary>Reads addresses with commas between them; null when one is none.</summary>
    public static List<HostAndPort>? TryParseList(string text)
    {
        var parts = text.Split(',', StringSplitOptions.TrimEntries);
        var addresses = parts.Select(TryParse).OfType<HostAndPort>().ToList();
        return addresses.Count == parts.Length ? addresses : null;
    }

    /// <summary>Reads <c>host:port</c>; null when it is none.</summary>
    internal static HostAndPort? TryParse(string text)
    {
        var colon = text.LastIndexOf(':');
        if (colon <= 0 || !ushort.TryParse(
            text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port) || port == 0)
        {
            return null;
        }

        var host = text[..colon];
        var isBracketed = host.StartsWith('[') && host.EndsWith(']');
        host = isBracketed ? host[1..^1] : host;
        var isHost = host.Length > 0 && host.All(
            c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' or '_' || (isBracketed && c is ':' or '%'));
        return isHost ? new HostAndPort(host, port) : null;
    }
}

/// <summary>A voter of <c>controller.quorum.voters</c>.</summary>
/// <param name="NodeId">Its node.id.</param>
/// <param name="Address">Where its controller listens.</param>
public sealed record VoterAddress(int NodeId, HostAndPort Address);
