namespace FastLog.Configs.Tests;

public sealed class SignOnConfigTests
{
    private static readonly ServerProperties Valid = ServerProperties.Parse("""
        listeners=SASL_PLAINTEXT://127.0.0.1:0
        sasl.enabled.mechanisms=OAUTHBEARER
        sasl.oauthbearer.jwks.endpoint.url=https://id.example/keys
        http.console.oidc.issuer.url=https://id.example
        http.console.oidc.base.url=https://logs.example/console
        http.console.oidc.client.id=console
        """);

    [Fact]
    public void The_console_answers_to_its_base_url_and_warns_without_an_authorizer()
    {
        var (config, warnings) = BrokerConfig.Parse(Valid, "localhost");

        Assert.Equal(["logs.example"], config.HttpConsoleHosts);
        Assert.Contains(warnings, warning => warning.Contains("everybody whom the provider", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("sasl.oauthbearer.sub.claim.name=preferred_username", true)]
    [InlineData("listener.name.sasl_plaintext.sasl.oauthbearer.sub.claim.name=email", true)]
    [InlineData("sasl.oauthbearer.sub.claim.name=sub", false)]
    [InlineData("sasl.oauthbearer.sub.claim.name=oid", false)]
    public void A_claim_that_users_choose_is_warned_of_beside_super_users(string property, bool warns)
    {
        var properties = Valid.With(
            [property, $"authorizer.class.name={AuthorizationConfig.StandardAuthorizer}", "super.users=User:admin"]);

        var warnings = BrokerConfig.Parse(properties, "localhost").Warnings;

        Assert.Equal(warns, warnings.Any(one => one.Contains("'User:admin' in super.users", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("http.console.oidc.issuer.url=", "issuer.url")]
    [InlineData("http.console.oidc.issuer.url=http://id.example", "https://")]
    [InlineData("http.console.oidc.base.url=http://logs.example", "https://")]
    [InlineData("http.console.oidc.base.url=https://logs.example/#/topics", "base.url")]
    [InlineData("http.console.oidc.client.id=", "client.id")]
    [InlineData("sasl.enabled.mechanisms=SCRAM-SHA-512", "OAUTHBEARER")]
    public void A_login_that_cannot_work_safely_stops_the_start(string property, string reason) => Assert.Contains(
        reason, Assert.Throws<ConfigException>(() => BrokerConfig.Parse(Valid.With([property]), "localhost")).Message);
}
