using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using FastLog.Client.Hosting;
using FastLog.Client.Properties;
using FastLog.Client.Serialization;
using FastLog.Client.Tests.Fakes;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Security;
using FastLog.Security.Authentication;
using Microsoft.Extensions.Configuration;
using static FastLog.Client.Tests.Properties.KafkaPropertiesTests;

namespace FastLog.Client.Tests.Properties;

/// <summary>The settings of a Confluent.Kafka application mean the same here.</summary>
public sealed class LibrdkafkaTests
{
    // Where librdkafka 2.0.2 put the 200 keys of the test among 13 partitions, a hex digit each.
    private const string Crc =
        "35828884120025681b455c74c1024499ca746036c31573825b2824871013202b16885aa8169848c1a351bc9994a606303423"
        + "29272bc86bba25bc22534b45067537577425927515c017bb7497322cb5a816b4384b141b882b8597587281c21c45641a2799";

    private const string Murmur =
        "c6419c7b668976ab06c26aa43904044783b42ccc9a869267a54391ca546c5ab20b757996958916490b91b8a96b7abc345476"
        + "5b9a0c240ca611a49836285001607930cccc57c196251843298c5705783243291821935950b4abba9b581767b2ca157ca670";

    private const string Fnv =
        "8b28ab714623b3b72861411541068014221b304352ba2a84cbb493218706c6063714b56853abab5ab45301c2a459032a0499"
        + "acc1628001379c6686602947a5b1b3942046aca3381066548aa8c5a26a911978c6b9797955c21b07034225917c52bb429565";

    [Theory]
    [InlineData("consistent", Crc, 0, 0)]
    [InlineData("consistent_random", Crc, null, null)]
    [InlineData("murmur2", Murmur, 11, 11)]
    [InlineData("murmur2_random", Murmur, 11, null)]
    [InlineData("fnv1a", Fnv, 6, 6)]
    [InlineData("fnv1a_random", Fnv, 6, null)]
    public async Task Keys_land_where_librdkafka_puts_them(string name, string places, int? ofEmpty, int? ofNull)
    {
        await using var cluster = new FakeCluster();
        cluster.Create("t", 13);
        await using var producer = ProducerOf(cluster, $"partitioner={name} batch.size=1");

        var keys = Enumerable.Range(0, 200).Select(i => string.Concat(Enumerable.Repeat($"é{i}", (i % 5) + 1)));
        Assert.Equal(places, string.Concat((await PlaceAsync(producer, keys)).Select(place => $"{place:x}")));
        Assert.Equal(ofEmpty, await PlaceAsync(producer, ["", ""]) is [var a, var b] && a == b ? a : null);
        Assert.Equal(ofNull, await PlaceAsync(producer, [null, null]) is [var c, var d] && c == d ? c : null);
    }

