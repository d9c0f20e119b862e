using System.Net;
using FastLog.Broker.Authorization;
using FastLog.Broker.Configs;
using FastLog.Broker.Forwarding;
using FastLog.Broker.Loggers;
using FastLog.Broker.Requests;
using FastLog.Broker.Tests.Harness;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security;

namespace FastLog.Broker.Tests.Forwarding;

public sealed class ActiveControllerTests : IAsyncLifetime
{
    private const int Here = 1;
    private const int Elsewhere = 2;

    private readonly FakeChannel _channel = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly Deletion _here = new("here");
    private readonly Deletion _elsewhere = new("elsewhere");
    private readonly LocalController _other;
    private int _active = Elsewhere;
    private HandlerHost _host = null!;
    private TestClient _client = null!;

    public ActiveControllerTests() => _other = new LocalController(() => _active == Elsewhere, [_elsewhere]);

    public ValueTask InitializeAsync()
    {
        var local = new LocalController(() => _active == Here, [_here]);
        var controller = new ActiveController(local, _channel, _stopping.Token);
        _host = new HandlerHost(
            new ForwardingHandler<DeleteTopicsRequest, DeleteTopicsResponse>(controller),
            new IncrementalAlterConfigsHandler(new LoggerConfigs(Here, null), controller.AskAsync));
        _client = _host.Connect();
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _host.DisposeAsync();
        _stopping.Dispose();
    }

    [Fact]
    public void On_the_active_controller_a_request_takes_no_detour()
    {
        _active = Here;

        Assert.Equal("here", Delete());
        Assert.Empty(_channel.Asked);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(5)]
    [InlineData(6)]
    public void A_request_goes_to_the_active_controller_and_its_answer_comes_back(short version)
    {
        _channel.Answer = AnswerElsewhere;

        Assert.Equal("elsewhere", Delete(version));

        var envelope = Assert.IsType<EnvelopeRequest>(Assert.Single(_channel.Asked));
        Assert.Equal(IPAddress.Loopback.GetAddressBytes(), envelope.ClientHostAddress.ToArray());
        Assert.Equal(KafkaPrincipal.Anonymous, _elsewhere.AskedBy);
        Assert.Equal(("test", version), (_elsewhere.Header.ClientId, _elsewhere.Header.ApiVersion));
        Assert.Equal(TimeSpan.FromSeconds(7), Assert.Single(_channel.Timeouts));
    }

    [Fact]
    public void Without_a_controller_every_part_of_the_request_has_timed_out()
    {
        var response = _client.Send(Request(6), 6);

        var topic = Assert.Single(response.Responses);
        Assert.Equal(("t", ErrorCode.RequestTimedOut), (topic.Name, topic.ErrorCode));
    }

    [Fact]
    public void Who_is_refused_by_a_controller_that_was_replaced_is_answered_by_the_new_one()
    {
        _active = Here;
        _channel.Answer = AnswerElsewhere;
        _here.Error = ErrorCode.NotController;
        _here.OnAsked = () => _active = Elsewhere;

        Assert.Equal("elsewhere", Delete());
    }

    [Fact]
    public async Task Who_waits_for_a_controller_is_answered_when_the_broker_stops()
    {
        // Otherwise the test would go on inside the handler, and block the thread that has to answer it.
        var asked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _channel.Answer = _ =>
        {
            asked.SetResult();
            return new TaskCompletionSource<IResponse>().Task;
        };
        _client.SendOnly(_client.Frame(Request(6), 6));
        await asked.Task;

        await _stopping.CancelAsync();

        Assert.Equal(
            ErrorCode.NotController,
            _client.Receive<DeleteTopicsResponse>(ApiKey.DeleteTopics, 6).Responses[0].ErrorCode);
    }

    [Theory]
    [InlineData(0, 0, 1_000)]
    [InlineData(8_000, 0, 6_000)]
    [InlineData(8_000, 4_000, 6_000)]
    [InlineData(8_000, 7_000, 8_000)]
    [InlineData(60_000, 0, 15_000)]
    public async Task A_broker_that_does_not_know_a_new_topic_yet_answers_when_the_clients_time_runs_out(
        int timeoutMs, int controllerMs, int answeredAfterMs)
    {
        var clock = new ManualClock();
        var controller = new ActiveController(new LocalController(() => false, []), _channel, _stopping.Token)
        {
            Metadata = new MetadataPublisher("cluster", _ => { }),
            Time = clock,
        };
        var created = new CreateTopicsResponse();
        created.Topics.Add().Name = "t";
        _channel.Answer = _ =>
        {
            clock.Advance(controllerMs);
            return Task.FromResult<IResponse>(created);
        };
        // The node's own request needs no connection, and no authorizer is asked.
        var context = RequestContext.WithoutConnection(
            new RequestHeader(ApiKey.CreateTopics, 7, 1, "client"),
            KafkaPrincipal.Anonymous,
            access: new AccessControl(ApiRights.OfControllers, null!));

        var answer = controller.AskAsync(context.OfThisNode(), new CreateTopicsRequest { TimeoutMs = timeoutMs });

        Assert.False(answer.IsCompleted);
        Assert.True(clock.RunNext(ManualClock.StartMs + 60_000));
        Assert.Equal(answeredAfterMs, clock.NowMs - ManualClock.StartMs);
        Assert.Same(created, await answer);
    }

