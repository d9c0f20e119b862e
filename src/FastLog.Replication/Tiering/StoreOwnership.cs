using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Replication.Context;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Stores;

namespace FastLog.Replication.Tiering;

/// <summary>
/// Whether this cluster may change the store. Every write and deletion passes <see cref="ConfirmAsync"/>, which trusts
/// the store's last answer only for a short time, and not at all after a request has failed.
/// </summary>
internal sealed class StoreOwnership
{
    // A late upload only adds an object, so its answer may be as old as the task interval.
    private const int DeleteLeaseMsMax = 1_000;
    private const int IdleIntervalsCount = 10;

    private readonly ReplicationContext _context;
    private readonly WatchedStore _store;
    private readonly ChorePool _pool;
    private readonly MetadataPublisher _metadata;
    private readonly Func<TieringConfig> _config;
    private readonly Chore _chore;
    private volatile Answer? _answer;

    public StoreOwnership(
        ReplicationContext context,
        WatchedStore store,
        ChorePool pool,
        MetadataPublisher metadata,
        Func<TieringConfig> config,
        CancellationToken end)
    {
        (_context, _store, _pool, _metadata, _config) = (context, store, pool, metadata, config);
        _chore = new Chore("Checking which cluster owns the object store", RefreshAsync, end);

        async Task<bool> RefreshAsync()
        {
            await AskAsync(end).ConfigureAwait(false);
            return false;
        }
    }

    /// <summary>What the last restore has left in this cluster's metadata.</summary>
    public StoreClaim Claim => StoreClaim.Parse(
        _metadata.Current.FindConfigs(ConfigResource.AllBrokers)
            .GetValueOrDefault(TieringConfig.ClaimKey)) ?? default;

    public bool IsReadOnly => Claim == StoreClaim.ReadOnly;

    /// <summary>False when it is known that changes are refused.</summary>
    public bool MayChange => !IsReadOnly && Refusal is null;

    /// <summary>Says that another cluster has taken the store over; null unless one has.</summary>
    public string? Refusal => _answer?.Refusal;

    public string? Problem => _chore.Problem;

    private long FailuresCount => Enum.GetValues<StoreRequest>().Sum(_store.FailuresCountOf);

    /// <summary>Asks now and then, so that an idle cluster learns it too.</summary>
    public void Look() => _pool.Offer(
        _chore,
        !IsReadOnly && (_answer is not { } last || last.Claim != Claim
            || (_context.NowMs - last.AskedMs) / IdleIntervalsCount >= _config().TaskIntervalMs));

    /// <exception cref="IOException">This cluster is not the owner, or the store does not tell.</exception>
    public async Task ConfirmAsync(StoreRequest kind, CancellationToken cancellation)
    {
        if (IsReadOnly)
        {
            throw new IOException("this cluster was restored read-only");
        }

        var leaseMs = _config().TaskIntervalMs;
        leaseMs = kind == StoreRequest.Delete ? Math.Min(leaseMs, DeleteLeaseMsMax) : leaseMs;
        var answer = _answer is { } last && (last.Claim, last.FailuresCount) == (Claim, FailuresCount)
            && _context.NowMs - last.AskedMs < leaseMs
                ? last
                : await AskAsync(cancellation).ConfigureAwait(false);
        if (answer.Refusal is { } refusal)
        {
            throw new IOException(refusal);
        }
    }

    private async Task<Answer> AskAsync(CancellationToken cancellation)
    {
        var answer = new Answer(Claim, _context.NowMs, FailuresCount);
        var folderId = _metadata.Current.ClusterFolder!.Id;
        if (await StoreOwners.FindReplacementAsync(_store, folderId, answer.Claim, cancellation)
            .ConfigureAwait(false) is { } mark)
        {
            answer = answer with
            {
                Refusal =
                    "a restored cluster has taken the store over, so this cluster no longer uploads to or deletes from "
                    + "the object store. Stop this cluster; or, if the restored one is permanently gone, "
                    + $"delete the object {mark}",
            };
        }

        // Answers may overtake each other.
        return _answer = _answer is { } known && known.AskedMs > answer.AskedMs ? known : answer;
    }

    private sealed record Answer(StoreClaim Claim, long AskedMs, long FailuresCount, string? Refusal = null);
}
