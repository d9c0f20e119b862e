using FastLog.Broker.Loggers;
using FastLog.Broker.Requests;
using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Quotas;

namespace FastLog.Broker.Quotas;

/// <summary>
/// Holds clients to their quotas. What a request did is counted, its answer tells the client how long to wait, and for
/// that long its connection is not read, so that clients that do not heed it, or are too old to know, wait all the same
/// (KIP-219). Nodes of the cluster have no quotas.
/// </summary>
public sealed class ClientQuotas
{
    private const short AddPartitionsByBrokersVersionMin = 4;

    private readonly TimeProvider _time;
    private readonly QuotaConfig _config;
    private readonly QuotasInForce _quotas;
    private readonly QuotaShares<QuotaMeter> _produces;
    private readonly QuotaShares<QuotaMeter> _fetches;
    private readonly QuotaShares<QuotaMeter> _requests;

    public ClientQuotas(QuotaConfig config, QuotasInForce quotas, TimeProvider time, LimitWarnings warnings)
    {
        _time = time;
        _config = config;
        _quotas = quotas;
        _produces = Shares(warnings);
        _fetches = Shares(warnings);
        _requests = Shares(warnings);
    }

    /// <summary>Whether any client has a quota: all that is asked for a request while none has.</summary>
    public bool AreSet => _quotas.Table.HasClients;

    private long NowMs => (long)_time.GetElapsedTime(0).TotalMilliseconds;

    /// <summary>Whether a request has no quota: only nodes of the cluster send it, or whoever connects, as nodes do,
    /// begins with it. Who has not logged in yet must not use up what others have.</summary>
    public static bool AreNotFor(ConnectionState state, in RequestHeader header) => (ApiKey)header.ApiKey switch
    {
        ApiKey.ApiVersions or ApiKey.SaslHandshake or ApiKey.SaslAuthenticate or ApiKey.WriteTxnMarkers => true,
        ApiKey.ActFor => true,
        ApiKey.AddPartitionsToTxn => header.ApiVersion >= AddPartitionsByBrokersVersionMin,
        _ => state.Gate is { Principal: null },
    };

    /// <summary>Has a request handled, and counts what it takes.</summary>
    /// <param name="handler">Its handler.</param>
    /// <param name="context">The request.</param>
    /// <param name="bytes">Its size.</param>
    /// <param name="body">What the handler is to decode.</param>
    public void Handle(RequestHandler handler, in RequestContext context, long bytes, ref MessageReader body)
    {
        if (context.HasNoQuota || MetersOf(context) is not { } meters)
        {
            handler.Handle(context, ref body);
            return;
        }

        if (handler.ApiKey == ApiKey.Produce && meters.Produce is { } produce)
        {
            // Muted here as well: with acks=0 there is no answer.
            var nowMs = NowMs;
            produce.Meter.Add(bytes, nowMs);
            Mute(context, Throttle(produce.Meter, produce.Meter.WaitMs(produce.PerSecond, nowMs)));
        }

        if (meters.Request is not { } request)
        {
            handler.Handle(context, ref body);
            return;
        }

        context.Connection.IsSendTimed = true;
        request.Meter.Add(HandlingTime.PercentOf(context.Connection.TakeSendTime()), NowMs);
        HandlingTime.Begin(request.Meter, _time);
        try
        {
            handler.Handle(context, ref body);
            HandlingTime.Count(_time, NowMs);
        }
        finally
        {
            HandlingTime.End();
        }
    }

    /// <summary>Asks whether records may leave now, and counts them if so.</summary>
    /// <param name="context">The fetch.</param>
    /// <param name="bytes">How many bytes of records there are.</param>
    /// <returns>0, or after how many milliseconds the client is to ask again: it gets nothing now.</returns>
    public int TryFetch(in RequestContext context, long bytes)
    {
        if (bytes == 0 || context.HasNoQuota || MetersOf(context)?.Fetch is not { } fetch)
        {
            return 0;
        }

        return Throttle(fetch.Meter, fetch.Meter.TryAdd(bytes, fetch.PerSecond, NowMs));
    }

    /// <summary>Counts records that leave in any case, since they are locked for the client.</summary>
    /// <returns>How many milliseconds it is to wait after them.</returns>
    public int CountFetched(in RequestContext context, long bytes)
    {
        if (bytes == 0 || context.HasNoQuota || MetersOf(context)?.Fetch is not { } fetch)
        {
            return 0;
        }

        var nowMs = NowMs;
        fetch.Meter.Add(bytes, nowMs);
        return Throttle(fetch.Meter, fetch.Meter.WaitMs(fetch.PerSecond, nowMs));
    }

