using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using FastLog.Platform;
using FastLog.Protocol;

namespace FastLog.Replication.Partitions;

/// <content>
/// Leading and following. A role ends at once. The next one begins when the disk has ended the writes of the one before
/// and has made the <see cref="RoleCuts"/>, which as a rule is at once too.
/// </content>
public sealed partial class ReplicaRegistry
{
    private readonly ConcurrentDictionary<Replica, Task> _betweenRoles = new();
    private readonly RoleCuts _cuts;

    private static void Release(Replica replica, ErrorCode reason)
    {
        replica.Leading?.Fail(reason);
        replica.Following?.Stop(reason);
    }

    private void LeadOrFollow(Replica replica)
    {
        if (!RoleCuts.IsTakenOver(replica) && TryKeepRole(replica))
        {
            return;
        }

        var image = replica.Image;
        replica.Log.Fence(image.LeaderEpoch);
        Release(replica, ErrorCode.NotLeaderOrFollower);
        replica.EndRole();
        if (image.Leader == _nodeId && image.UncleanEpoch == image.LeaderEpoch)
        {
            replica.BeginProbe();
        }

        if (!_isStopped && !_betweenRoles.ContainsKey(replica) && !(replica.Log.Writes.IsIdle && TryBeginRole(replica)))
        {
            _betweenRoles[replica] = NodeEnvironment.Current.Run(() => BeginRoleAsync(replica));
        }
    }

    private bool TryKeepRole(Replica replica)
    {
        // Where a snapshot skipped an epoch, another broker may have led, so what this leader knew does not hold.
        var image = replica.Image;
        if (image.Leader == _nodeId && replica.Leading is { } leading && image.LeaderEpoch <= leading.LeaderEpoch + 1)
        {
            leading.GoOnLeading(_replication?.Context);
            return true;
        }

        if (replica.Following?.LeaderEpoch == image.LeaderEpoch)
        {
            _replication!.Follow(replica);
            return true;
        }

        return false;
    }

    private bool TryBeginRole(Replica replica)
    {
        if (_cuts.AreDue(replica))
        {
            return false;
        }

        if (replica.Image.Leader == _nodeId)
        {
            replica.Lead(new Partition(replica, _logger, _replication?.Context));
        }
        else
        {
            _replication?.Follow(replica);
        }

        return true;
    }

    [SuppressMessage("Design", "CA1031", Justification = "The failure ends the node.")]
    private async Task BeginRoleAsync(Replica replica)
    {
        try
        {
            var (writes, hasFailed) = (replica.Log.Writes, false);
            await writes.RunAsync(DiskClass.Commit, static () => { }).ConfigureAwait(false);
            while (!TryEndWait(replica, hasFailed))
            {
                hasFailed = await writes.RunAsync(DiskClass.Replica, () => IsHosted(replica) && !_cuts.TryMake(replica))
                    .ConfigureAwait(false);
            }

            Retried?.Invoke();
        }
        catch (Exception failure)
        {
            _failed.TrySetResult(failure);
        }
    }

    // False when a cut has to come first.
    private bool TryEndWait(Replica replica, bool hasCutFailed)
    {
        lock (_changes)
        {
            if (!_isStopped && IsHosted(replica) && !TryBeginRole(replica))
            {
                if (!hasCutFailed)
                {
                    return false;
                }

                if (_store.HomeOf(replica.Log.Partition) is { IsOffline: false })
                {
                    _incomplete[replica.TopicId] = 0;
                }
            }

            _betweenRoles.TryRemove(replica, out _);
            return true;
        }
    }
}
