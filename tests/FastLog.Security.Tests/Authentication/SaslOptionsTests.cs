using FastLog.Security.Authentication;
using FastLog.Security.Authentication.Tokens;

namespace FastLog.Security.Tests.Authentication;

/// <summary>Kafka's keys become options, or one line that names the key and no secret.</summary>
public sealed class SaslOptionsTests
{
    private const string Packages = "org.apache.kafka.common.security.";
    private const string Plain = Packages + "plain.PlainLoginModule required username=alice password=hunter2";
    private const string Scram = Packages + "scram.ScramLoginModule required username=alice password=hunter2;";
    private const string OAuth = Packages + "oauthbearer.OAuthBearerLoginModule required";
    private const string Unsecured = "sasl.server.callback.handler.class=" + Packages
        + "oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler";

    [Fact]
    public void A_listener_offers_what_is_enabled()
    {
        var options = Server(
            "sasl.enabled.mechanisms=scram-sha-512, OAUTHBEARER, SCRAM-SHA-512",
            "sasl.oauthbearer.jwks.endpoint.url=file:///keys.json",
            "sasl.oauthbearer.expected.audience=a, b",
            "connections.max.reauth.ms=5000");

        Assert.Equal(["SCRAM-SHA-512", "OAUTHBEARER"], options.Mechanisms.Select(mechanism => mechanism.Name));
        Assert.Equal(["a", "b"], options.Mechanisms[1].Tokens.Audiences);
        Assert.Equal(new KeySetOptions { Url = new Uri("file:///keys.json") }, options.Mechanisms[1].Keys);
        Assert.Equal(5000, options.Mechanisms[0].SessionMsMax);
    }

    [Fact]
    public void Tokens_without_a_signature_are_believed_only_by_name() =>
        Assert.Null(Assert.Single(Server("sasl.enabled.mechanisms=OAUTHBEARER", Unsecured).Mechanisms).Keys);

    [Theory]
    [InlineData("sasl.enabled.mechanisms", "sasl.enabled.mechanisms=")]
    [InlineData("sasl.enabled.mechanisms", "sasl.enabled.mechanisms=GSSAPI")]
    [InlineData("sasl.jaas.config", "sasl.enabled.mechanisms=PLAIN")]
    [InlineData("sasl.jaas.config", "sasl.enabled.mechanisms=PLAIN", "sasl.jaas.config=" + Plain + ";")]
    [InlineData("sasl.jaas.config", "sasl.enabled.mechanisms=PLAIN", "sasl.jaas.config=" + Scram)]
    [InlineData("sasl.jaas.config", "sasl.enabled.mechanisms=PLAIN", "sasl.jaas.config=" + Plain)]
    [InlineData("sasl.oauthbearer.jwks.endpoint.url", "sasl.enabled.mechanisms=OAUTHBEARER")]
    [InlineData("sasl.oauthbearer.jwks.endpoint.url", "sasl.enabled.mechanisms=OAUTHBEARER",
        "sasl.oauthbearer.jwks.endpoint.url=keys.json")]
    [InlineData("sasl.server.callback.handler.class", "sasl.enabled.mechanisms=OAUTHBEARER",
        "sasl.server.callback.handler.class=com.example.Own")]
    [InlineData("sasl.server.callback.handler.class", "sasl.enabled.mechanisms=SCRAM-SHA-256",
        "sasl.server.callback.handler.class=com.example.Own")]
    public void What_a_listener_cannot_honour_is_refused_by_its_key(string key, params string[] properties) =>
        CheckRefused(key, () => Server(properties));

    [Theory]
    [InlineData("sasl.mechanism=PLAIN", "sasl.jaas.config=" + Plain + ";")]
    [InlineData("sasl.mechanism=SCRAM-SHA-256", "sasl.jaas.config=" + Scram)]
    [InlineData("sasl.mechanism=OAUTHBEARER", "sasl.jaas.config=" + OAuth + " unsecuredLoginStringClaim_sub=alice;")]
    [InlineData("sasl.mechanism=OAUTHBEARER", "sasl.oauthbearer.token.endpoint.url=file:///token")]
    public void A_client_logs_in_with_what_it_is_given(params string[] properties)
    {
        var options = Client(properties);

        Assert.DoesNotContain("hunter2", options.ToString(), StringComparison.Ordinal);
        Assert.Equal(options.Mechanism, new SaslLogin(options).Mechanism);
    }

    [Theory]
    [InlineData("sasl.mechanism")]
    [InlineData("sasl.mechanism", "sasl.mechanism=GSSAPI")]
    [InlineData("sasl.jaas.config", "sasl.mechanism=PLAIN")]
    [InlineData("sasl.jaas.config", "sasl.mechanism=PLAIN", "sasl.jaas.config=" + Scram)]
    [InlineData("sasl.oauthbearer.token.endpoint.url", "sasl.mechanism=OAUTHBEARER")]
    [InlineData("sasl.jaas.config", "sasl.mechanism=OAUTHBEARER",
        "sasl.oauthbearer.token.endpoint.url=https://issuer/token")]
    [InlineData("sasl.login.callback.handler.class", "sasl.mechanism=PLAIN", "sasl.jaas.config=" + Plain + ";",
        "sasl.login.callback.handler.class=com.example.Own")]
    public void What_a_client_cannot_honour_is_refused_by_its_key(string key, params string[] properties) =>
        CheckRefused(key, () => Client(properties));

    [Theory]
    [InlineData("audience")]
    [InlineData("issuer")]
    public void A_claim_that_must_be_verified_needs_its_expected_value(string claim)
    {
        var key = $"sasl.oauthbearer.allow.unverified.{claim}";

        CheckRefused(key, () => Rules($"{key}=false"));
        Assert.False(Rules($"{key}=false", $"sasl.oauthbearer.expected.{claim}=a").AllowsUnverifiedAudience);
        Assert.Equal(claim == "audience", Rules($"{key}=true").AllowsUnverifiedAudience);

        static TokenRules Rules(params string[] more) => Server(
            ["sasl.enabled.mechanisms=OAUTHBEARER", "sasl.oauthbearer.jwks.endpoint.url=file:///keys.json", .. more])
            .Mechanisms[0].Tokens;
    }

    private static void CheckRefused(string key, Func<object> read)
    {
        var message = Assert.Throws<FormatException>(read).Message;
        Assert.StartsWith(key + ": ", message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", message, StringComparison.Ordinal);
    }

    private static SaslServerOptions Server(params string[] properties)
    {
        var values = Read(properties);
        return SaslServerOptions.Read(values.GetValueOrDefault, (_, key) => values.GetValueOrDefault(key));
    }

    private static SaslClientOptions Client(params string[] properties) =>
        SaslClientOptions.FromProperties(Read(properties));

    private static Dictionary<string, string> Read(string[] properties) =>
        properties.Select(line => line.Split('=', 2)).ToDictionary(pair => pair[0], pair => pair[1]);
}
