using System.Buffers.Text;
using System.Reflection;
using FastLog.Client.Properties;
using FastLog.Client.Serialization;
using FastLog.Client.Share;
using FastLog.Client.Tests.Consuming;
using FastLog.Client.Tests.Fakes;
using FastLog.Client.Tests.Groups;
using FastLog.Client.Tests.Producing;
using FastLog.Client.Tests.Properties;
using FastLog.Hosting;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Security;
using FastLog.Security.Authentication;
using FastLog.Security.Authorization;
using Microsoft.Extensions.Logging;

namespace FastLog.Client.Tests.Connections;

/// <summary>Whatever keeps a client from its work is thrown or logged, and a token ends any wait.</summary>
[Trait("Speed", "Slow")]
public sealed class TroubleTests : IAsyncLifetime
{
    private static readonly TopicAndPartition First = new("t", 0);
    private static readonly CancellationToken Cancelled = new(canceled: true);

    private readonly FakeCluster _cluster = new();
    private readonly RecordingLogger _log = new();

    private ConsumerOptions Options => GroupConsumerTests.Options(_cluster) with { Logger = _log };

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task A_consumer_throws_without_the_right_to_its_topic_and_reads_once_it_has_it()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        await using var node = await StartWithLoginsAsync(scratch);
        var root = LoginTo(node, "root", "right");
        await using var admin = new AdminClient(root);
        await using var producer =
            new Producer(new() { BootstrapServers = root.BootstrapServers, Security = root.Security });
        await producer.ProduceAsync("t", new ProducerRecord());
        await AllowAsync(AclResourceType.Group, "g");
        await using var consumer = new Consumer(LoginTo(node, "bob", "right"));
        consumer.Subscribe(["t"]);