    /// <summary>How many bytes a fetch may ask for: no more than the client may have in a whole window.</summary>
    public int FetchBytesMax(in RequestContext context, int bytesMax) =>
        !context.HasNoQuota && MetersOf(context)?.Fetch is { } fetch
            ? (int)Math.Min(bytesMax, fetch.PerSecond * Math.Max(1, _config.WindowsCount - 1) * _config.WindowMs / 1000)
            : bytesMax;

    /// <summary>Tells in an answer how long the client is to wait, and does not read its connection
    /// meanwhile.</summary>
    public void Throttle(in RequestContext context, IResponse answer)
    {
        if (context.HasNoQuota || MetersOf(context) is not { } meters)
        {
            return;
        }

        // It may say something already: of a fetch that gets nothing, or what the controller said.
        var waitMs = answer.ThrottleTimeMs;
        var nowMs = NowMs;
        if (answer is ProduceResponse && meters.Produce is { } produce)
        {
            waitMs = Math.Max(waitMs, Bound(produce.Meter.WaitMs(produce.PerSecond, nowMs)));
        }

        if (meters.Request is { } request)
        {
            HandlingTime.Count(_time, nowMs);
            // A request that took long is over: to wait longer than a sample would help nobody.
            var ofTime = Math.Min(request.Meter.WaitMs(request.PerSecond, nowMs), _config.WindowMs);
            waitMs = Math.Max(waitMs, Throttle(request.Meter, ofTime));
        }

        if (waitMs > 0)
        {
            answer.ThrottleTimeMs = waitMs;
            Mute(context, waitMs);
        }
    }

    /// <summary>Those who were throttled of late, by what and who they are.</summary>
    public IEnumerable<(string Type, string? User, string? ClientId, QuotaMeter Meter)> Throttled() =>
        from kind in new[] { ("Produce", _produces), ("Fetch", _fetches), ("Request", _requests) }
        from party in kind.Item2.All
        where party.Value.ThrottledCount > 0
        select (kind.Item1, party.Key.User, party.Key.ClientId, party.Value);

    /// <summary>How much one of them does a second.</summary>
    public double RateOf(QuotaMeter meter) => meter.PerSecond(NowMs);

    private static int Throttle(QuotaMeter meter, double waitMs)
    {
        var wholeMs = Bound(waitMs);
        if (wholeMs > 0)
        {
            meter.CountThrottled(wholeMs);
        }

        return wholeMs;
    }

    // A REST proxy makes its caller wait itself, and meanwhile uses the connection for other callers.
    private static void Mute(in RequestContext context, int waitMs)
    {
        if (context.State.Guest is null)
        {
            context.Connection.Mute(TimeSpan.FromMilliseconds(waitMs));
        }
    }

    private static int Bound(double waitMs) => (int)Math.Min(int.MaxValue, Math.Ceiling(waitMs));

    private ClientMeters? MetersOf(in RequestContext context)
    {
        if (_quotas.Table is not { HasClients: true } table)
        {
            return null;
        }

        var state = context.State;
        var (user, clientId) = (context.Principal.Name, context.Header.ClientId ?? "");
        var generation = _produces.Generation + _fetches.Generation + _requests.Generation;
        if (state.Meters is { } last && ReferenceEquals(last.Table, table) && last.Generation == generation
            && last.User == user && last.ClientId == clientId)
        {
            return last;
        }

        return state.Meters = new ClientMeters(
            table,
            generation,
            user,
            clientId,
            Find(_produces, QuotaKeys.ProducerByteRate),
            Find(_fetches, QuotaKeys.ConsumerByteRate),
            Find(_requests, QuotaKeys.RequestPercentage));

        LimitedMeter? Find(QuotaShares<QuotaMeter> shares, string key) =>
            table.Find(key, user, clientId) is { } limit ? new LimitedMeter(shares.Of(limit), limit.PerSecond) : null;
    }

    private QuotaShares<QuotaMeter> Shares(LimitWarnings warnings) => new(
        () => new QuotaMeter(_config.WindowsCount, _config.WindowMs), meter => meter.PerSecond(NowMs) <= 0, warnings);
}