    [Fact]
    public async Task The_random_partitioner_spreads_one_key()
    {
        await using var cluster = new FakeCluster();
        cluster.Create("t", 3);
        await using var producer = ProducerOf(cluster, "partitioner=random batch.size=1");

        Assert.Equal([0, 1, 2], (await PlaceAsync(producer, ["k", "k", "k"])).Order());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task A_record_is_given_up_after_its_retries_and_the_next_one_is_stored(int retries)
    {
        await using var cluster = new FakeCluster { NextFault = () => ProduceFault.Refuse };
        var partition = cluster.Create("t")[0];
        await using var producer =
            ProducerOf(cluster, $"message.send.max.retries={retries} retry.backoff.ms=1 partitioner=random");

        await Assert.ThrowsAsync<KafkaException>(() => producer.ProduceAsync("t", "k", "refused", Wait.Timeout()));
        Assert.Equal(retries + 1, cluster.Count(ApiKey.Produce));

        cluster.NextFault = null;
        await producer.ProduceAsync("t", "k", "next", Wait.Timeout());
        Assert.Equal(["next"], partition.Values());
    }

    [Fact]
    public async Task A_producer_can_be_kept_from_creating_topics()
    {
        await using var cluster = new FakeCluster { AutoCreates = true };
        await using var producer = ProducerOf(cluster, "allow.auto.create.topics=false");

        await Assert.ThrowsAsync<KafkaException>(() => producer.ProduceAsync("t", "k", "v"));
        Assert.Empty(cluster.Topics);
    }

    [Fact]
    public void Names_and_units_are_translated()
    {
        var properties = Of(
            "queue.buffering.max.ms=0.5 queue.buffering.max.kbytes=4 message.timeout.ms=0 compression.codec=lz4 "
            + "fetch.wait.max.ms=7 auto.offset.reset=largest socket.keepalive.enable=true metadata.max.age.ms=9 "
            + "topic.metadata.refresh.interval.ms=3 enable.ssl.certificate.verification=True "
            + "dotnet.producer.enable.background.poll=true security.protocol=sasl_plaintext sasl.mechanisms=GSSAPI "
            + "sasl.kerberos.principal=me@HERE partitioner=consistent_random");

        var producer = KafkaProperties.ToProducerOptions(properties);
        var consumer = KafkaProperties.ToConsumerOptions(properties);

        Assert.Equal(
            (1, 4096L, int.MaxValue, CompressionType.Lz4),
            (producer.LingerMs, producer.BufferMemoryBytes, producer.DeliveryTimeoutMs, producer.CompressionType));
        Assert.Equal(
            (7, OffsetReset.Latest, 3), (consumer.FetchMaxWaitMs, consumer.OffsetReset, consumer.MetadataAgeMsMax));
        Assert.Equal("me@HERE", JaasLogin.Parse(consumer.Security.Sasl!.JaasConfig!.Value).Find("principal"));
    }

    [Theory]
    [InlineData("queue.buffering.max.ms", "5")]
    [InlineData("socket.keepalive.enable", "true")]
    [InlineData("dotnet.producer.enable.background.poll", "true")]
    [InlineData("enable.ssl.certificate.verification", "true")]
    [InlineData("auto.offset.reset", "smallest")]
    [InlineData("acks", "Leader")]
    public void A_producer_with_settings_of_librdkafka_must_name_its_partitioner(string key, string value)
    {
        var properties = Of($"{key}={value}");

        var refusal = Assert.Throws<FormatException>(() => KafkaProperties.ToProducerOptions(properties)).Message;

        Assert.StartsWith($"partitioner: it must be set, because {key} shows", refusal);
        Assert.Contains("murmur2_random if FastLog.Client has written", refusal);
        Assert.Contains("consistent_random if librdkafka has", refusal);
        Assert.Equal("a:1", KafkaProperties.ToConsumerOptions(properties).BootstrapServers);
        properties["partitioner"] = "murmur2_random";
        Assert.Equal(Partitioner.Murmur2Random, KafkaProperties.ToProducerOptions(properties).Partitioner);
    }

    [Theory]
    [InlineData("linger.ms=5 delivery.timeout.ms=60000 metadata.recovery.strategy=rebootstrap")]
    [InlineData("security.protocol=SASL_PLAINTEXT sasl.mechanism=PLAIN sasl.username=me sasl.password=secret")]
    public void Other_settings_need_no_partitioner(string properties) =>
        Assert.Equal(Partitioner.Murmur2Random, KafkaProperties.ToProducerOptions(Of(properties)).Partitioner);

    [Fact]
    public void A_section_with_the_names_of_Confluents_classes_must_name_its_partitioner()
    {
        var section = new ConfigurationBuilder().AddCommandLine(["BootstrapServers=a:1"]).Build();

        Assert.Contains("because BootstrapServers", Assert.Throws<FormatException>(section.ToProducerOptions).Message);
    }

    [Fact]
    public void A_delivery_timeout_of_zero_is_no_limit_under_either_name() =>
        Assert.Equal(int.MaxValue, KafkaProperties.ToProducerOptions(Of("delivery.timeout.ms=0")).DeliveryTimeoutMs);

    [Fact]
    public void A_section_that_was_bound_to_the_classes_of_Confluent_is_read()
    {
        var section = new ConfigurationBuilder().AddCommandLine(
        [
            "BootstrapServers=a:1", "SecurityProtocol=SaslSsl", "SaslMechanism=ScramSha512", "SaslUsername=me",
            "SaslPassword=secret", "Producer:Acks=Leader", "Producer:Partitioner=ConsistentRandom",
            "Consumer:GroupId=g", "Consumer:IsolationLevel=ReadCommitted", "Consumer:EnableAutoOffsetStore=false",
        ]).Build();

        var (producer, consumer) = (section.ToProducerOptions(), section.ToConsumerOptions());

        Assert.Equal((Acks.Leader, Partitioner.ConsistentRandom), (producer.Acks, producer.Partitioner));
        Assert.Equal(("g", IsolationLevel.ReadCommitted), (consumer.GroupId, consumer.IsolationLevel));
        Assert.Equal(SecurityProtocol.SaslSsl, consumer.Security.Protocol);
        Assert.Equal("SCRAM-SHA-512", consumer.Security.Login!.Mechanism);
    }

    [Fact]
    public void A_certificate_and_its_key_may_be_two_files()
    {
        using var scratch = new ScratchDirectory();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=me", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        var properties = Of("security.protocol=ssl ssl.endpoint.identification.algorithm=none");
        var path = properties["ssl.ca.location"] = properties["ssl.certificate.location"] = $"{scratch.Path}/me.pem";
        File.WriteAllText(path, certificate.ExportCertificatePem());
        File.WriteAllText(properties["ssl.key.location"] = $"{path}.key", key.ExportPkcs8PrivateKeyPem());

        var tls = KafkaProperties.ToClientOptions(properties).Security.Tls!;

        Assert.Equal((path, false), (tls.TrustStore!.Location, tls.ChecksHostName));
        Assert.Equal(certificate.ExportCertificatePem(), tls.KeyStore!.CertificateChain);
    }

    [Fact]
    public async Task Properties_may_leave_the_token_to_a_callback_and_their_extensions_are_sent()
    {
        var properties = Of("security.protocol=sasl_plaintext sasl.mechanisms=OAUTHBEARER");
        properties["sasl.oauthbearer.extensions"] = "logicalCluster=lkc-1, identityPoolId=p";
        var options = KafkaProperties.ToClientOptions(properties);
        Assert.Throws<FormatException>(() => new AdminClient(options));

        var security = options.Security.WithTokenCallback(_ => new(new BearerToken("t")));

        Assert.Equal(
            "n,,\u0001auth=Bearer t\u0001logicalCluster=lkc-1\u0001identityPoolId=p\u0001\u0001"u8.ToArray(),
            (await security.Login!.BeginAsync("a", Wait.Timeout())).Begin());
    }

    private static Producer<string, string> ProducerOf(FakeCluster cluster, string properties) => new(
        KafkaProperties.ToProducerOptions(Of($"bootstrap.servers={cluster.BootstrapServers} {properties}")),
        Serdes.Utf8,
        Serdes.Utf8);

    private static Task<int[]> PlaceAsync(Producer<string, string> producer, IEnumerable<string?> keys) =>
        Task.WhenAll(keys.Select(async key => (await producer.ProduceAsync("t", key, "v")).Partition));
}
