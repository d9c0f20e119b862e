using FastLog.Client;
using FastLog.Operations.Zones;

namespace FastLog.Operations.Moves;

/// <summary>Stays with moves until they are done, and shows how far they are.</summary>
/// <param name="admin">Whom to ask.</param>
/// <param name="display">Shows how far they are; null when nobody looks.</param>
/// <param name="isCancelled">Whether they are taken back: then replicas are back at once, in sync or not.</param>
internal sealed class MoveWatch(AdminClient admin, IMoveDisplay? display, bool isCancelled = false)
{
    private const int PauseMsMin = 50;
    private const int PauseMsMax = 1000;

    /// <summary>So long a broker may not have heard of moves that the controller has begun or ended.</summary>
    private const long LagMsMax = 5_000;

    /// <summary>So long no broker may answer: they may be restarting.</summary>
    private const long SilenceMsMax = 60_000;

    private readonly long _startedAtMs = Environment.TickCount64;
    private readonly Dictionary<TopicAndPartition, long> _seenOngoingAtMs = [];

    /// <summary>Waits.</summary>
    /// <param name="moves">Moves that have begun.</param>
    /// <param name="cancellationToken">Ends the wait, and not the moves.</param>
    /// <returns>The same; those that somebody has called off say so.</returns>
    public async Task<Reassignment> WaitAsync(Reassignment moves, CancellationToken cancellationToken)
    {
        var heardAtMs = _startedAtMs;
        for (var pauseMs = PauseMsMin; ; pauseMs = Math.Min(2 * pauseMs, PauseMsMax))
        {
            try
            {
                if (await LookAsync(moves, cancellationToken).ConfigureAwait(false) is { } ended)
                {
                    return ended;
                }

                heardAtMs = Environment.TickCount64;
            }
            catch (KafkaException) when (Environment.TickCount64 - heardAtMs < SilenceMsMax)
            {
                // Asked again.
            }

            await Task.Delay(pauseMs, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Looks how far the moves are; null while there are some to wait for.</summary>
    private async Task<Reassignment?> LookAsync(Reassignment moves, CancellationToken cancellationToken)
    {
        var ongoing = (await admin.ListPartitionReassignmentsAsync(cancellationToken).ConfigureAwait(false))
            .Select(move => move.Partition).ToHashSet();
        var partitions = await PartitionLookup.FindAllAsync(admin, cancellationToken).ConfigureAwait(false);
        var known = partitions.ToDictionary(item => item.Partition, item => item.Metadata);
        var sorted = await FindSortedAsync(moves, known, cancellationToken).ConfigureAwait(false);
        var nowMs = Environment.TickCount64;
        List<PartitionMove> left = [];
        List<PartitionMove> ended = [];
        foreach (var move in moves.Partitions)
        {
            var key = new TopicAndPartition(move.Topic, move.Partition);
            var isThere = known.TryGetValue(key, out var metadata)
                && (metadata.Replicas.SequenceEqual(move.NewReplicas) || sorted.Contains(key));
            var isDone = isThere && (isCancelled || move.NewReplicas.All(metadata!.Isr.Contains));
            if (ongoing.Contains(key))
            {
                _seenOngoingAtMs[key] = nowMs;
            }

            var mayLag = nowMs - _seenOngoingAtMs.GetValueOrDefault(key, _startedAtMs) < LagMsMax;
            if (move.Error is null && (ongoing.Contains(key) || (!isDone && mayLag)))
            {
                left.Add(move);
            }

            var error = isThere ? null : "someone else reassigned, cancelled or deleted it";
            ended.Add(move with { Error = move.Error ?? error });
        }

        if (left.Count == 0)
        {
            return moves with { Partitions = ended };
        }

        if (display is not null)
        {
            var measured = new Reassignment(true, left).With(
                partitions, await ReplicaSizes.ReadAsync(admin, cancellationToken).ConfigureAwait(false));
            display.Show(nowMs, left.Count, measured.BytesToCopy());
        }

        return null;
    }

    /// <summary>The partitions that are on their new brokers in another order, because the controller sorts the
    /// replicas of a topic that prefers some racks.</summary>
    private async Task<HashSet<TopicAndPartition>> FindSortedAsync(
        Reassignment moves, Dictionary<TopicAndPartition, PartitionMetadata> known, CancellationToken cancellationToken)
    {
        var reordered = (
            from move in moves.Partitions
            let key = new TopicAndPartition(move.Topic, move.Partition)
            let replicas = known.GetValueOrDefault(key)?.Replicas ?? []
            where !replicas.SequenceEqual(move.NewReplicas) && replicas.Order().SequenceEqual(move.NewReplicas.Order())
            select key).ToHashSet();
        if (reordered.Count > 0)
        {
            var topics = reordered.Select(key => key.Topic);
            var preferences = await TopicPreferences.ReadAsync(admin, topics, cancellationToken).ConfigureAwait(false);
            reordered.RemoveWhere(key => !preferences.ContainsKey(key.Topic));
        }

        return reordered;
    }
}
