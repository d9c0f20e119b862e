using FastLog.Storage.Flushing;
using FastLog.Storage.Parts;

namespace FastLog.Storage.Tests.Fuzz;

/// <summary>A bug that is planted on purpose, to show that the fuzzer would notice it.</summary>
public enum RoundMistake
{
    None,

    /// <summary>A round is acknowledged when its own sync returns, whatever has become of earlier ones.</summary>
    EarlyAnswer,

    /// <summary>The replay takes the rounds behind a torn one.</summary>
    ReplayBeyondHole,
}

/// <summary>
/// Has several rounds of the journal in flight, and does what their threads could do, in any order: it writes a later
/// round first, or inside the sync of another, fails a sync, and cuts the power meanwhile.
/// Logs grow and are cut in between.
/// </summary>
internal sealed class OverlappingRounds(Random random, LogStand stand, FuzzedLog[] logs, RoundMistake mistake)
{
    private readonly List<JournalStep> _inFlight = [];
    private readonly HashSet<JournalStep> _running = [];
    private readonly Lock _order = new();
    private bool _hasFailedSync;

    /// <summary>How often a round was written while an earlier one was not.</summary>
    public int ReorderedCount { get; private set; }

    private SimulatedFileSystem Disk => stand.Simulation!;

    /// <returns>False if a sync has failed, so that the directory must start again.</returns>
    /// <exception cref="SimulatedCrashException">The power is gone.</exception>
    public bool TryStep()
    {
        _inFlight.Clear();
        _running.Clear();
        _hasFailedSync = false;
        var failingCount = random.Next(8) == 0 ? random.Next(4) : -1;
        Disk.StepsToCrash = failingCount < 0 && random.Next(4) == 0 ? random.Next(25) : -1;
        Disk.Fault = (call, path) =>
        {
            var fails = call == "fdatasync" && path == stand.JournalPath && failingCount-- == 0;
            _hasFailedSync |= fails;
            return fails ? DiskException.InputOutputError : 0;
        };
        try
        {
            var mayCut = failingCount < 0;
            for (var i = random.Next(4, 16); i > 0; i--)
            {
                Act(mayCut);
            }

            while (_inFlight.Count > 0)
            {
                End(_inFlight[random.Next(_inFlight.Count)]);
            }

            return true;
        }
        catch (DiskException)
        {
            Assert.True(_hasFailedSync);

            // What the other rounds still acknowledge must survive too.
            _inFlight.ToList().ForEach(step => Record.Exception(() => End(step)));
            return false;
        }
        finally
        {
            (Disk.Fault, Disk.OnSyncing) = (null, null);
        }
    }

    /// <summary>To be called between a crash and the next start.</summary>
    public void AfterCrash()
    {
        if (mistake == RoundMistake.ReplayBeyondHole && Disk.FileExists(stand.JournalPath))
        {
            HideHoles();
        }
    }

    private void Act(bool mayCut)
    {
        switch (random.Next(20))
        {
            case < 10 when _inFlight.Count <= CommitJournal.LanesCount:
                Begin();
                break;
            case < 16:
                RunAny();
                break;
            case < 18 when _inFlight.Count > 0:
                End(_inFlight[random.Next(_inFlight.Count)]);
                break;
            case 18 when mayCut:
                logs[random.Next(logs.Length)].Truncate();
                NoteAcknowledged();
                break;
            default:
                stand.Directory.WriteBehind();
                ThrowIfDown();

                // The journal's summary can meet a failure before the owner of its round does.
                if (stand.Directory.IsOffline)
                {
                    throw new DiskException("fdatasync", stand.JournalPath, DiskException.InputOutputError);
                }

                break;
        }
    }

    private void Begin()
    {
        List<IScheduledLog> chosen = [];
        foreach (var log in logs.OrderBy(_ => random.Next()).Take(1 + random.Next(logs.Length)))
        {
            log.Append();
            NoteAcknowledged();
            chosen.Add(log.Log.Commits);
        }

        var step = new JournalStep(stand.Directory, stand.Directory.Journal, _order);
        if (step.TryBegin(chosen))
        {
            _inFlight.Add(step);
        }
    }

    private void RunAny()
    {
        var planned = _inFlight.FindAll(step => step.Round.State == RoundState.Planned && !_running.Contains(step));
        if (planned.Count == 0)
        {
            return;
        }

        var step = planned[random.Next(planned.Count)];
        ReorderedCount += step == planned[0] ? 0 : 1;
        _running.Add(step);
        Disk.OnSyncing = random.Next(2) == 0 ? null : _ => RunAny();
        stand.Directory.Journal!.Run(step.Round);
        Disk.OnSyncing = null;
        ThrowIfDown();
        if (mistake == RoundMistake.EarlyAnswer && step.Round.State == RoundState.Synced)
        {
            step.Round.Entries.ForEach(
                entry => entry.Log.CompleteFlush(entry.Flush!.Value with { IsCommitted = true }, isInFile: false));
            NoteAcknowledged();
        }
    }

    private void End(JournalStep step)
    {
        _inFlight.Remove(step);
        step.End();
        NoteAcknowledged();
    }

    private void NoteAcknowledged()
    {
        ThrowIfDown();
        foreach (var log in logs)
        {
            log.EndStep();
            log.BeginStep();
        }
    }

    // A round keeps whatever stopped it for its owner.
    private void ThrowIfDown()
    {
        if (Disk.HasStopped)
        {
            throw new SimulatedCrashException();
        }
    }

    // Padding with the missing sequences leaves the replay no hole to stop at.
    private void HideHoles()
    {
        using var file = Disk.Open(stand.JournalPath, FileOpenMode.ReadWrite);
        var journal = new JournalReader(file).Scan();
        var found = journal.Entries.Select(entry => entry.Sequence).ToHashSet();
        var first = journal.Receipts.Select(receipt => receipt.UnsyncedSequence).DefaultIfEmpty(long.MaxValue).Max();
        for (var sequence = first; sequence < found.DefaultIfEmpty().Max(); sequence++)
        {
            if (!found.Contains(sequence))
            {
                var entry = new byte[JournalEntry.SizeOf(0, 0)];
                new JournalEntry(journal.Header.Generation, sequence, JournalEntryKind.Padding, Guid.Empty, 0, 0)
                    .Begin(entry, "", 0);
                JournalEntry.Complete(entry);
                file.Write(file.Length, entry);
            }
        }
    }
}
