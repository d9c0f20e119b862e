using System.Collections.Concurrent;
using FastLog.Protocol;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Repair;

/// <summary>
/// Holds committed batches against those of the other in-sync replicas. This finds what no checksum can: a log that is
/// whole in itself and has other records or epochs. A replica that two others outvote is fetched anew.
/// </summary>
internal sealed class ReplicaComparison(ReplicaRegistry replicas, CopyClient copies, int nodeId, ILogger logger)
{
    private readonly ConcurrentDictionary<Replica, DamageReport> _differing = new();

    /// <summary>The first difference of each replica that no majority decides.</summary>
    public IEnumerable<DamageReport> Reports =>
        _differing.Where(entry => IsHosted(entry.Key)).Select(entry => entry.Value);

    /// <summary>A pass comes to a replica, and will find again what still differs.</summary>
    public void Begin(Replica replica)
    {
        foreach (var known in _differing.Keys.Where(known => known == replica || !IsHosted(known)))
        {
            _differing.TryRemove(known, out _);
        }
    }

    /// <summary>Compares the committed batches that a step has read from an offset on.</summary>
    public async Task CompareAsync(
        Replica replica, long offset, ScrubStep step, HashSet<int> uncompared, CancellationToken cancellation)
    {
        var image = replica.Image;
        if (step.Digest is not { } digest || !image.Isr.Contains(nodeId))
        {
            return;
        }

        List<(int BrokerId, long Digest)> others = [];
        foreach (var brokerId in copies.OthersOf(replica).Where(id => image.Isr.Contains(id)).Except(uncompared))
        {
            var answer = await copies.DigestAsync(brokerId, replica, offset, step.NextOffset, cancellation)
                .ConfigureAwait(false);
            if (answer.Digest == digest)
            {
                return;
            }

            if (answer.Digest is { } other)
            {
                others.Add((brokerId, other));
            }
            else if (answer is { IsUnderstood: false, Kind: not CopyKind.Unknown })
            {
                uncompared.Add(brokerId);
            }
        }

        // An unclean election meanwhile may have replaced committed records.
        if (others.Count > 0 && replica.Image.LeaderEpoch == image.LeaderEpoch)
        {
            Judge(replica, offset, step.NextOffset, others);
        }
    }

    private void Judge(Replica replica, long firstOffset, long endOffset, List<(int BrokerId, long Digest)> others)
    {
        var isOutvoted = others.CountBy(other => other.Digest).Any(votes => votes.Value > 1);
        List<int> brokers = [.. others.Select(other => other.BrokerId)];
        var report = new DamageReport(replica.Log.Partition, firstOffset, endOffset, DamageState.Differing, brokers);
        if (isOutvoted)
        {
            replica.NoteContradiction(firstOffset);
        }
        else if (!_differing.TryAdd(replica, report))
        {
            return;
        }

        logger.LogError(
            ClusterEvents.Of("replicas-differ"),
            "{Partition}: the records at offsets {First} to {Last} differ from those of broker {Brokers}. {Outcome}",
            replica,
            firstOffset,
            endOffset - 1,
            string.Join(" and ", brokers),
            isOutvoted
                ? "This broker fetches its replica again from the leader"
                : "No majority of the replicas agrees, so nothing is changed");
    }

    private bool IsHosted(Replica replica) => replicas.FindReplica(replica.Log.Partition) == replica;
}
