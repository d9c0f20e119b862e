using System.Runtime.InteropServices;
using FastLog.Records;
using FastLog.Storage.Parts;

namespace FastLog.Storage.Flushing;

/// <summary>
/// Makes logs durable in their own files: it submits all writes together, then all syncs, and then completes the logs.
/// The file system so stores its own records once for all of them. What a roll has left, the sync of the folder and of
/// the older segment, runs beside the other syncs.
/// <para>While the device works, the step holds locks of the files. It takes no lock of a log or the journal meanwhile,
/// since their holders may wait for those files. One thread at a time runs the step of a directory.</para>
/// </summary>
internal sealed class SegmentStep(ILogHome home, DiskBatch batch)
{
    private readonly List<Part> _parts = [];
    private readonly List<(LogCommits Log, DiskRequest Request)> _calls = [];

    /// <param name="commits">Logs whose appends wait. No later step commits them meanwhile.</param>
    /// <param name="catchUps">Logs whose segments are to take over from the journal, which goes on for them.</param>
    /// <exception cref="DiskException">A write or a sync failed; the directory must go offline.</exception>
    public CommitTally Run(List<IScheduledLog> commits, List<IScheduledLog> catchUps)
    {
        CommitTally tally = default;
        try
        {
            foreach (var log in commits)
            {
                if (((LogCommits)log).TryBeginFlush(home, out var flush))
                {
                    Add(flush, isCommit: true, ref tally);
                }
            }

            foreach (var log in catchUps)
            {
                // A log that this step commits needs no catch-up, and its file must not be in a batch twice.
                if (!Has(log) && ((LogCommits)log).TryBeginCatchUp(home, out var flush))
                {
                    Add(flush, isCommit: false, ref tally);
                }
            }

            RunParts(ref tally);
            return tally;
        }
        finally
        {
            Release();
        }
    }

    private bool Has(IScheduledLog log)
    {
        foreach (ref readonly var part in CollectionsMarshal.AsSpan(_parts))
        {
            if (part.Flush.Log == log)
            {
                return true;
            }
        }

        return false;
    }

    private void Add(in PendingFlush flush, bool isCommit, ref CommitTally tally)
    {
        // Retention may have taken the segment away since; then nothing of it is left to sync.
        var newest = flush.Segments[^1];
        var isHeld = flush.HasUnsyncedRecordsIn(newest) && newest.Log.TryAcquire();
        _parts.Add(new Part { Flush = flush, IsCommit = isCommit, Held = isHeld ? newest : null });
        if (_parts.Count == AsyncIo.RequestsMax)
        {
            RunParts(ref tally);
        }
    }

    private void RunParts(ref CommitTally tally)
    {
        Write();
        Sync();
        foreach (ref var part in CollectionsMarshal.AsSpan(_parts))
        {
            if (part.IsCommit)
            {
                part.Flush.Log.CompleteFlush(part.Flush, isInFile: true);
                tally = tally.With(part.Flush);
            }
            else
            {
                part.Flush.Log.CompleteCatchUp(part.Flush);
            }
        }

        // The answers must not wait for the closing of a deleted segment, or for the next parts.
        FollowUp.HandOver();
        Release();
    }

    private void Write()
    {
        try
        {
            foreach (ref var part in CollectionsMarshal.AsSpan(_parts))
            {
                part.Request = part.Held?.Appender.BeginWrite(batch);
            }

            batch.Run();
        }
        finally
        {
            EndRequests(static (segment, request) => segment.EndWrite(request));
            batch.Clear();
        }
    }

    private void Sync()
    {
        try
        {
            foreach (ref var part in CollectionsMarshal.AsSpan(_parts))
            {
                AddWhatRollsLeft(part.Flush);
                part.Request = part.Held?.Appender.BeginSync(batch);
            }

            batch.Run();
            MarkCommittedOrThrow();
        }
        finally
        {
            EndRequests(static (segment, request) => segment.EndSync(request));
            _calls.Clear();
            batch.Clear();
        }
    }

    private void AddWhatRollsLeft(in PendingFlush flush)
    {
        if (flush.HasRolled)
        {
            foreach (var sync in flush.Log.SyncsAfterRolls(flush))
            {
                _calls.Add((flush.Log, batch.Add()));
                _calls[^1].Request.Call(sync);
            }
        }
    }

    private void MarkCommittedOrThrow()
    {
        foreach (ref var part in CollectionsMarshal.AsSpan(_parts))
        {
            part.Flush.IsCommitted = HasSucceeded(part.Flush.Log, part.Request);
            foreach (var (log, request) in _calls)
            {
                part.Flush.IsCommitted &= log != part.Flush.Log || HasSucceeded(log, request);
            }

            if (part.Flush.IsCommitted)
            {
                part.Flush.MarkOlderSegmentsSynced();
            }
        }
    }

    // A log that was deleted has a folder of another name, and nobody waits for it any more.
    private static bool HasSucceeded(LogCommits log, DiskRequest? request) =>
        request?.Failure is { } failure && !log.Set.IsClosed ? throw failure : request?.IsDone != false;

    private void EndRequests(Action<SegmentAppender, DiskRequest> end)
    {
        foreach (ref var part in CollectionsMarshal.AsSpan(_parts))
        {
            if (part.Request is { } request)
            {
                part.Request = null;
                end(part.Held!.Appender, request);
            }
        }
    }

    private void Release()
    {
        foreach (ref readonly var part in CollectionsMarshal.AsSpan(_parts))
        {
            part.Held?.Log.Dispose();
        }

        _parts.Clear();
    }

    private struct Part
    {
        public PendingFlush Flush;
        public bool IsCommit;

        /// <summary>The newest segment, if it has records to sync. The step holds a reference to its files.</summary>
        public LogSegment? Held;

        /// <summary>The write or the sync of that segment that is under way.</summary>
        public DiskRequest? Request;
    }
}
