using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Protocol.Messages;
using FastLog.Storage;

namespace FastLog.Replication.Mirroring;

/// <content>
/// What the controller is told, and the leader's steps of a switch. Each step follows from the log and the metadata, so
/// any later leader can go on with it.
/// </content>
internal sealed partial class MirroredPartition
{
    private bool _isSealed;
    private string? _switchProblem;
    private string? _sealProblem;

    /// <summary>Does the next step of a switch, if one is due.</summary>
    /// <returns>What the metadata does not show yet; null for nothing.</returns>
    public ReportMirrorsRequest.PartitionData? Advance()
    {
        using (Gate.Enter())
        {
            var recorded = Recorded;
            if (Topic.IsCopying)
            {
                var isEpochDue = _sourceEpoch - recorded.SourceEpoch > PartitionMirror.EpochMargin / 2;
                var keptMs = TombstonesKeptMs ?? Log.Config.DeleteRetentionMs;
                var mark = _fault == MirrorAdvice.Overdue ? _markToAccept
                    : _tombstones.IsToRecord(recorded.Mark, keptMs) ? _tombstones.Passed
                    : null;
                return _fault is not null || isEpochDue || mark is not null ? NewReport(mark) : null;
            }

            // Nothing is copied behind the end that is reported: work that begins later finds the topic switched.
            if (!Log.Writes.IsIdle)
            {
                return null;
            }

            var end = Log.LogEndOffset;
            _switchProblem = Replica.AwaitsStore
                ? "The partition cannot be made writable yet: the broker is still checking which "
                    + "offsets the object store has."
                : Replica.Condition.HoldsProducersBack
                    ? "The partition cannot be made writable yet: damaged records prevent the broker "
                        + "from finding its open transactions."
                : null;
            if (recorded.IsOpen || _switchProblem is not null || partition.HighWatermark < end)
            {
                return null;
            }

            // This leader may have more of the source's records than the one that reported, and none of its markers.
            if (recorded.SwitchOffset < 0
                || (!_isSealed && end != recorded.SwitchOffset && Log.EpochOf(end - 1) < recorded.SwitchEpoch))
            {
                return ReportEnd(end);
            }

            if (_isSealed)
            {
                return NewReport();
            }

            _ = Log.Writes.RunAsync(DiskClass.Commit, () => Seal(end));
            return null;
        }
    }

    private void Seal(long end)
    {
        using (Gate.Enter())
        {
            _sealProblem = end == 0 ? null : Append(new(MirrorBatches.Seal(end, OpenTransactions(), UnixMs)));
            _isSealed = _sealProblem is null;
        }
    }

    private List<ActiveProducer> OpenTransactions() =>
        Log.ActiveProducers().FindAll(producer => producer.CurrentTransactionStartOffset >= 0);

    private ReportMirrorsRequest.PartitionData ReportEnd(long end)
    {
        var report = NewReport();
        report.SwitchOffset = end;
        report.ProducerIdMax = Log.ActiveProducers().Select(producer => producer.ProducerId).Append(-1).Max();
        foreach (var open in OpenTransactions())
        {
            report.Open.Add(new() { ProducerId = open.ProducerId, FirstOffset = open.CurrentTransactionStartOffset });
        }

        return report;
    }

    private ReportMirrorsRequest.PartitionData NewReport(SourceMark? mark = null) => new()
    {
        TopicId = Replica.TopicId,
        PartitionIndex = Replica.Index,
        LeaderEpoch = partition.LeaderEpoch,
        SourceEpoch = _sourceEpoch,
        Fault = _fault,
        MarkOffset = mark?.Offset ?? -1,
        MarkMs = mark?.UnixMs ?? 0,
        IsSealed = _isSealed,
    };
}
