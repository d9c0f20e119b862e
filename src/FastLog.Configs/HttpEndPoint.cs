using System.Globalization;
using FastLog.Security;

namespace FastLog.Configs;

/// <summary>An address that HTTP is served on.</summary>
/// <param name="Host">A host name or an address without brackets; empty means every interface.</param>
/// <param name="Port">0 to 65535; 0 lets the operating system choose a free one.</param>
public sealed record HttpEndPoint(string Host, int Port)
{
    /// <summary>The name under which <c>http.listeners</c> has <c>ssl</c> keys of its own.</summary>
    public const string ListenerName = "HTTP";

    private const string PlainScheme = "http://";
    private const string TlsScheme = "https://";

    /// <summary>Whether it was given as <c>https://</c>.</summary>
    public bool UsesTls { get; init; }

    private string Scheme => UsesTls ? TlsScheme : PlainScheme;

    /// <summary>The address as <c>http://host:port</c>.</summary>
    public override string ToString() =>
        Host.Contains(':', StringComparison.Ordinal)
            ? string.Create(CultureInfo.InvariantCulture, $"{Scheme}[{Host}]:{Port}")
            : string.Create(CultureInfo.InvariantCulture, $"{Scheme}{Host}:{Port}");

    /// <summary>The addresses of a list separated by commas; an empty list is allowed.</summary>
    /// <exception cref="ConfigException">One of them is no <c>http://host:port</c>.</exception>
    internal static List<HttpEndPoint> ParseList(string key, string list)
    {
        var parsed = new List<HttpEndPoint>();
        foreach (var text in list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            var endPoint = TryParse(text) ?? throw ConfigException.About(
                key, $"{Quoted.Value(text)} is not an HTTP address (expected http://host:port)");
            if (endPoint.Port != 0 && parsed.Contains(endPoint))
            {
                throw ConfigException.About(key, $"{endPoint} is listed twice (expected another port)");
            }

            parsed.Add(endPoint);
        }

        return parsed;
    }

    /// <summary><c>http.listeners</c> as a listener with TLS, or none. Its callers have passwords, so as with SASL they
    /// need no certificate.</summary>
    internal static IEnumerable<Listener> Encrypted(BrokerConfigValues values) =>
        ParseList("http.listeners", values.Get("http.listeners").Value ?? "")
            .Where(endPoint => endPoint.UsesTls)
            .Take(1)
            .Select(endPoint => new Listener(ListenerName, SecurityProtocol.SaslSsl, endPoint.Host, endPoint.Port));

    private static HttpEndPoint? TryParse(string text)
    {
        var usesTls = text.StartsWith(TlsScheme, StringComparison.OrdinalIgnoreCase);
        var scheme = usesTls ? TlsScheme : PlainScheme;
        var colon = text.LastIndexOf(':');
        if (!text.StartsWith(scheme, StringComparison.OrdinalIgnoreCase) || colon < scheme.Length)
        {
            return null;
        }

        var host = text[scheme.Length..colon];
        var isBracketed = host.StartsWith('[') && host.EndsWith(']');
        host = isBracketed ? host[1..^1] : host;
        var isHost = host.All(
            c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' or '_' || (isBracketed && c is ':' or '%'));
        return isHost && ushort.TryParse(
            text.AsSpan(colon + 1).TrimEnd('/'), NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            ? new HttpEndPoint(host, port) { UsesTls = usesTls }
            : null;
    }
}
