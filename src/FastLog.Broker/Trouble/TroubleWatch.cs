using System.Buffers;
using FastLog.Broker.Requests;
using FastLog.Broker.Usage;
using FastLog.Cluster;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;
using Microsoft.Extensions.Logging;

namespace FastLog.Broker.Trouble;

/// <summary>A broker's side of <c>fastlog trouble</c>: it notes who is refused and who is slow. A request that is
/// neither costs a comparison here.</summary>
internal sealed partial class TroubleWatch(
    ClusterNode node, UsageService usage, ILoggerFactory loggers, TimeProvider time) : IRequestWatcher
{
    /// <summary>How long trouble is remembered.</summary>
    public const int KeptMs = 3_600_000;

    private const int SlowMs = 100;
    private const int SlowEntriesMax = 500;

    private readonly long _slowTicks = time.TimestampFrequency * SlowMs / 1000;
    private readonly TroubleTable<Delay, SlowRequest> _slow = new(SlowEntriesMax, row => row.Sample.Spent.Total);
    private readonly RequestLog _log = new(loggers, time);

    public Refusals Refusals { get; } = new(loggers.CreateLogger<Refusals>());

    /// <summary>Notes the errors of an answer that has some. Any thread may call it.</summary>
    /// <param name="connection">Where the request came from.</param>
    /// <param name="answer">The answer.</param>
    /// <param name="isSent">False for a produce with acks=0.</param>
    public void OnErrors(Connection connection, IResponse answer, bool isSent = true)
    {
        // A failed login is noted without the user, also when a client that has logged in does so again.
        if (connection.HasProved && answer.ApiKey is not (ApiKey.SaslHandshake or ApiKey.SaslAuthenticate))
        {
            var collector = Collect(connection, answer.ApiKey, isSent);
            answer.CollectErrors(collector);
            collector.End();
        }
    }

    /// <summary>Notes a request that closes its connection instead of getting an answer. Only the read loop calls it.
    /// </summary>
    public void OnClosing(Connection connection, ApiKey api, ErrorCode error, string reason, ErrorPlace place = default)
    {
        if (connection.HasProved)
        {
            // It may be the first request after the login, and too large to be counted.
            var state = (ConnectionState)connection.State!;
            state.Usage!.Identify(state);
            var collector = Collect(connection, api, isSent: true);
            collector.AddChecked(error, place, $"The connection was closed: {reason}.");
            collector.End();
        }
    }

    /// <summary>Notes a failed login with nothing but its address: people type passwords in place of names, and client
    /// ids often repeat the name.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="error">The error's name.</param>
    /// <param name="message">It has nothing that the client has sent.</param>
    public void OnFailedLogin(Connection connection, string error, string message) => Refusals.Add(
        new(Stranger(connection), "Login", null, new(error, ErrorEffect.Refused)),
        $"{message} The listener is {connection.ListenerName}.",
        count: 1,
        usage.NowMs);

    public void OnHandshakeFailed(Connection connection) => OnFailedLogin(
        connection, "SSL_HANDSHAKE_FAILED", "A certificate was refused, or the client does not speak TLS.");

    public void OnTooLarge(Connection connection, in ReadOnlySequence<byte> head, string reason)
    {
        // A client begins with a short request. Browsers and port scanners only look as if theirs were large.
        var state = (ConnectionState)connection.State!;
        if (state.RequestsCount == 0)
        {
            return;
        }

        var (api, produce) = (state.LastApi, new ProduceRequest());
        var reader = new MessageReader(head);
        try
        {
            var header = RequestHeader.Decode(ref reader);
            api = ApiCatalog.TryGet(header.ApiKey, out var known) ? known.Key : api;
            if (header.ApiKey == (short)ApiKey.Produce && known!.Serves(header.ApiVersion))
            {
                produce.Decode(ref reader, header.ApiVersion);
            }
        }
        catch (ProtocolException)
        {
            // Only the beginning has arrived, which as a rule reaches beyond the first topic's name.
        }

        var place = produce.TopicData.Select(topic => new ErrorPlace(topic.Name, topic.TopicId, null)).FirstOrDefault();
        OnClosing(connection, api, ErrorCode.MessageTooLarge, reason, place);
    }

    public void OnFinished(Connection connection, PendingResponse response)
    {
        if (response.SpentTicks >= _slowTicks)
        {
            NoteSlow(connection, response);
        }

        if (_log.IsOn && response.Header != default)
        {
            _log.Write(connection, ClientOf(connection) ?? Stranger(connection), response);
        }
    }

    private static UsageClient Stranger(Connection connection) =>
        new(UsageClient.NoUser, null, ClientHost.Of(connection.RemoteEndPoint.Address));

    private static UsageClient? ClientOf(Connection connection) =>
        (connection.State as ConnectionState)?.Usage?.Client is { User: not null } client ? client : null;

    private RefusalCollector Collect(Connection connection, ApiKey api, bool isSent) =>
        new(Refusals, node.Image, connection, api) { NowMs = usage.NowMs, IsUnanswered = !isSent };

    // The requests of a login have no client yet. They are left out, since a failed one is delayed on purpose.
    private void NoteSlow(Connection connection, PendingResponse response)
    {
        if (ClientOf(connection) is not { } client || !ApiCatalog.TryGet(response.Header.ApiKey, out var api))
        {
            return;
        }

        var (spent, nowMs) = (response.Spent, usage.NowMs);
        var delay = new Delay(spent.Longest, spent.Longest == RequestPhase.Replicas ? response.FollowerId : null);
        var topic = response.Topic is { } name ? node.Image.FindTopic(name)?.Name : null;
        var sample = new SlowRequest(nowMs, response.RequestBytes, response.ResponseBytes, spent);
        _slow.Add(new(client, api.Key.ToString(), topic, delay), sample, rank: spent.Total, count: 1, nowMs);
    }

    private readonly record struct Delay(RequestPhase Phase, int? FollowerId);

    private readonly record struct SlowRequest(long AtMs, long RequestBytes, long ResponseBytes, PhaseTimes Spent);
}
