using System.Net;
using System.Net.Http.Headers;
using System.Text;
using static FastLog.Security.Properties.PropertyValues;

namespace FastLog.Security.Authentication.Tokens;

/// <summary>
/// What a client shows the issuer to get a token: its id and secret (RFC 6749, 4.4), or a signed assertion (RFC 7523).
/// The keys are those of KIP-1139; the options of the JAAS login stand in for those that are not set.
/// </summary>
internal sealed record TokenGrant
{
    public const string RetrieverKey = "sasl.oauthbearer.jwt.retriever.class";
    public const string UrlEncodeKey = "sasl.oauthbearer.header.urlencode";

    private const string IdKey = "sasl.oauthbearer.client.credentials.client.id";
    private const string SecretKey = "sasl.oauthbearer.client.credentials.client.secret";
    private const string JavaPackage = "org.apache.kafka.common.security.oauthbearer.";

    public string? ClientId { get; init; }

    public Password? ClientSecret { get; init; }

    public string? Scope { get; init; }

    /// <summary>Whether id and secret are escaped as RFC 6749 says, which only some issuers expect.</summary>
    public bool IsUrlEncoded { get; init; }

    /// <summary>Shown in place of id and secret; null when those are.</summary>
    public TokenAssertion? Assertion { get; init; }

    /// <exception cref="FormatException">A key cannot be used; the message names it.</exception>
    public static TokenGrant Read(Func<string, string?> find) => new()
    {
        ClientId = Given(find, IdKey),
        ClientSecret = Password.Of(Given(find, SecretKey)),
        Scope = Given(find, "sasl.oauthbearer.scope"),
        IsUrlEncoded = SaslKeys.IsOn(find, UrlEncodeKey),
        Assertion = Given(find, RetrieverKey) switch
        {
            JavaPackage + "JwtBearerJwtRetriever" => TokenAssertion.Read(find),
            null or JavaPackage + "DefaultJwtRetriever" or JavaPackage + "ClientCredentialsJwtRetriever"
                or JavaPackage + "FileJwtRetriever" => null,
            _ => throw new FormatException(
                $"{RetrieverKey}: FastLog runs no Java classes (expected one of Kafka's, such as "
                + $"{JavaPackage}JwtBearerJwtRetriever)"),
        },
    };

    /// <summary>The same with what the login says where no key does.</summary>
    public TokenGrant With(JaasLogin? login) => this with
    {
        ClientId = ClientId ?? login?.Find("clientId"),
        ClientSecret = ClientSecret ?? (login?.Find("clientSecret") is { } secret ? new Password(secret) : null),
        Scope = Scope ?? login?.Find("scope"),
    };

    /// <exception cref="FormatException">There is nothing to show.</exception>
    public void Check(string endpointKey)
    {
        if (Assertion is null && (ClientId is null || ClientSecret is null))
        {
            throw new FormatException(
                $"{SaslKeys.Jaas}: {endpointKey} needs clientId and clientSecret (or set {IdKey} and {SecretKey})");
        }
    }

    /// <summary>The request for a token.</summary>
    /// <exception cref="IOException">A file of the assertion cannot be read.</exception>
    /// <exception cref="FormatException">Its key cannot sign.</exception>
    public HttpRequestMessage RequestTo(Uri endpoint, long nowMs)
    {
        Dictionary<string, string> form = Assertion is null
            ? new() { ["grant_type"] = "client_credentials" }
            : new()
            {
                ["grant_type"] = "urn:ietf:params:oauth:grant-type:jwt-bearer",
                ["assertion"] = Assertion.Make(nowMs),
            };
        if (Scope is { Length: > 0 })
        {
            form["scope"] = Scope;
        }

        var request = new HttpRequestMessage(HttpMethod.Post, endpoint) { Content = new FormUrlEncodedContent(form) };
        request.Headers.Accept.ParseAdd("application/json");
        if (Assertion is null)
        {
            var secret = Encoding.UTF8.GetBytes(IsUrlEncoded
                ? $"{WebUtility.UrlEncode(ClientId)}:{WebUtility.UrlEncode(ClientSecret!.Value)}"
                : $"{ClientId}:{ClientSecret!.Value}");
            request.Headers.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(secret));
        }

        return request;
    }
}
