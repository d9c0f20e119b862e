using FastLog.Storage.Tests.Fuzz;
using Microsoft.Extensions.Logging;

namespace FastLog.Storage.Tests;

/// <summary>
/// Random operations on the logs of one directory over the simulated disk, each compared with a model. One seed, one
/// history: no thread but the test's own touches the logs.
/// </summary>
internal sealed class LogFuzz
{
    private const int LogsMax = 4;
    private const int StepsPerJournalDamage = 100;
    private const int IdleMs = 5_000;
    private const int StepsPerFailingCall = 12;

    private readonly Random _random;
    private readonly LogStand _stand;
    private readonly FuzzedLog[] _logs;
    private readonly JournalDamage _journalDamage;
    private readonly RecordingLogger _logger = new();
    private readonly Queue<string> _trail = new();
    private readonly int _stepsPerCrash;
    private readonly bool _isCompacted;
    private readonly bool _isPlanned;
    private readonly FailingCalls _failing;

    public LogFuzz(
        int seed, long flushMessages, bool isPlanned = false, bool takesSnapshots = false,
        RoundMistake? overlaps = null, bool clearsJournal = false)
    {
        _random = new Random(seed);
        _isPlanned = isPlanned;
        _logs = new FuzzedLog[1 + _random.Next(LogsMax)];
        _isCompacted = _random.Next(3) == 0;
        LogConfig config = new()
        {
            IsCompacted = _isCompacted,
            SegmentBytes = 1000 + _random.Next(1 << (10 + _random.Next(6))),
            IndexIntervalBytes = _random.Next(600),
            SegmentIndexBytes = 10_000,
            FileDeleteDelayMs = 100,
            FlushMessages = flushMessages,
        };
        // Some machines hardly ever stop: only there the journal comes round before a crash looks at it.
        _stepsPerCrash = _random.Next(3) == 0 ? 400 : 25;
        // Sometimes no journal; sometimes one so small that not every round fits.
        int journalBytes = _random.Next(5) == 0 ? 0 : 1000 + _random.Next(1 << (10 + _random.Next(5)));
        // Rounds overlap only until the journal changes its half.
        journalBytes += overlaps is null ? 0 : seed % 4 == 0 ? 8_000 : 80_000;
        var options = FuzzedOptions.Of(seed, _random, journalBytes, isPlanned, takesSnapshots);
        _stand = new LogStand(seed: seed, config: config, logs: _logs.Length, options: options, logger: _logger);
        // These logs change between direct writes and the page cache all the time. A write that is cut within a batch's
        // last bytes would then often end in the zeros of a direct write, where no start can tell it from damage.
        Disk.CutWriteUnitBytes = isPlanned ? 512 : 1;
        // The others meet that limit of RECOVERY.md now and then, in the last 16 bytes of a write.
        Disk.CutOverZerosBytesMin = isPlanned ? 0 : 16;
        _failing = new FailingCalls(_random, Disk) { OnThrown = NoteFailedCall };
        for (int i = 0; i < _logs.Length; i++)
            _logs[i] = new FuzzedLog(_random, _stand, i, _failing);
        _journalDamage = new JournalDamage(new Random(seed), _stand, _logs);
        Snapshots = takesSnapshots ? new SnapshotSteps(_random, _stand, _logs) : null;
        Rounds = overlaps is { } mistake ? new OverlappingRounds(_random, _stand, _logs, mistake) : null;
        Clearing = clearsJournal ? new ClearingSteps(_random, _stand) : null;
    }

    /// <summary>Null in a history without such steps.</summary>
    public ClearingSteps? Clearing { get; }

    /// <summary>Null in a history without such steps.</summary>
    public OverlappingRounds? Rounds { get; }

    /// <summary>Null in a history without such steps.</summary>
    public SnapshotSteps? Snapshots { get; }

    public Dictionary<string, int> Counts { get; } = [];

    /// <summary>The steps before which the planner had lately saved bytes.</summary>
    public int SavingStepsCount { get; private set; }

    /// <summary>The last steps, for whoever reads a failure.</summary>
    public string Trail => string.Join(" ", _trail);

