using System.Buffers;
using FastLog.Protocol;
using FastLog.Raft.Quorum;
using FastLog.Records;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Raft.Log;

/// <content>Carries out what the rules want done.</content>
internal sealed partial class QuorumReplica
{
    private long _refusedOffset = -1;

    private void CarryOut(RaftOutput output)
    {
        // The compiler checks an expression for a missing kind of output, and not a statement.
        Action carryOut = output switch
        {
            RaftOutput.StoreState store => () => StoreState(store.State),
            RaftOutput.AppendFetched fetched => () => AppendFetched(fetched.Records),
            RaftOutput.AppendControl append => () => AppendControl(append.Batch),
            RaftOutput.TruncateLog truncate => () => Truncate(truncate.EndOffset),
            RaftOutput.RefuseLeader refusal => throw ToException(refusal),
            RaftOutput.StoreSnapshot part => () => StorePart(part),
            RaftOutput.Send send => () => _peers.Send(send),
            RaftOutput.Answer answer => () => _peers.Answer(answer.CallerId, Complete(answer)),
            RaftOutput.Commit commit => () => _apply(() => _replay.RunTo(commit.HighWatermark)),
            RaftOutput.ChangeLeader change => () => ChangeLeader(new LeaderAndEpoch(change.LeaderId, change.Epoch)),
        };
        carryOut();
    }

    private void ChangeLeader(LeaderAndEpoch leader)
    {
        if (leader.LeaderId == _nodeId)
        {
            // Named to itself, it has all that was committed before.
            CatchUp();
        }

        _apply(() => _follower.OnLeaderChanged(leader));
    }

    private void AppendControl(ControlBatch control)
    {
        var batch = _writer.WriteControl(control, WallClockMs, _log.LogEndOffset);
        Write(batch, control.Epoch, mayUseReserve: true, []);
        _voters.OnBatch(new RecordBatchView(batch.Span), _scratch);
    }

    private void AppendFetched(ReadOnlyMemory<byte> records)
    {
        var end = _log.LogEndOffset;
        var result = _log.Append(
            new ReadOnlySequence<byte>(records), AppendOrigin.Replication, leaderEpoch: 0, mayUseReserve: true);
        // The rules hear of it in any case: they wait for what becomes of the log.
        _isLogChanged = true;
        if (result.Error is AppendError.NoSpace or AppendError.StorageError)
        {
            throw new RaftException($"{_log.DirectoryPath}: append failed with {result.Error}: {result.Message}");
        }

        if (result.Error != AppendError.None)
        {
            if (_refusedOffset != end)
            {
                _refusedOffset = end;
                _logger.LogError(
                    "{Directory}: could not append the quorum leader's records from offset {Offset} on, "
                    + "error {Error}: {Message}",
                    _log.DirectoryPath, end, result.Error, result.Message);
            }

            return;
        }

        for (var rest = records; _log.LogEndOffset > end;)
        {
            RecordBatchHeader.TryRead(rest.Span, out var header);
            _voters.OnBatch(new RecordBatchView(rest.Span[..(int)header.TotalSizeInBytes]), _scratch);
            end = header.NextOffset;
            rest = rest[(int)header.TotalSizeInBytes..];
        }
    }

    private void Truncate(long endOffset)
    {
        _logger.LogInformation(
            "The metadata log diverges from the leader's: truncated from offset {End} to {NewEnd}",
            _log.LogEndOffset,
            endOffset);
        Cut(() => _log.TruncateTo(endOffset));
        _replay.OnTruncated();
        _voters.TruncateTo(_log.LogEndOffset);
    }

    private RaftResponse Complete(RaftOutput.Answer answer)
    {
        if (answer.ReadFrom is not { } from)
        {
            return answer.Response;
        }

        try
        {
            return answer.Response switch
            {
                RaftResponse.Fetch fetch => WithRecords(fetch, from, answer.ReadBytesMax),
                RaftResponse.FetchSnapshot fetch => WithPart(fetch, from, answer.ReadBytesMax),
                _ => answer.Response,
            };
        }
        catch (DiskException failure)
        {
            _logger.LogError(failure, "Could not read the metadata log to answer a fetch from another node");
            return answer.Response with { Error = ErrorCode.UnknownServerError };
        }
    }

    private RaftResponse.Fetch WithRecords(RaftResponse.Fetch response, long from, int bytesMax)
    {
        var found = _log.Read(from, bytesMax, long.MaxValue, atLeastOneBatch: true);
        if (found.Status == ReadStatus.Corrupt && _snapshots.Latest is { } snapshot && snapshot.Offset > from)
        {
            return response with { Snapshot = snapshot };
        }

        if (found.Status == ReadStatus.Corrupt && Node.Voters.Count > 1)
        {
            // While it leads, whoever needs these records gets no further.
            throw new RaftException(
                $"{_log.DirectoryPath} is damaged at offset {from}. "
                + "Start this node again: it then fetches the log from the other controllers");
        }

        if (found.Status != ReadStatus.Ok)
        {
            throw new DiskException("pread", _log.DirectoryPath, DiskException.InputOutputError);
        }

        var records = new byte[found.SizeInBytes];
        found.ReadInto(records);
        return response with { Records = records };
    }

    private RaftResponse.FetchSnapshot WithPart(RaftResponse.FetchSnapshot response, long position, int bytesMax) =>
        _snapshots.SizeOf(response.Snapshot) is not { } size
            ? response with { Error = ErrorCode.SnapshotNotFound }
            : position >= size
                ? response with { Error = ErrorCode.PositionOutOfRange }
                : response with
                {
                    SizeInBytes = size,
                    Bytes = _snapshots.ReadPart(response.Snapshot, position, bytesMax),
                };
}
