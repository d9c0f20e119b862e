using System.Security.Authentication;
using System.Text.Encodings.Web;
using FastLog.Configs;
using FastLog.Security.Authentication.Tokens;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Microsoft.IdentityModel.Protocols;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;

namespace FastLog.WebConsole.SignOn;

/// <summary>
/// The authorization code flow with PKCE. ASP.NET Core's handler checks state, nonce and the ID token. It is called
/// without its middleware, which would answer before the console's gate and store keys in the home folder.
/// </summary>
internal sealed class OpenIdProvider : IDisposable
{
    public const string StartPath = "api/v1/session/oidc";
    public const string CallbackPath = StartPath + "/callback";

    private static readonly AuthenticationScheme Scheme = new("oidc", null, typeof(OpenIdConnectHandler));

    private readonly SignOnConfig _config;
    private readonly Func<KeySetSource> _keys;
    private readonly OptionsMonitor<OpenIdConnectOptions> _options;

    public OpenIdProvider(SignOnConfig config, Func<KeySetSource> keys)
    {
        (_config, _keys) = (config, keys);
        var factory = new OptionsFactory<OpenIdConnectOptions>(
            [new ConfigureNamedOptions<OpenIdConnectOptions>(Scheme.Name, Configure)],
            [new OpenIdConnectPostConfigureOptions(new EphemeralDataProtectionProvider())]);
        _options = new(factory, [], new OptionsCache<OpenIdConnectOptions>());
    }

    private OpenIdConnectOptions Options => _options.Get(Scheme.Name);

    /// <summary>The ID token for the logout address, or null if brokers accept its audience. Such a token works as a
    /// login, and the address stays in the browser's history.</summary>
    public static string? LogoutHintOf(string idToken, TokenRules brokers)
    {
        var audiences = TokenClaims.Read(idToken)?.Texts("aud") ?? [];
        var isAccepted = brokers.Audiences.Count == 0
            ? brokers.AllowsUnverifiedAudience
            : brokers.Audiences.Intersect(audiences).Any();
        return isAccepted ? null : idToken;
    }

    /// <summary>Sends the browser to the provider.</summary>
    public async Task StartAsync(HttpContext context)
    {
        await DiscoverAsync(context.RequestAborted);
        await (await HandlerOfAsync(context)).ChallengeAsync(new() { RedirectUri = _config.BaseUrl.AbsoluteUri });
    }

    /// <summary>Checks the answer that the browser brings back, and trades its code for tokens.</summary>
    public async Task<UserTokens> FinishAsync(HttpContext context)
    {
        var provider = await DiscoverAsync(context.RequestAborted);
        // RFC 9207: a code from another provider must not be sent to this one.
        if (context.Request.Query.TryGetValue("iss", out var issuer)
            || provider.AuthorizationResponseIssParameterSupported)
        {
            CheckIssuer("the answer", issuer);
        }

        await (await HandlerOfAsync(context)).HandleRequestAsync();
        var login = context.Features.Get<AuthenticationProperties>()
            ?? throw new AuthenticationException("the request is not an answer of the provider");
        var idToken = login.GetTokenValue("id_token") ?? "";
        var logout = new OpenIdConnectMessage
        {
            IssuerAddress = provider.EndSessionEndpoint ?? "",
            ClientId = _config.ClientId,
            IdTokenHint = LogoutHintOf(idToken, _config.Mechanism.Tokens),
            PostLogoutRedirectUri = _config.BaseUrl.AbsoluteUri,
            EnableTelemetryParameters = false,
        };
        var first = Read(login.GetTokenValue("access_token"), login.GetTokenValue("refresh_token"));
        // Some providers say only in the ID token, which brokers never see, that an address is not verified.
        if (TokenRules.CheckName(first.User, TokenClaims.Read(idToken)!) is { } refusal)
        {
            throw new AuthenticationException(refusal);
        }

        return new(first, RenewAsync, _config.SessionMsMax, TimeProvider.System)
        {
            LogoutUrl = IsPrivate(provider.EndSessionEndpoint) ? logout.CreateLogoutRequestUrl() : null,
        };
    }

    public void Dispose()
    {
        Options.Backchannel.Dispose();
        _options.Dispose();
    }

    private static bool IsPrivate(string? address) =>
        Uri.TryCreate(address, UriKind.Absolute, out var parsed) && SignOnConfig.IsPrivate(parsed);