    private SimulatedFileSystem Disk => _stand.Simulation!;

    private FuzzedLog Any => _logs[_random.Next(_logs.Length)];

    public async Task Run(int operations)
    {
        for (int i = 0; i < operations; i++)
        {
            PassTime(_random.Next(50));
            Array.ForEach(_logs, log => log.BeginStep());
            bool stopsInside = _random.Next(2 * _stepsPerCrash) == 0;
            if (stopsInside)
                Disk.StepsToCrash = _random.Next(12);
            try
            {
                if (!stopsInside && _random.Next(_stepsPerCrash) == 0)
                    await Stop();
                else if (Clearing is not null && _random.Next(6) == 0)
                    Do("clear journal", _random.Next(8) == 0 ? Clearing.Finish : Clearing.StepOrCrash);
                else if (Rounds is not null && _random.Next(4) == 0)
                    Do("rounds in flight", OverlapRounds);
                else if (Snapshots is not null && _random.Next(3) == 0)
                    Do("transact or snapshot", Snapshots.Step);
                else
                    Step(_random.Next(100));
                Disk.StepsToCrash = -1;
            }
            catch (SimulatedCrashException)
            {
                Count("crash inside");
                Recover(() => Disk.Crash());
            }
            Array.ForEach(_logs, log => log.EndStep());
            if (i % StepsPerJournalDamage == 0 && Disk.DirectoryExists(_stand.GuardPath))
            {
                Do("journal damage", _journalDamage.Check);
            }
        }
        Array.ForEach(_logs, log => log.VerifyAll());
    }

    /// <summary>Instead of crashes inside the steps, single calls fail: in them, in starts and in stops.</summary>
    public async Task RunWithFailingCalls(int operations)
    {
        for (int i = 0; i < operations; i++)
        {
            PassTime(_random.Next(50));
            Array.ForEach(_logs, log => log.BeginStep());
            if (_random.Next(_stepsPerCrash) == 0)
                await StopWithFailingCall();
            else
                StepWithFailingCall();
            Array.ForEach(_logs, log => log.EndStep());
        }
        Array.ForEach(_logs, log => log.VerifyAll());
    }

    private void StepWithFailingCall()
    {
        // Appends and reads are most steps, but the others make most kinds of calls.
        bool isRare = _random.Next(StepsPerFailingCall) == 0;
        if (isRare || _random.Next(4) == 0)
            _failing.Arm(callsMax: 6);
        bool hasFailed = !TryWhileFailing(() =>
        {
            if (Clearing is not null && _random.Next(6) == 0)
                Do("clear journal", Clearing.Step);
            else if (Snapshots is not null && _random.Next(3) == 0)
                Do("transact or snapshot", Snapshots.Step);
            else
                Step(isRare ? _random.Next(83, 97) : _random.Next(97));
        });
        if (_stand.Directory.IsOffline)
        {
            Count("stopped by a failed call");
            Assert.Equal(AppendError.StorageError, _stand.Append().Error);
            RestartWithFailingCall();
        }
        else if (hasFailed)
        {
            Count("undone after a failed call");
            Array.ForEach(_logs, log => log.VerifyDoneOrUndone());
        }
    }

    private async Task StopWithFailingCall()
    {
        if (_random.Next(2) == 0)
        {
            Count("stop");
            _failing.Arm(callsMax: 20);
            var failure = await Record.ExceptionAsync(async () => await _stand.Directory.DisposeAsync());
            Assert.True(failure is null || failure == _failing.Thrown, $"{failure}");
            _failing.Forget();
        }
        RestartWithFailingCall();
    }

    // A start that has succeeded must hold all that was promised, whatever error it met.
    private void RestartWithFailingCall()
    {
        do
        {
            bool isKilled = _random.Next(2) == 0;
            Do(isKilled ? "kill" : "power cut", isKilled ? Disk.Kill : () => Disk.Crash());
            if (_random.Next(4) > 0)
                _failing.Arm(callsMax: 60);
        }
        while (!TryWhileFailing(_stand.Start) || _stand.Directory.IsOffline);
        VerifyRecovered();
    }

