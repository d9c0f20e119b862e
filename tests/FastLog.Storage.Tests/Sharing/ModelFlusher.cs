using FastLog.Platform.Sharing;
using FastLog.Storage.Flushing;
using FastLog.Storage.Parts;

namespace FastLog.Storage.Tests.Sharing;

/// <summary>Runs the steps of the real <see cref="CommitSchedule"/>, and charges modelled volumes for them.</summary>
internal sealed class ModelFlusher : IScheduledJournal
{
    private const int BlockBytes = IFile.BlockBytes;
    private const int HalfBytes = 256 * 1024 * 1024;

    /// <summary>What a thread needs to wake up and to prepare its call.</summary>
    private const double ThreadSeconds = 0.000_1;

    private readonly ModelTime _time;
    private readonly DiskDevice _device;
    private readonly ModelVolume _volume;
    private readonly CommitSchedule _schedule;
    private readonly HashSet<IScheduledLog> _halfLogs = [];
    private readonly HashSet<IScheduledLog> _declined = [];
    private readonly Stack<CommitStep> _idleSteps =
        new(Enumerable.Range(0, CommitJournal.LanesCount + 1).Select(_ => new CommitStep()));

    private double _wakeAt;
    private long _usedBytes;
    private long _otherBytes = 1;
    private bool _isOtherFree = true;

    public ModelFlusher(ModelTime time, DiskDevice device, ModelVolume volume) =>
        (_time, _device, _volume, _schedule) = (time, device, volume, new(Options, this, device));

    public static LogDirectoryOptions Options { get; } = new() { ClusterId = "model", NodeId = 1 };

    public ModelVolume? JournalVolume { get; set; }

    public bool IsUsable => true;

    public bool IsApart => JournalVolume is not null;

    public double FilledShare => (double)_usedBytes / _otherBytes;

    public long CommittedBytes { get; private set; }

    public long JournaledBytes { get; private set; }

    public void Append(ModelLog log, int sizeInBytes, Action onCommitted)
    {
        log.Append(sizeInBytes, onCommitted);
        if (!log.IsQueued)
        {
            log.IsQueued = true;
            _schedule.Add(log);
        }
    }

    /// <summary>Begins the steps that are due.</summary>
    public void Run()
    {
        while (_idleSteps.TryPeek(out var step) && _schedule.TryBegin(step, Work.Commits | Work.CatchUps))
        {
            Begin(_idleSteps.Pop());
        }

        if (_schedule.PauseMs() is > 0 and var ms && (_wakeAt <= _time.Now || _time.Now + (ms / 1e3) < _wakeAt))
        {
            _time.At(_wakeAt = _time.Now + (ms / 1e3), () => { });
        }
    }

    private void Begin(CommitStep step)
    {
        var (ends, sizeInBytes) = (new long[step.Commits.Count], 0L);
        for (var i = 0; i < ends.Length; i++)
        {
            var log = (ModelLog)step.Commits[i];
            (log.IsQueued, ends[i], sizeInBytes) = (false, log.LogEndOffset, sizeInBytes + log.UncommittedBytes);
            log.TakenOffset = log.LogEndOffset;
        }

        if (step.IsJournal)
        {
            WriteJournal(step, sizeInBytes, End);
        }
        else
        {
            WriteSegments(step, End);
        }

        void End()
        {
            for (var i = 0; i < ends.Length; i++)
            {
                ((ModelLog)step.Commits[i]).Commit(ends[i]);
            }

            CommittedBytes += sizeInBytes;
            JournaledBytes += step.IsJournal ? sizeInBytes : 0;
            step.Finishes?.OnDone();
            _schedule.End(step, _declined, sizeInBytes);
            _idleSteps.Push(step);
        }
    }

    private void WriteJournal(CommitStep step, long sizeInBytes, Action onDone)
    {
        if (_isOtherFree && _usedBytes > CatchUpPace.UsualBytesOf(HalfBytes, _halfLogs.Count))
        {
            _schedule.Add(CatchUp.OfHalf([.. _halfLogs], isPaced: true, () => _isOtherFree = true));
            (_otherBytes, _usedBytes, _isOtherFree) = (_usedBytes, 0, false);
            _halfLogs.Clear();
        }

        // The write is padded to a whole block, and its commit record takes one more.
        var bytes = ((sizeInBytes / BlockBytes) + 2) * BlockBytes;
        _usedBytes += bytes - BlockBytes;
        if (_usedBytes > HalfBytes)
        {
            Assert.Fail($"On {_volume}, write-out has not kept step with the journal after {_time.Now:F0} s.");
        }

        _halfLogs.UnionWith(step.Commits);
        var volume = JournalVolume ?? _volume;
        _time.At(volume.Submit(bytes, ModelVolume.RequestsOf(bytes), _time.Now) + ThreadSeconds, onDone);
    }

    private void WriteSegments(CommitStep step, Action onDone)
    {
        var (bytes, requests) = (0L, 0.0);
        foreach (var log in step.Commits.Concat(step.CatchUps).Cast<ModelLog>())
        {
            if (log.LogEndOffset - log.RecoveryPoint is > 0 and var unsyncedBytes)
            {
                bytes += unsyncedBytes + BlockBytes;
                requests += ModelVolume.RequestsOf(unsyncedBytes) + (log.IsCached ? 1 : 0);
                log.RecoveryPoint = log.LogEndOffset;
            }
        }

        // The sync of the segments writes the file system's own records, after the data.
        var slowdown = step.Commits.Count > 0 ? _volume.SegmentSlowdown : 1;
        _time.At(_volume.Submit(slowdown * bytes, slowdown * requests, _time.Now) + ThreadSeconds, () =>
        {
            _device.CountPlanned(bytes);
            var writesCount = 1 + (step.Commits.Count / 32);
            _time.At(_volume.Submit(writesCount * 2 * BlockBytes, writesCount, _time.Now) + ThreadSeconds, onDone);
        });
    }
}