    private void Configure(OpenIdConnectOptions options)
    {
        options.ClientId = _config.ClientId;
        options.ClientSecret = _config.ClientSecret?.Value;
        options.Scope.Clear();
        options.Scope.Add(string.Join(' ', _config.Scopes));
        options.ResponseType = OpenIdConnectResponseType.Code;
        options.ResponseMode = OpenIdConnectResponseMode.Query;
        options.UsePkce = true;
        options.SaveTokens = true;
        options.DisableTelemetry = true;
        options.CallbackPath = $"/{CallbackPath}";
        // Anybody may start a login, and must not be able to make the broker flood the provider that way.
        options.PushedAuthorizationBehavior = PushedAuthorizationBehavior.Disable;
        options.Backchannel = new HttpClient(new ProviderChannel(_config.Mechanism.Keys!.Tls));
        options.ConfigurationManager = new ConfigurationManager<OpenIdConnectConfiguration>(
            $"{_config.Issuer.TrimEnd('/')}/.well-known/openid-configuration",
            new DiscoveryReader(),
            // The channel requires HTTPS itself, except on loopback.
            new HttpDocumentRetriever(options.Backchannel) { RequireHttps = false });
        UseKeysOfNode(options);
        options.TokenValidationParameters.ClockSkew = TimeSpan.FromMilliseconds(_config.Mechanism.Tokens.ClockSkewMs);
        options.TokenValidationParameters.IgnoreTrailingSlashWhenValidatingAudience = false;

        // The address comes from the configuration, since a request's Host and scheme may be forged or a proxy's.
        var callback = new Uri(_config.BaseUrl, CallbackPath);
        foreach (var cookie in new[] { options.CorrelationCookie, options.NonceCookie })
        {
            cookie.Path = callback.AbsolutePath;
            cookie.SameSite = SameSiteMode.Lax;
            cookie.SecurePolicy = callback.Scheme == "https" ? CookieSecurePolicy.Always : CookieSecurePolicy.None;
        }

        options.Events.OnRedirectToIdentityProvider = redirect =>
        {
            redirect.ProtocolMessage.RedirectUri = callback.AbsoluteUri;
            return Task.CompletedTask;
        };
        // The handler would also take tokens from the browser, as in the implicit flow, and unsigned ID tokens.
        options.Events.OnTokenValidated = validated =>
            TokenClaims.Read(validated.TokenEndpointResponse?.IdToken ?? "") is { Algorithm: not (null or "none") }
                && !validated.TokenEndpointResponse!.IdToken.EndsWith('.')
                ? Task.CompletedTask
                : throw new AuthenticationException("the token endpoint has given no signed ID token");
        options.Events.OnTicketReceived = ticket =>
        {
            ticket.HttpContext.Features.Set(ticket.Properties);
            ticket.HandleResponse();
            return Task.CompletedTask;
        };
    }

    private void UseKeysOfNode(OpenIdConnectOptions options)
    {
        options.Events.OnTokenResponseReceived = received => Task.WhenAll(
            _keys().RefreshForAsync(received.TokenEndpointResponse.IdToken ?? ""),
            _keys().RefreshForAsync(received.TokenEndpointResponse.AccessToken ?? ""));
        options.TokenValidationParameters.IssuerSigningKeyResolver = (text, _, _, _) =>
            TokenClaims.Read(text) is { } token && _keys().Current.For(token).ToList() is [_, ..] keys
                ? keys
                : throw new AuthenticationException(
                    _keys().Problem ?? "the ID token is not signed by a key of sasl.oauthbearer.jwks.endpoint.url");
    }

    private async Task<OpenIdConnectHandler> HandlerOfAsync(HttpContext context)
    {
        var handler = new OpenIdConnectHandler(
            _options, NullLoggerFactory.Instance, HtmlEncoder.Default, UrlEncoder.Default);
        await handler.InitializeAsync(Scheme, context);
        return handler;
    }

    // The handler believes whichever issuer the document names. OpenID Connect Discovery 4.3 forbids that.
    private async Task<OpenIdConnectConfiguration> DiscoverAsync(CancellationToken cancellationToken)
    {
        var provider = await Options.ConfigurationManager!.GetConfigurationAsync(cancellationToken);
        if (provider.Issuer != _config.Issuer)
        {
            Options.ConfigurationManager.RequestRefresh();
        }

        CheckIssuer("the discovery document", provider.Issuer);
        return IsPrivate(provider.AuthorizationEndpoint)
            ? provider
            : throw new AuthenticationException("the provider's authorization_endpoint is not an HTTPS address");
    }

    private void CheckIssuer(string source, string? issuer)
    {
        if (issuer != _config.Issuer)
        {
            throw new AuthenticationException(
                $"{source} names the issuer '{issuer}', but {SignOnConfig.IssuerKey} is '{_config.Issuer}'");
        }
    }

    private async Task<IssuedTokens> RenewAsync(string refresh)
    {
        var provider = await DiscoverAsync(CancellationToken.None);
        var request = new OpenIdConnectMessage
        {
            GrantType = OpenIdConnectGrantTypes.RefreshToken,
            RefreshToken = refresh,
            ClientId = _config.ClientId,
            ClientSecret = _config.ClientSecret?.Value,
        };
        using var form = new FormUrlEncodedContent(request.Parameters);
        using var response = await Options.Backchannel.PostAsync(new Uri(provider.TokenEndpoint), form);
        var answer = new OpenIdConnectMessage(await response.Content.ReadAsStringAsync());
        return Read(answer.AccessToken, answer.RefreshToken ?? refresh);
    }

    // The name is read by the brokers' rule, and a session begins only after a broker has verified the token.
    private IssuedTokens Read(string? access, string? refresh)
    {
        var rules = _config.Mechanism.Tokens;
        if (access is null || TokenClaims.Read(access) is not { } claims || claims.TimeMs("exp") is not { } expiresAtMs)
        {
            throw new AuthenticationException(
                "the access token is not a JWT with an expiry, so brokers cannot check it; add the scope of the "
                + "brokers' audience to http.console.oidc.scopes");
        }

        return new()
        {
            User = rules.Subject(claims) ?? throw new AuthenticationException(
                $"the access token lacks the claim '{rules.SubjectClaim}' (sasl.oauthbearer.sub.claim.name)"),
            Access = access,
            ExpiresAt = DateTimeOffset.FromUnixTimeMilliseconds(expiresAtMs),
            Refresh = refresh,
        };
    }
}