    private bool TryWhileFailing(Action operation)
    {
        try
        {
            operation();
            Assert.True(_failing.Thrown is not null || !_stand.Directory.IsOffline, "offline without a failure");
            return true;
        }
        catch (Exception failure) when (_failing.Thrown is not null
            && failure is IOException or OutOfMemoryException or LogUnavailableException or CheckpointFormatException)
        {
            return false;
        }
        finally
        {
            _failing.Forget();
        }
    }

    private void NoteFailedCall(string call, string description)
    {
        Count("failed " + call);
        Note(description);
    }

    private void Step(int choice)
    {
        switch (choice)
        {
            case < 40:
                Do("append", log => log.Append());
                break;
            case < 46:
                Do("replicate", log => log.AppendReplicated());
                break;
            case < 49:
                Do("duplicate", log => log.SendAgain());
                break;
            case < 65:
                Do("read", log => log.Read());
                break;
            case < 67:
                Do("write behind", () => WriteBehind(afterMs: _random.Next(2) * IdleMs));
                break;
            case < 72:
                Do("append inside a flush", AppendInsideFlush);
                break;
            case < 83:
                Do("flush", _stand.Flush);
                break;
            case < 84:
                Do("catch up", _stand.Directory.RunCatchUp);
                break;
            case < 86:
                Do("roll", log => log.Log.Roll());
                break;
            case < 91:
                Do("truncate", log => log.Truncate());
                break;
            case < 94:
                Do("advance start", log => log.AdvanceStart());
                break;
            case < 95:
                Do(_isCompacted ? "compact" : "retain", _isCompacted ? log => log.Compact() : log => log.Retain());
                break;
            case < 96:
                Do("checkpoint", _stand.Directory.CheckpointRecoveryPoints);
                break;
            case < 97:
                Do("remove files", RemoveFiles);
                break;
            default:
                Do("full disk", AppendToFullDisk);
                break;
        }
    }

    private async Task Stop()
    {
        switch (_random.Next(10))
        {
            case > 7:
                await Damage();
                break;
            case 0:
                Do("failing disk", FailAndRestart);
                break;
            case < 3:
                await RestartCleanly();
                break;
            case < 4:
                Do("kill", Kill);
                break;
            default:
                Do("power cut", () => Recover(() => Disk.Crash()));
                break;
        }
    }

    /// <summary>What was acknowledged survives the process, also without a sync.</summary>
    private void Kill()
    {
        long[] acknowledged = Array.ConvertAll(_logs, log => log.Log.DurableEndOffset);
        int powerCutsCount = Counts.GetValueOrDefault("crash in recovery");
        Recover(Disk.Kill);
        if (powerCutsCount == Counts.GetValueOrDefault("crash in recovery"))
            Assert.All(_logs, (log, i) => Assert.InRange(acknowledged[i], 0, log.Log.LogEndOffset));
    }

    private void OverlapRounds()
    {
        if (!Rounds!.TryStep())
            Do("failed round", () => Recover(_random.Next(2) == 0 ? Disk.Kill : () => Disk.Crash()));
    }

    private void AppendInsideFlush(FuzzedLog log)
    {
        Disk.OnSynced = () =>
        {
            Disk.OnSynced = null;
            log.Append();
        };
        try
        {
            _stand.Flush();
        }
        finally
        {
            Disk.OnSynced = null;
        }
    }

    private void RemoveFiles()
    {
        _stand.Clock.NowMs += 200;
        _stand.Directory.Space.Removal.RemoveDue();
    }

    private void WriteBehind(int afterMs)
    {
        _stand.Clock.NowMs += afterMs;
        _stand.Directory.WriteBehind();
        var cache = _stand.Log.Set.Store.Resources.TailCache;
        for (var i = 0; i < 4; i++)
        {
            cache?.TryGrowLookback();
        }
        _stand.Directory.RunWriteback();
    }