        var refusal = await Assert.ThrowsAsync<KafkaException>(() => consumer.ReadAsync(Wait.Timeout()).AsTask());
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, refusal.ErrorCode);

        await AllowAsync(AclResourceType.Topic, "t");
        await Wait.UntilAsync(async () =>
            await Record.ExceptionAsync(async () => (await consumer.ReadAsync(Wait.Timeout())).Dispose()) is null);

        async Task AllowAsync(AclResourceType type, string name) => await admin.CreateAclsAsync(
            [new(type, name, AclPatternType.Literal, "User:bob", "*", AclOperation.Read, AclPermissionType.Allow)]);
    }

    [Theory]
    [InlineData("subscribe")]
    [InlineData("pattern")]
    [InlineData("assign")]
    public async Task A_wrong_password_is_thrown_and_a_wrong_protocol_is_logged(string way)
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        await using var node = await StartWithLoginsAsync(scratch);
        var options = LoginTo(node, "bob", "wrong");
        await using var refused = Start(options, way);
        var tls = new ClientSecurity { Protocol = SecurityProtocol.Ssl };
        await using var encrypting = Start(options with { Security = tls, Logger = _log }, way);

        var refusal = await Assert.ThrowsAsync<KafkaException>(() => refused.ReadAsync(Wait.Timeout()).AsTask());

        Assert.Equal(ErrorCode.SaslAuthenticationFailed, refusal.ErrorCode);
        await WarnedAsync("TLS");
    }

    [Fact]
    public async Task A_client_without_a_login_hears_that_the_listener_may_want_one()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        await using var node = await StartWithLoginsAsync(scratch);
        var options = Options with { BootstrapServers = node.BootstrapServers };
        await using var admin = new AdminClient(options);
        await using var consumer = Start(options, "subscribe");

        var refusal = await Assert.ThrowsAsync<KafkaException>(() => admin.ListTopicsAsync());

        Assert.EndsWith("(perhaps it wants a login: security.protocol=SASL_PLAINTEXT)", refusal.Message);
        await WarnedAsync("perhaps it wants a login");
    }

    [Fact]
    public async Task A_listener_that_has_answered_is_not_suspected_of_wanting_a_login()
    {
        await using var admin = new AdminClient(Options);
        await admin.ListTopicsAsync();
        _cluster.Closes = header => header.ApiKey == (short)ApiKey.Metadata;

        for (var connection = 0; connection < 2; connection++)
        {
            var failure = await Assert.ThrowsAsync<KafkaException>(() => admin.ListTopicsAsync());
            Assert.DoesNotContain("login", failure.Message);
        }
    }

    [Theory]
    [InlineData("subscribe")]
    [InlineData("pattern")]
    [InlineData("assign")]
    [InlineData("share")]
    public async Task A_missing_broker_is_logged(string way)
    {
        using var closed = new ReservedPorts(1);
        var servers = $"127.0.0.1:{closed[0]}";
        await using IAsyncDisposable consumer = way == "share"
            ? new ShareConsumer(new() { GroupId = "g", BootstrapServers = servers, Logger = _log }, ["t"])
            : Start(Options with { BootstrapServers = servers }, way);

        await WarnedAsync($"cannot reach {servers}");
    }

    [Theory]
    [InlineData("subscribe", GroupProtocol.Classic)]
    [InlineData("subscribe", GroupProtocol.Consumer)]
    [InlineData("assign", GroupProtocol.Classic)]
    public async Task A_missing_topic_is_logged(string way, GroupProtocol protocol)
    {
        await using var consumer = Start(Options with { GroupProtocol = protocol }, way);

        await WarnedAsync("topic t: trying again");
    }

    [Fact]
    public async Task An_issuer_that_is_away_is_logged_and_tried_again()
    {
        var sasl = new SaslClientOptions
        {
            Mechanism = SaslMechanism.OAuthBearer,
            TokenCallback = _ => throw new HttpRequestException("away"),
            TokenTimeoutMs = 1,
        };
        await using var consumer = Start(
            Options with { Security = new() { Protocol = SecurityProtocol.SaslPlaintext, Sasl = sasl } }, "subscribe");

        await WarnedAsync("the token callback has no token: away");
        Assert.False(consumer.TryRead(out _));
    }

    [Fact]
    public async Task A_token_that_cannot_be_renewed_is_logged_and_the_old_one_logs_in()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        await using var node = await NodeHost.StartAsync(
            scratch.Path,
            [
                "listeners=SASL_PLAINTEXT://127.0.0.1:0,PLAINTEXT://127.0.0.1:0", "sasl.enabled.mechanisms=OAUTHBEARER",
                "listener.name.sasl_plaintext.oauthbearer.sasl.server.callback.handler.class=org.apache.kafka.common."
                    + "security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler",
            ]);
        var (clock, asked) = (new ManualClock(), 0);
        var token = Base64Url.EncodeToString("""{"alg":"none"}"""u8) + "."
            + Base64Url.EncodeToString("""{"sub":"bob","iat":1,"exp":9999999999}"""u8) + ".";
        var sasl = new SaslClientOptions
        {
            Mechanism = SaslMechanism.OAuthBearer,
            TokenCallback = _ => asked++ == 0
                ? new(new BearerToken(token, clock.GetUtcNow().AddSeconds(1)))
                : throw new HttpRequestException("away"),
        };
        typeof(SaslClientOptions).GetProperty("Time", BindingFlags.Instance | BindingFlags.NonPublic)!
            .SetValue(sasl, clock);
        var security = new ClientSecurity { Protocol = SecurityProtocol.SaslPlaintext, Sasl = sasl };
        var options = Options with { BootstrapServers = node.BootstrapServers, Security = security };
        await using var first = new AdminClient(options);
        await first.ListTopicsAsync();

        clock.Advance(900);
        await using var second = new AdminClient(options);
        await second.ListTopicsAsync();

        await Wait.UntilAsync(() => asked > 3);
        Assert.Contains("the token callback has not renewed the token: away", Assert.Single(_log.Of(LogLevel.Warning)));
    }

    [Fact]
    public async Task A_coordinator_that_answers_with_an_error_is_logged()
    {
        _cluster.Create("t");
        _cluster.Group("g").Fail(ApiKey.JoinGroup, ErrorCode.RequestTimedOut);
        await using var consumer = Start(Options, "subscribe");

        await WarnedAsync("group g: trying again");
    }

    [Fact]
    public async Task Records_that_were_deleted_before_they_were_read_are_logged()
    {
        var partition = _cluster.Create("t")[0];
        ConsumerTests.Fill(partition, 4, 1);
        partition.LogStartOffset = 3;
        await using var consumer = new Consumer(Options);
        consumer.Assign(First, StartPosition.AtOffset(1));

        await WarnedAsync("t-0: offset 1 is not in the log");
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public async Task A_member_that_was_too_slow_says_so_and_gets_no_record_of_its_lost_turn(GroupProtocol protocol)
    {
        ConsumerTests.Fill(_cluster.Create("t")[0], 1, 4);
        await using var consumer = new Consumer<string, string>(
            Options with { GroupProtocol = protocol, MaxPollIntervalMs = 500 }, Serdes.Utf8, Serdes.Utf8);
        consumer.Subscribe(["t"]);
        Assert.Equal(0, (await consumer.ConsumeAsync(Wait.Timeout())).Offset);

        await Wait.UntilAsync(() => consumer.Untyped.Member.Epoch < 0);

        Assert.Equal(0, (await consumer.ConsumeAsync(Wait.Timeout())).Offset);
        await WarnedAsync("max.poll.interval.ms (500 ms)");
        await WarnedAsync("it has lost t-0");
    }

    [Fact]
    public async Task A_refused_record_is_logged_and_its_token_ends_the_wait_but_not_the_delivery()
    {
        var partition = _cluster.Create("t")[0];
        (_cluster.NextFault, _cluster.FaultError) = (() => ProduceFault.Refuse, ErrorCode.NotEnoughReplicas);
        await using var producer = new Producer<string, string>(
            ProducerTests.Options(_cluster) with { Logger = _log }, Serdes.Utf8, Serdes.Utf8);
        using var cancel = new CancellationTokenSource();
        var late = producer.ProduceAsync("t", "k", "late", cancel.Token);
        await WarnedAsync("t-0: trying again");

        await cancel.CancelAsync();

        await IsCancelledAsync(late);
        _cluster.NextFault = null;
        await IsCancelledAsync(producer.ProduceAsync("t", "k", "unwanted", Cancelled));
        await producer.FlushAsync(Wait.Timeout());
        Assert.Equal(["late"], partition.Values());
    }

    [Fact]
    public async Task A_call_whose_token_is_cancelled_does_nothing()
    {
        ConsumerTests.Fill(_cluster.Create("t")[0], 1, 4);
        await using var admin = new AdminClient(Options);
        await admin.ListTopicsAsync();
        await using var consumer = Start(Options, "assign");
        await Wait.UntilAsync(() => consumer.HighWatermark(First) == 4);

        await IsCancelledAsync(admin.CreateTopicAsync(new NewTopic("u", 1, 1), cancellationToken: Cancelled));
        await IsCancelledAsync(consumer.ReadAsync(Cancelled).AsTask());

        Assert.Single(await admin.ListTopicsAsync());
        Assert.Equal(0, consumer.Position(First));
    }

    [Theory]
    [InlineData(ErrorCode.NetworkException, 59, 1)]
    [InlineData(ErrorCode.NetworkException, 61, 2)]
    [InlineData(ErrorCode.NotCoordinator, 9, 0)]
    [InlineData(ErrorCode.NotCoordinator, 61, 1)]
    public void A_failure_is_a_warning_once_a_minute_and_a_routine_one_only_when_it_lasts(
        ErrorCode error, int seconds, int warnings)
    {
        var clock = new ManualClock();
        var retries = new RetryLog(Options with { TimeProvider = clock });
        for (var i = 0; i < seconds; i++)
        {
            retries.Add("group g", error);
            clock.Advance(1000);
        }

        Assert.Equal(warnings, _log.Of(LogLevel.Warning).Count);
    }

    private static async Task IsCancelledAsync(Task call) =>
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call.WaitAsync(Wait.Limit));

    private static Task<NodeHost> StartWithLoginsAsync(ScratchDirectory scratch) => NodeHost.StartAsync(
        scratch.Path,
        [
            "listeners=SASL_PLAINTEXT://127.0.0.1:0,PLAINTEXT://127.0.0.1:0", "sasl.enabled.mechanisms=PLAIN",
            "listener.name.sasl_plaintext.plain.sasl.jaas.config="
                + JaasLogin.OfPlainUsers([new("root", "right"), new("bob", "right")]),
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:ANONYMOUS;User:root", "group.initial.rebalance.delay.ms=0",
            ScratchDirectory.SmallJournal,
            "offsets.topic.num.partitions=1",
        ]);

    private static ConsumerOptions LoginTo(NodeHost node, string user, string password) =>
        KafkaProperties.ToConsumerOptions(KafkaPropertiesTests.Of(
            $"bootstrap.servers={node.BootstrapServers} group.id=g security.protocol=SASL_PLAINTEXT "
            + $"sasl.mechanism=PLAIN sasl.username={user} sasl.password={password} retry.backoff.max.ms=100"));

    private static Consumer Start(ConsumerOptions options, string way)
    {
        var consumer = new Consumer(options);
        switch (way)
        {
            case "subscribe":
                consumer.Subscribe(["t"]);
                break;
            case "pattern":
                consumer.SubscribePattern("t.*");
                break;
            default:
                consumer.Assign(First, StartPosition.Earliest);
                break;
        }

        return consumer;
    }

    private Task WarnedAsync(string words) =>
        Wait.UntilAsync(() => _log.Of(LogLevel.Warning).Any(line => line.Contains(words)), words);
}
