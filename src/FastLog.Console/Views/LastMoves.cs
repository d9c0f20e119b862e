using FastLog.Client;
using FastLog.Operations.Moves;

namespace FastLog.WebConsole.Views;

/// <summary>The reassignment that a user began last.</summary>
internal sealed record MoveOutcome(bool Running, Reassignment Moves, string? Error = null)
{
    /// <summary>The broker that it cordoned in order to drain it.</summary>
    public int? Cordoned { get; init; }

    /// <summary>The ids that its topics had when it began.</summary>
    public IReadOnlyDictionary<string, Guid> TopicIds { get; init; } = new Dictionary<string, Guid>();

    /// <summary>The partitions whose moves this user took back.</summary>
    public HashSet<TopicAndPartition> Cancelled { get; init; } = [];

    /// <summary>The moves without those whose topic has been replaced by another of the same name.</summary>
    public IEnumerable<PartitionMove> MovesOfTopicsIn(ClusterLayout layout) => Moves.Partitions
        .Where(move => TopicIds.GetValueOrDefault(move.Topic) == layout.TopicIds.GetValueOrDefault(move.Topic));

    public string? ErrorOf(PartitionMove move) =>
        move.Error is not null && Cancelled.Contains(new(move.Topic, move.Partition)) ? "you cancelled it" : move.Error;
}

/// <summary>Each user's last reassignment. It outlasts the login, since the way back is often needed hours later.
/// </summary>
internal sealed class LastMoves
{
    private const int UsersMax = 64;

    private readonly Lock _gate = new();
    private readonly OrderedDictionary<string, MoveOutcome> _byUser = [];

    public MoveOutcome? Of(string user)
    {
        lock (_gate)
        {
            return _byUser.GetValueOrDefault(user);
        }
    }

    /// <summary>Changes a user's entry in one step, and returns what it was.</summary>
    public MoveOutcome? Change(string user, Func<MoveOutcome?, MoveOutcome?> change)
    {
        lock (_gate)
        {
            var before = _byUser.GetValueOrDefault(user);
            var after = change(before);
            _byUser.Remove(user);
            if (after is not null)
            {
                _byUser.Add(user, after);
            }

            if (_byUser.Count > UsersMax && _byUser.FirstOrDefault(one => !one.Value.Running).Key is { } oldest)
            {
                _byUser.Remove(oldest);
            }

            return before;
        }
    }
}
