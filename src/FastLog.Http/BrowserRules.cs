using System.Net;
using FastLog.Configs;
using Microsoft.AspNetCore.Http;

namespace FastLog.Http;

/// <summary>Tells the requests that a page of another site makes a browser send.</summary>
public static class BrowserRules
{
    /// <summary>Whether a request with this Host header is meant for this node. Another site can point its own name at
    /// this address (DNS rebinding), and would then be the same origin.</summary>
    public static bool IsOwnHost(BrokerConfig config, string host)
    {
        IEnumerable<string> names =
        [
            "localhost",
            config.MachineHostName,
            .. config.HttpListeners.Concat(config.SchemaRegistryListeners).Select(listener => listener.Host),
            .. config.AdvertisedListeners.Select(listener => listener.Host),
            .. config.HttpConsoleHosts,
        ];
        return names.Contains(host, StringComparer.OrdinalIgnoreCase) || IPAddress.TryParse(host, out _);
    }

    /// <summary>Whether the browser says that a request comes from a page of another origin.</summary>
    public static bool IsOfOtherSite(HttpRequest request)
    {
        var (host, headers) = (request.Host, request.Headers);
        var isOwnOrigin = headers.Origin.Count == 0
            || headers.Origin == $"http://{host}" || headers.Origin == $"https://{host}";
        return !isOwnOrigin || headers["Sec-Fetch-Site"].ToString() is "cross-site" or "same-site";
    }
}
