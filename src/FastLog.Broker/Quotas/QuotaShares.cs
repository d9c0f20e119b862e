using System.Collections.Concurrent;
using FastLog.Broker.Loggers;
using FastLog.Security.Quotas;

namespace FastLog.Broker.Quotas;

/// <summary>
/// What is counted for each party that shares a limit: a user, a client id, or both. Clients choose their ids, so
/// there are at most <see cref="PartiesMax"/>: when it is full, parties that did nothing of late are forgotten, and if
/// that does not help, all further ones share one count.
/// </summary>
/// <param name="make">Begins to count for a party.</param>
/// <param name="isIdle">Whether a count says nothing any more.</param>
/// <param name="warnings">Is told when parties share a count.</param>
internal sealed class QuotaShares<T>(Func<T> make, Func<T, bool> isIdle, LimitWarnings? warnings = null)
    where T : class
{
    /// <summary>How many parties are told apart.</summary>
    public const int PartiesMax = 10_000;

    // To look at all parties for each new one would cost more than their requests do.
    private const int PartiesPerLook = 100;

    private static readonly string Warning =
        $"A quota has reached its limit of {PartiesMax} users, client ids or addresses that are active at once. "
        + "All further ones share one allowance, so they are throttled sooner";

    private readonly ConcurrentDictionary<(string? User, string? ClientId), T> _parties = new();
    private readonly T _others = make();
    private int _leftOut;

    /// <summary>Changes when parties were forgotten: whoever keeps what <see cref="Of"/> gave asks again.</summary>
    public int Generation { get; private set; }

    /// <summary>All that are counted at present.</summary>
    public IEnumerable<KeyValuePair<(string? User, string? ClientId), T>> All => _parties;

    /// <summary>The count of those who share a limit.</summary>
    public T Of(in QuotaLimit limit)
    {
        var party = (limit.User, limit.ClientId);
        if (_parties.TryGetValue(party, out var known))
        {
            return known;
        }

        lock (_parties)
        {
            if (_parties.Count >= PartiesMax && _leftOut++ % PartiesPerLook == 0)
            {
                Forget();
            }

            if (_parties.Count >= PartiesMax)
            {
                warnings?.Reached(Warning);
                return _others;
            }

            _leftOut = 0;
            return _parties.GetOrAdd(party, _ => make());
        }
    }

    private void Forget()
    {
        foreach (var (party, count) in _parties)
        {
            if (isIdle(count))
            {
                _parties.TryRemove(party, out _);
                Generation++;
            }
        }
    }
}
