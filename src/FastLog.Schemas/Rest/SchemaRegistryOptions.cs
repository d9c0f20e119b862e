using System.Net.Security;

namespace FastLog.Schemas.Rest;

/// <summary>Where a schema registry is, and how to log in to it.</summary>
public sealed class SchemaRegistryOptions
{
    /// <summary>The nodes of the registry, which are tried in turn. A URL may hold <c>user:password@</c>.</summary>
    public required IReadOnlyList<Uri> Urls { get; init; }

    /// <summary><c>user:password</c> for a basic login (basic.auth.user.info).</summary>
    public string? BasicUserInfo { get; init; }

    /// <summary>A token for a bearer login (bearer.auth.token).</summary>
    public string? BearerToken { get; init; }

    /// <summary>Gives the token for each request, in place of <see cref="BearerToken"/>.</summary>
    public Func<CancellationToken, ValueTask<string>>? BearerTokenSource { get; init; }

    /// <summary>Whom to trust and which certificate to present for https. Default: the system's authorities.</summary>
    public SslClientAuthenticationOptions? Tls { get; init; }

    /// <summary>How long one node may take to answer.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Sends the requests, in place of a connection of the client's own. It is not disposed.</summary>
    public HttpMessageHandler? Handler { get; init; }
}
