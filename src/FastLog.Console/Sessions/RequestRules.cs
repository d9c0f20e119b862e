using System.Net;
using System.Net.NetworkInformation;
using System.Security.Cryptography;
using System.Text;
using FastLog.Http;
using FastLog.Security.Authorization;
using FastLog.WebConsole.Api;
using Microsoft.AspNetCore.Http;

namespace FastLog.WebConsole.Sessions;

/// <summary>Marks a route to which other sites may send the browser, as a login provider does.</summary>
internal sealed record OpenToOtherSites;

/// <summary>Refuses requests that the broker's authorizer cannot judge, since it does not see the browser.</summary>
internal sealed class RequestRules(ConsoleNode node)
{
    public const string TokenHeader = "X-FastLog-Token";

    /// <summary>Checks where any request comes from.</summary>
    public void CheckOrigin(HttpContext context)
    {
        var host = context.Request.Host;
        if (!node.ServesOtherMachines && !IPAddress.IsLoopback(AddressOf(context)))
        {
            throw Refuse("The console serves only its own machine. Set http.console=on or read-only to serve others.");
        }

        if (!node.IsCalled(host.Host))
        {
            throw Refuse($"The console does not know the host name {host.Host}. Add it to http.console.hosts.");
        }

        if (BrowserRules.IsOfOtherSite(context.Request)
            && context.GetEndpoint()?.Metadata.GetMetadata<OpenToOtherSites>() is null)
        {
            throw Refuse("The request comes from a page of another site. A proxy must pass the Host header on.");
        }
    }

    /// <summary>Checks a request that acts as somebody.</summary>
    public void CheckUse(HttpContext context, Session session)
    {
        if (node.Config.Authorization.IsEnabled && FindBypassedAcl(session.User, AddressOf(context)) is { } acl)
        {
            throw Refuse(
                $"An ACL of {acl.Principal} depends on the client's address, but brokers see the console's address "
                + "instead of yours. Log in as a user whose ACLs apply to all hosts.");
        }

        if (HttpMethods.IsGet(context.Request.Method))
        {
            return;
        }

        if (node.IsReadOnly)
        {
            throw Refuse("The console is read-only (http.console=read-only).");
        }

        var token = Encoding.UTF8.GetBytes(context.Request.Headers[TokenHeader].ToString());
        if (!CryptographicOperations.FixedTimeEquals(token, Encoding.UTF8.GetBytes(session.Token)))
        {
            throw Refuse($"A change needs the header {TokenHeader} with the token from GET /api/v1/session.");
        }
    }

    private static IPAddress AddressOf(HttpContext context) => context.Connection.RemoteIpAddress ?? IPAddress.None;

    private static ApiException Refuse(string why) => new(StatusCodes.Status403Forbidden, why);

    // They are read each time, because a machine can get other addresses while it runs.
    private static List<string> FindOwnHosts() =>
    [
        .. NetworkInterface.GetAllNetworkInterfaces()
            .SelectMany(card => card.GetIPProperties().UnicastAddresses).Select(own => ClientHost.Of(own.Address)),
    ];

    // An ACL by which the user would have more rights from this machine than from his own.
    private AclBinding? FindBypassedAcl(string? user, IPAddress address)
    {
        var (principal, host) = ($"User:{user ?? "ANONYMOUS"}", ClientHost.Of(address));
        var acls = node.Acls().Where(acl => acl.Principal == principal || acl.Principal == AclBinding.Everyone)
            .ToList();
        if (IPAddress.IsLoopback(address) || acls.TrueForAll(acl => acl.Host == AclBinding.Wildcard))
        {
            return null;
        }

        // One permission is often granted to several networks, each with an ACL of its own.
        var ownHosts = FindOwnHosts();
        return acls.GroupBy(acl => acl with { Host = "" }).FirstOrDefault(same =>
            same.Key.Permission == AclPermissionType.Deny
                ? Apply(same, host) && !ownHosts.TrueForAll(own => Apply(same, own))
                : !Apply(same, host) && ownHosts.Exists(own => Apply(same, own)))?.First();

        static bool Apply(IEnumerable<AclBinding> some, string from) =>
            some.Any(acl => ClientHost.Matches(acl.Host, from));
    }
}
