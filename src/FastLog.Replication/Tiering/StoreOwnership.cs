using FastLog.Configs;
using FastLog.Metadata.Images;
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

    private readonly TieredStorage _tiering;
    private readonly Chore _chore;
    private volatile Answer? _answer;

    public StoreOwnership(TieredStorage tiering, CancellationToken end)
    {
        _tiering = tiering;
        _chore = new Chore("Finding the store's owner", RefreshAsync, end);

        async Task<bool> RefreshAsync()
        {
            await AskAsync(end).ConfigureAwait(false);
            return false;
        }
    }

    /// <summary>What the last restore has left in this cluster's metadata.</summary>
    public StoreClaim Claim => StoreClaim.Parse(
        _tiering.Image.FindConfigs(ConfigResource.AllBrokers).GetValueOrDefault(TieringConfig.ClaimKey)) ?? default;

    public bool IsReadOnly => Claim == StoreClaim.ReadOnly;

    /// <summary>False when it is known that changes are refused.</summary>
    public bool MayChange => !IsReadOnly && Refusal is null;

    /// <summary>Says that another cluster has taken the store over; null unless one has.</summary>
    public string? Refusal => _answer?.Refusal;

    public string? Problem => _chore.Problem;

    private long FailuresCount => Enum.GetValues<StoreRequest>().Sum(_tiering.Store.FailuresCountOf);

    /// <summary>Asks now and then, so that an idle cluster learns it too.</summary>
    public void Look() => _tiering.Followers.Offer(
        _chore,
        !IsReadOnly && (_answer is not { } last || last.Claim != Claim
            || (_tiering.Context.NowMs - last.AskedMs) / IdleIntervalsCount >= _tiering.Config.TaskIntervalMs));

    /// <exception cref="IOException">This cluster is not the owner, or the store does not tell.</exception>
    public async Task ConfirmAsync(StoreRequest kind, CancellationToken cancellation)
    {
        if (IsReadOnly)
        {
            throw new IOException("this cluster was restored read-only");
        }

        var leaseMs = _tiering.Config.TaskIntervalMs;
        leaseMs = kind == StoreRequest.Delete ? Math.Min(leaseMs, DeleteLeaseMsMax) : leaseMs;
        var answer = _answer is { } last && (last.Claim, last.FailuresCount) == (Claim, FailuresCount)
            && _tiering.Context.NowMs - last.AskedMs < leaseMs
                ? last
                : await AskAsync(cancellation).ConfigureAwait(false);
        if (answer.Refusal is { } refusal)
        {
            throw new IOException(refusal);
        }
    }

    private async Task<Answer> AskAsync(CancellationToken cancellation)
    {
        var answer = new Answer(Claim, _tiering.Context.NowMs, FailuresCount);
        var folderId = _tiering.Image.ClusterFolder!.Id;
        if (await StoreOwners.FindReplacementAsync(_tiering.Store, folderId, answer.Claim, cancellation)
            .ConfigureAwait(false) is { } mark)
        {
            answer = answer with
            {
                Refusal = "a restored cluster has taken the store over, so this one uploads and deletes nothing. "
                    + $"Stop this cluster; or, if the other one is gone for good, delete the object {mark}",
            };
        }

        // Answers may overtake each other.
        return _answer = _answer is { } known && known.AskedMs > answer.AskedMs ? known : answer;
    }

    private sealed record Answer(StoreClaim Claim, long AskedMs, long FailuresCount, string? Refusal = null);
}