    private void AppendToFullDisk()
    {
        FuzzedLog log = Any;
        // A log that gathers has space reserved, and would take the append. One that is written seldom rests later.
        do WriteBehind(IdleMs);
        while (log.Log.Gathering.IsGathering);

        // This disk counts bytes and not blocks, so even the rest of the file's last block is space to give back.
        _stand.Directory.Guarded(() => log.Log.Set.RunLocked(() =>
        {
            using var held = log.Log.Set.Segments[^1].Log.Acquire();
            log.Log.Set.Segments[^1].Appender.Trim();
        }));
        Disk.CapacityBytes = Disk.UsedBytes() + _random.Next(60);
        log.AppendRefused();
        if (_stand.DirectoryOptions.SpaceReserveBytes > 0)
            log.AdvanceStart();
        Disk.CapacityBytes = long.MaxValue;
        Assert.False(_stand.Directory.IsOffline);
        _stand.Directory.Space.KeepReserve();
        log.Append();
    }

    /// <summary>The device fails a write or a sync: the directory takes nothing more, and a restart finds what was durable.</summary>
    private void FailAndRestart()
    {
        string call = _random.Next(2) == 0 ? "pwrite" : "fdatasync";
        Disk.Fault = (step, _) => step == call ? DiskException.InputOutputError : 0;
        FuzzedLog log = Any;
        log.Append();
        _stand.Directory.Flusher.Enqueue(log.Log.Commits);
        _stand.Flush();
        Assert.True(_stand.Directory.IsOffline, $"offline after a failed {call}");
        Assert.Equal(AppendError.StorageError, _stand.Append().Error);
        Assert.Equal(ReadStatus.StorageError, log.Log.Read(log.Log.LogStartOffset, 100, long.MaxValue, true).Status);
        Disk.Fault = null;
        // Without a reboot, the page cache still shows what the failed sync lost.
        Recover(_random.Next(2) == 0 ? Disk.Kill : () => Disk.Crash());
    }

    private async Task RestartCleanly()
    {
        Count("restart");
        await _stand.RestartCleanly();
        Assert.True(_stand.Directory.WasCleanShutdown);
        Array.ForEach(_logs, log => log.VerifyRestart());
    }

    private async Task Damage()
    {
        FuzzedLog log = Any;
        if (log.Model.Batches.Count == 0)
            return;
        Count("damage");
        await log.Damage();
        Array.ForEach(_logs, log => log.VerifyRestart());
    }

    private void Recover(Action crash)
    {
        crash();
        Disk.Fault = null;
        Disk.CapacityBytes = long.MaxValue;
        Snapshots?.Damage();
        Rounds?.AfterCrash();
        while (!TryStart())
            Count("crash in recovery");
        Snapshots?.NoteStart();
        VerifyRecovered();
    }

    private void VerifyRecovered()
    {
        Array.ForEach(_logs, log => log.VerifyRecovered());
        Assert.DoesNotContain(_logger.Of(LogLevel.Error), line => line.Contains("may lack", StringComparison.Ordinal));
        _logger.Clear();
    }

    private bool TryStart()
    {
        if (_random.Next(4) == 0)
            Disk.StepsToCrash = _random.Next(8 * _logs.Length);
        try
        {
            _stand.Start();
            Disk.StepsToCrash = -1;
            return true;
        }
        catch (SimulatedCrashException)
        {
            Disk.Crash();
            return false;
        }
    }

    private void Do(string name, Action<FuzzedLog> operation)
    {
        FuzzedLog log = Any;
        Note(log.ToString());
        Do(name, () => operation(log));
    }

    private void Do(string name, Action operation)
    {
        Count(name);
        operation();
    }

    // The planner's windows end by the steady clock. The logs look only at the time of day.
    private void PassTime(int durationMs)
    {
        if (_isPlanned)
        {
            _stand.Clock.Advance(durationMs);
            SavingStepsCount += _stand.Directory.CommitLoad.BytesPerWrite is null ? 0 : 1;
        }
        else
        {
            _stand.Clock.NowMs += durationMs;
        }
    }

    private void Count(string name)
    {
        Counts[name] = Counts.GetValueOrDefault(name) + 1;
        Note(name);
    }

    private void Note(string text)
    {
        _trail.Enqueue(text);
        if (_trail.Count > 60)
            _trail.Dequeue();
    }
}
