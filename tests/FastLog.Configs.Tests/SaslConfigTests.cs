using FastLog.Security.Authentication;

namespace FastLog.Configs.Tests;

/// <summary>Who logs in where, as a properties file says it.</summary>
public sealed class SaslConfigTests
{
    private const string Plain = "org.apache.kafka.common.security.plain.PlainLoginModule required";
    private const string Cluster = """
        node.id=1
        process.roles=broker,controller
        controller.quorum.voters=1@a:2,2@b:2
        controller.listener.names=CONTROLLER
        listeners=SASL_PLAINTEXT://:1,CONTROLLER://:2
        listener.security.protocol.map=SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT
        sasl.enabled.mechanisms=SCRAM-SHA-256
        """;

    [Fact]
    public void A_node_alone_needs_no_login_of_its_own()
    {
        var config = Parse("listeners=SASL_PLAINTEXT://:1\nsasl.enabled.mechanisms=SCRAM-SHA-512");

        Assert.Equal(SaslMechanism.ScramSha512, Assert.Single(config.SaslListeners["SASL_PLAINTEXT"].Mechanisms).Name);
        Assert.Null(config.Replication.Security.Sasl);
    }

    [Fact]
    public void A_listeners_own_keys_count_above_those_of_all()
    {
        var config = Parse(
            $"""
            {Cluster}
            sasl.enabled.mechanisms=PLAIN
            sasl.mechanism.inter.broker.protocol=PLAIN
            sasl.mechanism.controller.protocol=PLAIN
            sasl.jaas.config={Plain} username=all password=hunter2 user_all=hunter2;
            connections.max.reauth.ms=1000
            listener.name.controller.connections.max.reauth.ms=2000
            listener.name.sasl_plaintext.plain.connections.max.reauth.ms=3000
            """);

        Assert.Equal(2000, config.SaslListeners["CONTROLLER"].Mechanisms[0].SessionMsMax);
        Assert.Equal(3000, config.SaslListeners["SASL_PLAINTEXT"].Mechanisms[0].SessionMsMax);
        Assert.Equal(SaslMechanism.Plain, config.Quorum.Security.Sasl?.Mechanism);
        Assert.Equal(SaslMechanism.Plain, config.Replication.Security.Sasl?.Mechanism);
        Assert.DoesNotContain("hunter2", config.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "sasl.mechanism.controller.protocol: GSSAPI, which is the default, needs ")]
    [InlineData("sasl.mechanism.controller.protocol=PLAIN", "sasl.jaas.config: ")]
    [InlineData(
        "sasl.mechanism.controller.protocol=SCRAM-SHA-256\nlistener.name.controller.scram-sha-256.sasl.jaas.config="
        + "org.apache.kafka.common.security.scram.ScramLoginModule required username=a password=b;",
        "sasl.mechanism.controller.protocol: controllers cannot authenticate to each other with SCRAM-SHA-256")]
    public void Nodes_that_could_not_log_in_to_each_other_do_not_start(string text, string reason) =>
        Assert.Contains(
            reason,
            Assert.Throws<ConfigException>(() => Parse($"{Cluster}\n{text}")).Message,
            StringComparison.Ordinal);

    [Fact]
    public void Nodes_can_log_in_to_each_other_with_tokens()
    {
        var config = Parse(
            $"""
            {Cluster}
            sasl.enabled.mechanisms=OAUTHBEARER
            sasl.mechanism.inter.broker.protocol=OAUTHBEARER
            sasl.mechanism.controller.protocol=OAUTHBEARER
            sasl.oauthbearer.jwks.endpoint.url=file:///keys.json
            sasl.oauthbearer.token.endpoint.url=file:///token
            """);

        Assert.Equal(SaslMechanism.OAuthBearer, config.Replication.Security.Login?.Mechanism);
    }

    private static BrokerConfig Parse(string text) => BrokerConfig.Parse(ServerProperties.Parse(text), "box").Config;
}
