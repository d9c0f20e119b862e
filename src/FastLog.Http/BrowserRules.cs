using System.Net;
using FastLog.Configs;
using Microsoft.AspNetCore.Http;

namespace FastLog.Http;

/// <summary>Tells the requests that a page of another site makes a browser send.</summary>
public static class BrowserRules
{
    /// <summary>Why an endpoint for programs refuses a request; null if it does not. Clients in other containers call
    /// it by names that the node cannot know. So the name counts only for a browser, and on loopback, where a page
    /// could use one to reach what the network cannot.</summary>
    /// <param name="config">The node's configuration.</param>
    /// <param name="http">The request.</param>
    /// <param name="endpoint">What the message calls the endpoint, such as "registry".</param>
    public static string? WhyRefused(BrokerConfig config, HttpContext http, string endpoint)
    {
        var request = http.Request;
        var isLocal = IPAddress.IsLoopback(http.Connection.LocalIpAddress ?? IPAddress.None);
        return IsOfOtherSite(request) ? "The request comes from a page of another site."
            : (isLocal || request.Headers.Origin.Count > 0)
                && request.Host is { HasValue: true, Host: var host } && !IsOwnHost(config, host)
                ? $"The {endpoint} does not know the host name {host}. Add it to http.console.hosts."
            : null;
    }

    /// <summary>Whether a request with this Host header is meant for this node. Another site can point its own name at
    /// this address (DNS rebinding), and would then be the same origin.</summary>
    public static bool IsOwnHost(BrokerConfig config, string host)
    {
        IEnumerable<string> names =
        [
            "localhost",
            config.MachineHostName,
            .. config.AllHttpListeners.Select(listener => listener.Host),
            .. config.AdvertisedListeners.Select(listener => listener.Host),
            .. config.HttpConsoleHosts,
        ];
        return IPAddress.TryParse(host, out _) || names.Contains(host, StringComparer.OrdinalIgnoreCase);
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
