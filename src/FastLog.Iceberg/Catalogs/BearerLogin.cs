using System.Globalization;
using System.Net.Http.Headers;
using FastLog.Configs;
using FastLog.Security;

namespace FastLog.Iceberg.Catalogs;

/// <summary>Sends the configured token, or one that it gets for OAuth client credentials, or none.</summary>
internal sealed class BearerLogin(RestCatalogConfig config, HttpClient http, TimeProvider time) : ICatalogLogin
{
    private const double UsedShareOfLifetime = 0.8;
    private const int DefaultLifetimeSeconds = 3600;

    private volatile Grant? _grant;

    public string Keys => config.Client is null
        ? RestCatalogConfig.TokenKey
        : $"{RestCatalogConfig.ClientIdKey}, its secret, {RestCatalogConfig.ScopeKey} and "
            + RestCatalogConfig.TokenUrlKey;

    public async Task AddToAsync(HttpRequestMessage request, CancellationToken cancellation)
    {
        var token = config.Client is { } client
            ? await TokenForAsync(client.Id, client.Secret, cancellation).ConfigureAwait(false)
            : config.Token;
        if (token is not null)
        {
            // The header's own exception would repeat the token.
            request.Headers.Authorization = token.Value.AsSpan().ContainsAnyExceptInRange(' ', '~')
                ? throw new CatalogException($"The catalog's token is not printable ASCII. Check {Keys}.")
                : new AuthenticationHeaderValue("Bearer", token.Value);
        }
    }

    public bool TryRenew()
    {
        _grant = null;
        return config.Client is not null;
    }

    private async Task<Password> TokenForAsync(string id, Password secret, CancellationToken cancellation)
    {
        if (_grant is { } grant && time.GetElapsedTime(grant.AskedAt) < grant.Lifetime * UsedShareOfLifetime)
        {
            return grant.Token;
        }

        var askedAt = time.GetTimestamp();
        var url = config.TokenUrl ?? RestConnection.UrlOf(config, "oauth/tokens");
        using var request = new HttpRequestMessage(HttpMethod.Post, url);
        request.Content = new FormUrlEncodedContent(new Dictionary<string, string>
        {
            ["grant_type"] = "client_credentials",
            ["client_id"] = id,
            ["client_secret"] = secret.Value,
            ["scope"] = config.Scope,
        });
        var answer = await RestAnswer.ReceiveAsync(http, request, isWanted: null, cancellation).ConfigureAwait(false);
        if (!answer.IsSuccess || Password.Of(answer.Text("access_token")) is not { } token)
        {
            var problem = answer.Problem.Replace(secret.Value, "[hidden]", StringComparison.Ordinal);
            throw new CatalogException($"Getting a token for the catalog failed: {problem}. Check {Keys}.");
        }

        var isStated = int.TryParse(answer.Text("expires_in"), CultureInfo.InvariantCulture, out var seconds);
        _grant = new Grant(token, askedAt, TimeSpan.FromSeconds(isStated ? seconds : DefaultLifetimeSeconds));
        return token;
    }

    private sealed record Grant(Password Token, long AskedAt, TimeSpan Lifetime);
}
