using FastLog.Configs;
using FastLog.Metadata.Configs;

namespace FastLog.Metadata.Tests.Configs;

/// <summary>A key that protects something is honoured or stops the start; it is never passed over.</summary>
public sealed class ProtectionTests
{
    // The keys that protect something, and that FastLog acts on.
    private static readonly string[] Honoured =
    [
        "authorizer.class.name",
        "delegation.token.secret.key",
        "fastlog.remote.storage.s3.sse.kms.key.id", "fastlog.remote.storage.users.enable",
        "iceberg.catalog.oauth.client.id", "iceberg.catalog.oauth.client.secret", "iceberg.catalog.oauth.scope",
        "iceberg.catalog.oauth.token.url", "iceberg.catalog.sigv4.service", "iceberg.catalog.token",
        "iceberg.schema.registry.basic.auth.user.info",
        "java.security.auth.login.config",
        "max.connection.creation.rate", "max.connections", "max.connections.per.ip", "max.connections.per.ip.overrides",
        "sasl.enabled.mechanisms", "sasl.jaas.config", "sasl.login.callback.handler.class",
        "sasl.kerberos.principal.to.local.rules", "sasl.kerberos.service.name",
        "sasl.mechanism.controller.protocol", "sasl.mechanism.inter.broker.protocol",
        "sasl.oauthbearer.allow.unverified.audience", "sasl.oauthbearer.allow.unverified.issuer",
        "sasl.oauthbearer.assertion.algorithm", "sasl.oauthbearer.assertion.claim.aud",
        "sasl.oauthbearer.assertion.claim.iss", "sasl.oauthbearer.assertion.claim.jti.include",
        "sasl.oauthbearer.assertion.claim.sub", "sasl.oauthbearer.assertion.file",
        "sasl.oauthbearer.assertion.private.key.file", "sasl.oauthbearer.assertion.private.key.passphrase",
        "sasl.oauthbearer.assertion.template.file", "sasl.oauthbearer.client.credentials.client.id",
        "sasl.oauthbearer.client.credentials.client.secret", "sasl.oauthbearer.jwt.retriever.class",
        "sasl.oauthbearer.jwt.validator.class", "sasl.oauthbearer.scope",
        "sasl.oauthbearer.expected.audience", "sasl.oauthbearer.expected.issuer", "sasl.oauthbearer.jwks.endpoint.url",
        "sasl.oauthbearer.scope.claim.name", "sasl.oauthbearer.sub.claim.name", "sasl.oauthbearer.token.endpoint.url",
        "sasl.server.callback.handler.class",
        "security.inter.broker.protocol",
        "ssl.cipher.suites", "ssl.client.auth", "ssl.enabled.protocols", "ssl.endpoint.identification.algorithm",
        "ssl.key.password", "ssl.keystore.certificate.chain", "ssl.keystore.key", "ssl.keystore.location",
        "ssl.keystore.password", "ssl.keystore.type", "ssl.principal.mapping.rules", "ssl.protocol",
        "ssl.truststore.certificates", "ssl.truststore.location", "ssl.truststore.password", "ssl.truststore.type",
        "super.users",
    ];

    // Those that it does not act on.
    private static readonly string[] Refused =
    [
        "alter.config.policy.class.name", "client.quota.callback.class",
        "create.topic.policy.class.name", "principal.builder.class",
        "sasl.client.callback.handler.class", "sasl.login.class", "security.providers", "ssl.engine.factory.class",
        "ssl.keymanager.algorithm", "ssl.provider", "ssl.trustmanager.algorithm",
    ];

    // Names that sound like protection and ask for less of it, or for something that one node has not.
    private static readonly string[] ProtectNothing =
    [
        "allow.everyone.if.no.acl.found", "ssl.allow.dn.changes", "ssl.allow.san.changes",
        "quota.window.num", "quota.window.size.seconds",
        "controller.quota.window.num", "controller.quota.window.size.seconds",
        "ssl.secure.random.implementation", "sasl.kerberos.kinit.cmd",
        "alter.log.dirs.replication.quota.window.num", "alter.log.dirs.replication.quota.window.size.seconds",
        "replication.quota.window.num", "replication.quota.window.size.seconds",
        "remote.log.manager.copy.quota.window.num", "remote.log.manager.copy.quota.window.size.seconds",
        "remote.log.manager.fetch.quota.window.num", "remote.log.manager.fetch.quota.window.size.seconds",
        "listener.security.protocol.map",
        "fastlog.remote.storage.azure.sas.token",
        "connection.failed.authentication.delay.ms", "connections.max.reauth.ms",
        "delegation.token.expiry.check.interval.ms",
        "delegation.token.expiry.time.ms", "delegation.token.max.lifetime.ms",
    ];

    private static readonly string[] Suspicious =
        ["ssl.", "sasl.", "auth", "acl", "security", "token", "quota", "policy.class", "principal", "users",
            "max.connection"];

    public static TheoryData<string> RefusedKeys => [.. Protecting().Except(Honoured)];

    [Fact]
    public void The_protecting_keys_are_these() =>
        Assert.Equal(
            Honoured.Concat(Refused).Order(StringComparer.Ordinal), Protecting());

