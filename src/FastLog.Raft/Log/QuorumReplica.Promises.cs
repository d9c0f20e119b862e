using System.Collections.Immutable;
using FastLog.Raft.Quorum;
using Microsoft.Extensions.Logging;

namespace FastLog.Raft.Log;

/// <content>Keeps the file of promises in step with the log.</content>
internal sealed partial class QuorumReplica
{
    private VoterSet? _notedVoters;

    private void StoreState(QuorumState state) => _log.WriteBeside(() =>
    {
        var before = _promises.Current;
        if (before.State with { LeaderId = state.LeaderId } == state)
        {
            _promises.Note(before with { State = state });
        }
        else
        {
            _promises.Store(before with { State = state });
        }

        _stateFile.Write(state);
    });

    // Before anybody is told how far the log is durable.
    private void NotePromises()
    {
        var before = _promises.Current;
        var durable = _log.DurableEndOffset;
        var committed = Math.Max(Node.CommittedOffset, _snapshots.Latest?.Offset ?? 0);
        if (Node.Standing != Standing.Whole
            || (before.Standing, before.LogEnd.Offset, before.Committed.Offset, _notedVoters)
                == (Standing.Whole, durable, committed, Node.Voters))
        {
            return;
        }

        _notedVoters = Node.Voters;
        ImmutableArray<int> voters = [.. Node.VoterIds];
        var next = new Promises
        {
            State = before.State,
            LogEnd = _view.EndAt(durable),
            Committed = _view.EndAt(committed),
            Voters = voters,
        };
        if (before.Standing == Standing.Whole && durable >= before.LogEnd.Offset && voters.SequenceEqual(before.Voters))
        {
            _promises.Note(next);
            return;
        }

        _log.WriteBeside(() => _promises.Store(next));
        if (before.Standing == Standing.Lacking)
        {
            _logger.LogInformation("The metadata log has caught up at offset {Offset}: this node votes again", durable);
        }
    }

    // A start must not take the cut for a loss.
    private void Cut(Action cut)
    {
        StoreLogEnd(default);
        cut();
        StoreLogEnd(_view.EndAt(_log.DurableEndOffset));
        _isLogChanged = true;
    }

    private void StoreLogEnd(OffsetAndEpoch end)
    {
        if (_promises.Current is { Standing: Standing.Whole } before)
        {
            _log.WriteBeside(() => _promises.Store(before with { LogEnd = end }));
        }
    }

    private RaftException ToException(RaftOutput.RefuseLeader refusal) => new(
        $"Controller {refusal.LeaderId} leads the metadata quorum and {refusal.Finding}, while this node has records "
        + $"committed up to offset {Node.CommittedOffset}. The controllers have lost metadata, for example through a "
        + "restore from an older backup, so this node keeps its own log. To recover the metadata, stop all nodes, copy "
        + $"the longest {MetadataLog.Partition} of any node to each controller, and remove the controllers' "
        + $"{PromisesFile.FileName}. Or remove {_log.DirectoryPath} to accept the loss. That quarantines newer topics "
        + "and moved partitions, and reuses producer ids, so it can lose acknowledged records");
}
