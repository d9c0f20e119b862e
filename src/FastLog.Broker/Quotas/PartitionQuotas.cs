using FastLog.Broker.Loggers;
using FastLog.Broker.Requests;
using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Security.Quotas;
using TokenBucket = FastLog.Platform.TokenBucket;

namespace FastLog.Broker.Quotas;

/// <summary>
/// Holds clients to <c>controller_mutation_rate</c>: the partitions that they have created, added and deleted. Only the
/// active controller counts, for the whole cluster (KIP-599).
/// </summary>
internal sealed class PartitionQuotas
{
    private readonly QuotasInForce _quotas;
    private readonly TimeProvider _time;
    private readonly QuotaShares<TokenBucket> _buckets;

    public PartitionQuotas(QuotaConfig config, QuotasInForce quotas, TimeProvider time, LimitWarnings warnings)
    {
        _quotas = quotas;
        _time = time;
        var fillMs = config.ControllerWindowsCount * config.ControllerWindowMs;
        _buckets = new(() => new TokenBucket(fillMs), bucket => bucket.IsFull(NowMs), warnings);
    }

    private long NowMs => (long)_time.GetElapsedTime(0).TotalMilliseconds;

    /// <summary>Puts these quotas before a handler that changes partitions.</summary>
    /// <param name="handler">The handler.</param>
    /// <param name="strictVersionMin">From this version on what is too much is refused.</param>
    public RequestHandler<TRequest, TResponse> Before<TRequest, TResponse>(
        RequestHandler<TRequest, TResponse> handler, short strictVersionMin)
        where TRequest : class, IRequest, new()
        where TResponse : class, IResponse =>
        new PartitionQuotaHandler<TRequest, TResponse>(handler, this, strictVersionMin);

    /// <summary>What a request may still change; null for a client without such a quota.</summary>
    /// <param name="context">The request.</param>
    /// <param name="isStrict">Whether what is too much is refused; older clients are only made to wait.</param>
    public PartitionAllowance? For(in RequestContext context, bool isStrict)
    {
        var limit = _quotas.Table.Find(
            QuotaKeys.ControllerMutationRate, context.Principal.Name, context.Header.ClientId ?? "");
        return limit is { } found
            ? new PartitionAllowance(_buckets.Of(found), found.PerSecond, isStrict, () => NowMs)
            : null;
    }
}

/// <summary>What one request may still change of partitions.</summary>
internal sealed class PartitionAllowance(TokenBucket bucket, double perSecond, bool isStrict, Func<long> nowMs)
{
    private bool _isExceeded;

    /// <summary>How long the client is to wait, in milliseconds; 0 when it has kept its quota.</summary>
    public int WaitMs =>
        _isExceeded ? (int)Math.Min(int.MaxValue, Math.Ceiling(bucket.WaitMs(perSecond, nowMs()))) : 0;

    /// <summary>Asks whether so many partitions may be changed, and counts them if so.</summary>
    public bool MayChange(int partitionsCount)
    {
        lock (bucket)
        {
            if (isStrict && bucket.WaitMs(perSecond, nowMs()) > 0)
            {
                _isExceeded = true;
                return false;
            }

            bucket.Take(partitionsCount, perSecond, nowMs());
            _isExceeded |= !isStrict && bucket.WaitMs(perSecond, nowMs()) > 0;
            return true;
        }
    }
}
