using System.Net;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace FastLog.Http;

/// <summary>What somebody may do who asks the console.</summary>
public enum HttpAccess
{
    /// <summary>Read it.</summary>
    Allowed,

    /// <summary>Nothing before he says who he is, or gives the right password.</summary>
    Unknown,

    /// <summary>Nothing.</summary>
    Forbidden,
}

/// <summary>Who asks over HTTP. No record: its text would have the password.</summary>
/// <param name="name">His name; null when he does not say.</param>
/// <param name="password">His password.</param>
/// <param name="address">Where from.</param>
public sealed class HttpReader(string? name, string password, IPAddress address)
{
    /// <summary>His name; null when he does not say.</summary>
    public string? Name { get; } = name;

    /// <summary>His password.</summary>
    public string Password { get; } = password;

    /// <summary>Where from.</summary>
    public IPAddress Address { get; } = address;
}

/// <summary>Reads from a request who asks: Basic authentication (RFC 7617).</summary>
public static class BasicAuthentication
{
    /// <summary>What a browser or a scraper is answered that has to say who it is.</summary>
    public const string Challenge = "Basic realm=\"FastLog\", charset=\"UTF-8\"";

    private const string Scheme = "Basic ";

    /// <summary>Who asks; whoever sends something that cannot be read says nothing.</summary>
    public static HttpReader Read(IFeatureCollection context)
    {
        var address = context.Get<IHttpConnectionFeature>()?.RemoteIpAddress ?? IPAddress.None;
        var header = context.GetRequiredFeature<IHttpRequestFeature>().Headers.Authorization.ToString();
        if (!header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase))
        {
            return new HttpReader(null, "", address);
        }

        var bytes = new byte[header.Length];
        if (!Convert.TryFromBase64String(header[Scheme.Length..].Trim(), bytes, out var length))
        {
            return new HttpReader(null, "", address);
        }

        var text = Encoding.UTF8.GetString(bytes, 0, length);
        var colon = text.IndexOf(':', StringComparison.Ordinal);
        return colon < 0
            ? new HttpReader(null, "", address) : new HttpReader(text[..colon], text[(colon + 1)..], address);
    }
}
