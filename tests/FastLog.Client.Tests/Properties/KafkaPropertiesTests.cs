using FastLog.Client.Properties;
using FastLog.Records;
using FastLog.Security.Authentication;

namespace FastLog.Client.Tests.Properties;

public sealed class KafkaPropertiesTests
{
    [Fact]
    public void One_set_of_properties_serves_a_producer_and_a_consumer()
    {
        var properties = Of(
            "acks=1 linger.ms=20 compression.type=ZSTD group.id=g isolation.level=read_uncommitted send.buffer.bytes=1 "
            + "partition.assignment.strategy=roundrobin,org.apache.kafka.clients.consumer.RangeAssignor");

        var producer = KafkaProperties.ToProducerOptions(properties);
        var consumer = KafkaProperties.ToConsumerOptions(properties);

        Assert.Equal(
            ("a:1", Acks.Leader, 20, CompressionType.Zstd),
            (producer.BootstrapServers, producer.Acks, producer.LingerMs, producer.CompressionType));
        Assert.Equal(("g", IsolationLevel.ReadUncommitted), (consumer.GroupId, consumer.IsolationLevel));
        Assert.Equal([AssignmentStrategy.RoundRobin, AssignmentStrategy.Range], consumer.AssignmentStrategies);
    }

    [Theory]
    [InlineData("a,[::1],[::1]:1,", "a:9092 [::1]:9092 [::1]:1")]
    [InlineData("SASL_SSL://a:1,plaintext://b:2/,PLAINTEXT://c", "a:1 b:2 c:9092")]
    public void Servers_may_have_a_protocol_and_lack_a_port(string given, string meant)
    {
        var options = KafkaProperties.ToClientOptions(Of($"bootstrap.servers={given}"));

        Assert.Equal(meant, string.Join(' ', BrokerEndpoint.ParseList(options.BootstrapServers)));
    }

    [Fact]
    public void A_name_and_a_password_make_a_login()
    {
        var options = KafkaProperties.ToClientOptions(
            Of("""security.protocol=SASL_PLAINTEXT sasl.mechanism=PLAIN sasl.username=me sasl.password=a"b\"""));

        Assert.EndsWith("""username="me" password="a\"b\\";""", options.Security.Sasl!.JaasConfig!.Value);
    }

    [Fact]
    public void A_password_keeps_its_line_break()
    {
        var options = KafkaProperties.ToClientOptions(
            Of("security.protocol=SASL_PLAINTEXT sasl.mechanism=PLAIN sasl.username=me sasl.password=a\nb"));

        Assert.Equal("a\nb", JaasLogin.Parse(options.Security.Sasl!.JaasConfig!.Value).Find("password"));
    }

    [Fact]
    public void A_trust_store_that_cannot_be_read_is_refused_before_any_connection() => Assert.Contains(
        "missing.pem",
        Assert.Throws<FormatException>(() => KafkaProperties.ToClientOptions(
            Of("security.protocol=SSL ssl.truststore.location=missing.pem"))).Message);

    [Theory]
    [InlineData("bootstrap.servers=", "bootstrap.servers: no bootstrap server")]
    [InlineData("isolation.levl=read_committed", "isolation.levl: this client does not know")]
    [InlineData("interceptor.classes=Encrypting", "interceptor.classes: this client does not know")]
    [InlineData("security.protocol=SSL ssl.crl.location=x", "ssl.crl.location: this client does not know")]
    [InlineData("ssl.truststore.location=x", "ssl.truststore.location: it is set, but connections would not be")]
    [InlineData("sasl.password=secret", "sasl.password: it is set, but the client would not log in")]
    [InlineData("enable.idempotence=true acks=1", "enable.idempotence: it needs acks=all")]
    [InlineData("transactional.id=a acks=1", "transactional.id: it needs")]
    [InlineData("message.send.max.retries=-1", "message.send.max.retries: '-1' cannot be used")]
    [InlineData("acks=1 request.required.acks=all", "request.required.acks: acks is the same setting")]
    [InlineData("ssl.ca.location=x", "ssl.ca.location: it is set, but connections would not be")]
    [InlineData("security.protocol=ssl ssl.key.location=missing.pem", "ssl.key.location: ")]
    [InlineData("enable.ssl.certificate.verification=false", "enable.ssl.certificate.verification: this client always")]
    [InlineData("enable.gapless.guarantee=true", "enable.gapless.guarantee: this client does not know")]
    [InlineData("linger.ms=-1", "linger.ms: '-1' cannot be used")]
    [InlineData("acks=2", "acks: '2' cannot be used (expected all or -1 or 1 or 0)")]
    public void What_would_not_be_honoured_is_refused(string properties, string message) => Assert.StartsWith(
        message, Assert.Throws<FormatException>(() => KafkaProperties.ToProducerOptions(Of(properties))).Message);

    internal static Dictionary<string, string> Of(string text) => $"bootstrap.servers=a:1 {text}".Split(' ')
        .Select(pair => pair.Split('='))
        .GroupBy(pair => pair[0], pair => pair[1])
        .ToDictionary(values => values.Key, values => values.Last());
}