    [Fact]
    public void No_key_that_sounds_like_protection_is_left_out() =>
        Assert.DoesNotContain(
            Names().Except(Protecting()).Except(ProtectNothing),
            name => Suspicious.Any(part => name.Contains(part, StringComparison.Ordinal)) && !IsTuningOfSasl(name));

    [Fact]
    public void A_stored_secret_that_looks_like_a_placeholder_stays_and_a_new_one_is_refused()
    {
        Assert.Null(DynamicBrokerRules.WhyUnusable("ssl.key.password", "x${a:b}", isForAll: false));
        Assert.NotNull(DynamicBrokerRules.CheckChange("ssl.key.password", "x${a:b}", isForAll: false));
    }

    [Fact]
    public void The_honoured_ones_are_in_use() =>
        Assert.All(Honoured, name => Assert.True(BrokerConfigDefinitions.Catalog[name].InUse));

    [Theory]
    [MemberData(nameof(RefusedKeys))]
    public void A_protection_that_is_not_there_stops_the_start_and_is_not_set_at_run_time(string name)
    {
        var value = Asking(BrokerConfigDefinitions.Catalog[name]);

        var message = Assert.Throws<ConfigException>(() => Parse($"{name}={value}")).Message;
        Assert.StartsWith(
            $"{name}: FastLog does not support this protection (remove the key, and ",
            message,
            StringComparison.Ordinal);
        Assert.NotNull(DynamicBrokerRules.Check(name, value, isForAll: false));
        Assert.Throws<ConfigException>(() => Parse($"listener.name.external.{name}={value}"));
    }

    [Theory]
    [MemberData(nameof(RefusedKeys))]
    public void A_value_that_asks_for_nothing_starts_as_ever(string name)
    {
        if (BrokerConfigDefinitions.Catalog[name].Default is { } value)
        {
            Assert.NotNull(Parse($"{name}={value}").Config);
            Assert.NotNull(Parse($"listener.name.external.{name}={value}").Config);
        }
    }

    [Fact]
    public void A_placeholder_of_a_config_provider_does_not_become_a_secret() =>
        Assert.StartsWith(
            "delegation.token.secret.key: the variable TOKEN_KEY is not set",
            Assert.Throws<ConfigException>(() => Parse("""
                config.providers=env
                config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
                delegation.token.secret.key=${env:TOKEN_KEY}
                """)).Message,
            StringComparison.Ordinal);

    [Fact]
    public void All_that_is_asked_for_is_told_in_one_line() =>
        Assert.Equal(
            "create.topic.policy.class.name, alter.config.policy.class.name: FastLog does not support this protection "
            + "(remove the keys, and only the topic.rules.* keys restrict topics; 'fastlog topic rules' lists them); "
            + "sasl.login.class: "
            + "FastLog does not support this protection (remove the key, and clients connect without authentication)",
            Assert.Throws<ConfigException>(() => Parse("""
                create.topic.policy.class.name=com.example.Policy
                sasl.login.class=com.example.Login
                alter.config.policy.class.name=com.example.Policy
                """)).Message);

    [Theory]
    [InlineData("listener.name.external.max.connections.per.ip=5")]
    [InlineData("listener.name.my.dotted.name.max.connections.per.ip=5")]
    [InlineData("listener.name.external.gssapi.sasl.login.class=secret")]
    public void A_protection_of_one_listener_alone_stops_the_start(string text)
    {
        var message = Assert.Throws<ConfigException>(() => Parse(text)).Message;
        Assert.StartsWith(
            text[..text.IndexOf('=', StringComparison.Ordinal)] + ": FastLog does not support", message,
            StringComparison.Ordinal);
        Assert.DoesNotContain("secret", message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ssl.client.auth=required", "TLS")]
    [InlineData("sasl.enabled.mechanisms=PLAIN", "SASL")]
    [InlineData("listener.name.external.scram-sha-256.sasl.jaas.config=secret", "SASL")]
    public void What_no_listener_speaks_stops_the_start_too(string text, string what)
    {
        var message = Assert.Throws<ConfigException>(() => Parse(text)).Message;
        Assert.StartsWith(
            $"{text.Split('=')[0]}: no matching listener uses {what} ", message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("super.users=")]
    [InlineData("config.providers=")]
    [InlineData("ssl.endpoint.identification.algorithm=")]
    [InlineData("sasl.enabled.mechanisms= GSSAPI ")]
    [InlineData("ssl.enabled.protocols=TLSv1.2, TLSv1.3")]
    public void Empty_values_and_kafkas_defaults_ask_for_nothing(string text) => Assert.NotNull(Parse(text).Config);

    private static BrokerConfigResult Parse(string text) => BrokerConfig.Parse(ServerProperties.Parse(text), "box");

    private static IEnumerable<string> Names() => BrokerConfigDefinitions.All.Select(definition => definition.Name);

    private static IEnumerable<string> Protecting() =>
        BrokerConfigDefinitions.All.Where(definition => definition.WithoutProtection is not null)
            .Select(definition => definition.Name);

    // A number says how SASL works, not that it shall.
    private static bool IsTuningOfSasl(string name) =>
        name.StartsWith("sasl.", StringComparison.Ordinal) && BrokerConfigDefinitions.Catalog[name].IsNumber;

    // A value that somebody would set who counts on the key.
    private static string Asking(ConfigDefinition definition) => definition.IsNumber ? "5" : "x";
}