    [Fact]
    public async Task A_broker_that_turns_out_to_get_no_metadata_stops_waiting_for_it()
    {
        var (clock, isOutOfDate) = (new ManualClock(), false);
        var controller = new ActiveController(new LocalController(() => false, []), _channel, _stopping.Token)
        {
            Metadata = new MetadataPublisher("cluster", _ => { }),
            Time = clock,
            IsOutOfDate = () => isOutOfDate,
        };
        var known = controller.WhenKnownAsync(_ => false);
        Assert.False(known.IsCompleted);

        isOutOfDate = true;
        Assert.True(clock.RunNext(ManualClock.StartMs + 500));

        await known.WaitAsync(Wait.Limit);
    }

    [Fact]
    public void A_client_asks_for_versions_anew_when_the_controller_does_not_know_its_version()
    {
        _channel.Answer = _ => Task.FromResult<IResponse>(
            new EnvelopeResponse { ErrorCode = ErrorCode.UnsupportedVersion });
        _client.SendOnly(_client.Frame(Request(6), 6));

        Assert.True(_client.IsClosedByBroker());
    }

    [Fact]
    public async Task An_envelope_is_refused_as_kafka_refuses_it()
    {
        var header = new RequestHeader(ApiKey.DeleteTopics, 6, 1, "client");
        var good = Envelopes.Wrap(Request(6), header, KafkaPrincipal.Anonymous, IPAddress.Loopback);
        var unknown = Envelopes.Wrap(
            new UnregisterBrokerRequest(),
            new RequestHeader(ApiKey.UnregisterBroker, 0, 1, "client"),
            KafkaPrincipal.Anonymous,
            IPAddress.Loopback);

        Assert.Equal(ErrorCode.None, (await _other.AnswerAsync(good)).ErrorCode);
        Assert.Equal(ErrorCode.InvalidRequest, (await _other.AnswerAsync(unknown)).ErrorCode);
        good.RequestData = good.RequestData[..^3];
        Assert.Equal(ErrorCode.InvalidRequest, (await _other.AnswerAsync(good)).ErrorCode);
        good.RequestData = new byte[] { 0, 20, 0, 99, 0, 0, 0, 1, 0, 0, 0 };
        Assert.Equal(ErrorCode.UnsupportedVersion, (await _other.AnswerAsync(good)).ErrorCode);
        good.RequestPrincipal = null;
        Assert.Equal(ErrorCode.PrincipalDeserializationFailure, (await _other.AnswerAsync(good)).ErrorCode);
        _active = Here;
        var refusal = await _other.AnswerAsync(good);
        Assert.Equal((ErrorCode.NotController, true), (refusal.ErrorCode, refusal.ResponseData is null));
    }

    [Fact]
    public void Levels_of_loggers_stay_with_the_broker_that_is_asked()
    {
        _channel.Answer = request =>
        {
            var opened = Open((EnvelopeRequest)request, out var header);
            return Task.FromResult<IResponse>(
                Envelopes.Answer(opened.ErrorResponse(ErrorCode.PolicyViolation, header.ApiVersion), header));
        };
        var request = new IncrementalAlterConfigsRequest();
        var loggers = request.Resources.Add();
        (loggers.ResourceType, loggers.ResourceName) = ((sbyte)ConfigResourceType.BrokerLogger, "1");
        Assert.Equal(ErrorCode.InvalidRequest, Assert.Single(_client.Send(request, 1).Responses).ErrorCode);
        Assert.Empty(_channel.Asked);

        var topic = request.Resources.Add();
        (topic.ResourceType, topic.ResourceName) = ((sbyte)ConfigResourceType.Topic, "t");
        var responses = _client.Send(request, 1).Responses;

        Assert.Equal(
            [("t", ErrorCode.PolicyViolation), ("1", ErrorCode.InvalidRequest)],
            responses.Select(response => (response.ResourceName, response.ErrorCode)));
    }

    private static IncrementalAlterConfigsRequest Open(EnvelopeRequest envelope, out RequestHeader header)
    {
        var reader = new MessageReader(envelope.RequestData);
        header = RequestHeader.Decode(ref reader);
        var request = new IncrementalAlterConfigsRequest();
        request.Decode(ref reader, header.ApiVersion);
        return request;
    }

    private static DeleteTopicsRequest Request(short version)
    {
        var request = new DeleteTopicsRequest { TimeoutMs = 7_000 };
        if (version >= 6)
        {
            request.Topics.Add().Name = "t";
        }
        else
        {
            request.TopicNames.Add("t");
        }

        return request;
    }

    private async Task<IResponse> AnswerElsewhere(IRequest request) =>
        await _other.AnswerAsync((EnvelopeRequest)request);

    private string? Delete(short version = 6) => _client.Send(Request(version), version).Responses[0].Name;

    /// <summary>Names the controller that was asked.</summary>
    private sealed class Deletion(string name) : RequestHandler<DeleteTopicsRequest, DeleteTopicsResponse>
    {
        public KafkaPrincipal? AskedBy { get; private set; }

        public RequestHeader Header { get; private set; }

        public ErrorCode Error { get; set; }

        public Action OnAsked { get; set; } = () => { };

        internal override async ValueTask<DeleteTopicsResponse> HandleAsync(
            RequestContext context, DeleteTopicsRequest request)
        {
            await Task.Yield();
            OnAsked();
            (AskedBy, Header) = (context.Principal, context.Header);
            var response = new DeleteTopicsResponse();
            var topic = response.Responses.Add();
            (topic.Name, topic.ErrorCode) = (name, Error);
            return response;
        }
    }
}
