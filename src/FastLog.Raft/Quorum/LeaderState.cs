using System.Collections.Immutable;

namespace FastLog.Raft.Quorum;

/// <summary>What a leader knows of its epoch: how far the others are, and who waits for an answer.</summary>
/// <param name="epochStartOffset">Offset of the epoch's first record.</param>
/// <param name="sinceMs">When the epoch began: from then on the voters have time to fetch.</param>
internal sealed class LeaderState(long epochStartOffset, long sinceMs)
{
    private const int ObserverSessionMs = 300_000;

    private readonly Dictionary<ReplicaKey, ReplicaProgress> _replicas = [];
    private readonly long _sinceMs = sinceMs;

    public long EpochStartOffset => epochStartOffset;

    /// <summary>Records below it are committed; -1 until that is known of a record of this epoch. Followers take no
    /// lower one than they had from the leader before.</summary>
    public long HighWatermark { get; set; } = -1;

    /// <summary>Fetches without an answer yet.</summary>
    public List<WaitingFetch> Waiting { get; set; } = [];

    /// <summary>The change of voters under way, or null.</summary>
    public VoterChange? Change { get; set; }

    /// <summary>Whether a replica has fetched in a later epoch.</summary>
    public bool MayBeDeposed { get; set; }

    /// <summary>When voters that do not fetch are told of the epoch.</summary>
    public long NextBeginMs { get; set; } = sinceMs;

    public IEnumerable<KeyValuePair<ReplicaKey, ReplicaProgress>> Replicas => _replicas;

    /// <summary>How far a replica is; null when it never fetched.</summary>
    public ReplicaProgress? Find(VoterSet voters, ReplicaKey replica) =>
        _replicas.GetValueOrDefault(KeyOf(voters, replica));

    public ReplicaProgress GetOrAdd(VoterSet voters, ReplicaKey replica)
    {
        var key = KeyOf(voters, replica);
        if (!_replicas.TryGetValue(key, out var progress))
        {
            progress = new ReplicaProgress();
            _replicas.Add(key, progress);
        }

        return progress;
    }

    /// <summary>The static voters are given their directories; how far they are still counts.</summary>
    public void NameDirectories(VoterSet named)
    {
        foreach (var voter in named.Voters)
        {
            if (_replicas.TryGetValue(new ReplicaKey(voter.Id, Guid.Empty), out var progress))
            {
                // Under both keys, as the record that names the directories may not reach the log.
                _replicas[voter.Key] = progress;
            }
        }
    }

    /// <summary>When a voter last fetched; the begin of the epoch when it never did.</summary>
    public long FetchedMs(VoterSet voters, Voter voter) => Find(voters, voter.Key)?.FetchedMs ?? _sinceMs;

    /// <summary>The other voters, the one with the longest log first.</summary>
    public ImmutableArray<ReplicaKey> OthersByLogEnd(VoterSet voters, int selfId) =>
    [
        .. voters.Voters
            .Where(voter => voter.Id != selfId)
            .OrderByDescending(voter => Find(voters, voter.Key)?.LogEndOffset ?? -1)
            .Select(voter => voter.Key),
    ];

    /// <summary>Forgets observers that have gone.</summary>
    public void ForgetSilent(VoterSet voters, long nowMs)
    {
        foreach (var (key, progress) in _replicas)
        {
            if (nowMs - progress.FetchedMs >= ObserverSessionMs && !voters.Contains(key))
            {
                _replicas.Remove(key);
            }
        }
    }

    /// <summary>The highest value that a majority of the voters has reached.</summary>
    public static long ReachedByMajority(VoterSet voters, Func<Voter, long> value) =>
        voters.Voters.Select(value).OrderDescending().ElementAt(voters.Majority - 1);

    // Static voters are known without their directories: each counts under its voter's key.
    private static ReplicaKey KeyOf(VoterSet voters, ReplicaKey replica) =>
        voters.Find(replica.Id) is { } voter && voter.Key.Matches(replica) ? voter.Key : replica;
}

/// <summary>A fetch that the leader has not answered yet.</summary>
/// <param name="CallerId">Names the request in its answer.</param>
/// <param name="Fetch">What was asked.</param>
/// <param name="DeadlineMs">When it is answered without anything new.</param>
/// <param name="ToldHighWatermark">The high watermark that the replica knows.</param>
internal sealed record WaitingFetch(long CallerId, RaftRequest.Fetch Fetch, long DeadlineMs, long ToldHighWatermark);
