using FastLog.Raft.Quorum;
using FastLog.Records;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Raft.Log;

/// <content>Snapshots: made here, or fetched from the leader by a node that was left behind.</content>
internal sealed partial class QuorumReplica
{
    /// <summary>Begins a snapshot.</summary>
    /// <returns>Writes it, on whatever thread; <see cref="KeepSnapshot"/> is to follow. Null when there is one as
    /// new.</returns>
    internal Action? PrepareSnapshot(OffsetAndEpoch end, IReadOnlyList<ReadOnlyMemory<byte>> values)
    {
        Invariant.Check(end.Offset <= Node.HighWatermark, "only what is committed goes into a snapshot");
        if (_snapshots.Latest is { } latest && latest.Offset >= end.Offset)
        {
            return null;
        }

        var (voters, kraftVersion) = _voters.At(end.Offset);
        var nowMs = WallClockMs;
        return () =>
        {
            try
            {
                _snapshots.WritePart(end, file => SnapshotWriter.Write(file, end, voters, kraftVersion, values, nowMs));
            }
            catch (DiskException)
            {
                _snapshots.Abandon(end);
                throw;
            }
        };
    }

    /// <summary>A snapshot was written: from now on it counts.</summary>
    internal void KeepSnapshot(OffsetAndEpoch end)
    {
        _log.WriteBeside(() => _snapshots.Complete(end));
        _logger.LogInformation(
            "Metadata snapshot up to offset {Offset}: {Bytes} bytes", end.Offset, _snapshots.SizeOf(end));
        RemoveOld();
    }

    // As Kafka: the log goes back to the oldest snapshot, so that a follower a little behind needs none.
    private void RemoveOld()
    {
        while (_snapshots.All.Count > 1 && IsPast(_snapshots.All[0]))
        {
            _log.AdvanceLogStart(Math.Max(_log.LogStartOffset, _snapshots.All[1].Offset));
            _snapshots.RemoveOldest();
        }
    }

    private bool IsPast(OffsetAndEpoch snapshot) =>
        snapshot.Offset < _log.LogStartOffset
        || (Retention.MsMax >= 0 && WallClockMs - _snapshots.WrittenMsOf(snapshot) > Retention.MsMax)
        || (Retention.BytesMax >= 0
            && _log.SizeInBytes + _snapshots.All.Sum(one => _snapshots.SizeOf(one) ?? 0) > Retention.BytesMax);

    private void StorePart(RaftOutput.StoreSnapshot part)
    {
        _log.WriteBeside(() => _snapshots.WritePart(
            part.Snapshot,
            file =>
            {
                file.Write(part.Position, part.Bytes.Span);
                if (part.IsLast)
                {
                    file.FlushData();
                }
            },
            isFirst: part.Position == 0));
        if (part.IsLast)
        {
            _isLogChanged = true;
            Install(part.Snapshot);
        }
    }

    private void Install(OffsetAndEpoch end)
    {
        MetadataSnapshot whole;
        try
        {
            whole = _snapshots.ReadNew(end);
        }
        catch (RaftException damage)
        {
            // The log is as before, so the rules fetch it once more.
            _logger.LogError(damage, "The leader's metadata snapshot arrived damaged");
            _snapshots.Abandon(end);
            return;
        }

        _logger.LogInformation(
            "The leader's metadata log does not reach back to offset {End}: continuing from its snapshot at {Offset}",
            _log.LogEndOffset,
            end.Offset);
        Cut(() =>
        {
            if (_log.LogEndOffset >= end.Offset && _view.EndAt(end.Offset) != end)
            {
                // After a crash on the way, records that part from the snapshot must not be taken to follow it.
                _log.TruncateTo(end.Offset - 1);
            }

            _snapshots.Complete(end);
            _replay.Leave(end.Offset);
            _log.TruncateFullyAndStartAt(end.Offset);
        });
        _log.AssignEpoch(end.Epoch, end.Offset);
        _voters.StartFrom(whole);
        _apply(() => _replay.Restart(whole));
        RemoveOld();
    }
}
