using FastLog.Platform;
using FastLog.Storage;

namespace FastLog.Cluster.Health;

/// <summary>Keeps the figures of a log directory that only its disks know. The directory's executor refreshes them, so
/// reading them never waits. Thread-safe.</summary>
public sealed class DirectorySurvey(LogDirectory directory)
{
    // Finding the stray folders lists all partitions, so that is rare while nobody asks.
    private const int RefreshesPerListing = 30;

    private readonly Lock _lock = new();
    private Task _refreshed = Task.CompletedTask;
    private volatile JournalHealth? _journal;
    private volatile bool _isAsked;
    private volatile bool _hasReachedJournal;
    private long _strayBytes;
    private long _refreshesCount;

    public LogDirectory Directory => directory;

    /// <summary>Bytes of the segments in its <c>-stray</c> folders.</summary>
    public long StrayBytes
    {
        get
        {
            _isAsked = true;
            return Volatile.Read(ref _strayBytes);
        }
    }

    /// <summary>Its journal volume; null when it uses none.</summary>
    public JournalHealth? Journal =>
        directory is not { IsOffline: false, JournalFolder: { } path } ? null
        : directory.JournalFailure is { } failure ? new JournalHealth(path, failure.Message)
        : _journal ?? new JournalHealth(path);

    /// <summary>Has the figures measured again, unless that is under way. If that fails, the old ones stay.</summary>
    public Task RefreshAsync()
    {
        lock (_lock)
        {
            if ((_refreshed.IsCompleted || (_hasReachedJournal && IsJournalAbandoned())) && !directory.IsOffline)
            {
                _hasReachedJournal = false;
                _refreshed = MeasureAsync();
            }

            return _refreshed;
        }
    }

    // A call to such a journal may hang for ever, while the directory's own disk is well.
    private bool IsJournalAbandoned() => directory.JournalFailure is not null;

    private async Task MeasureAsync() => await directory.Disk
        .RunAsync(DiskClass.Maintenance, Measure).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private void Measure()
    {
        directory.Space.Measure();
        if (_refreshesCount++ % RefreshesPerListing == 0 || _isAsked)
        {
            _isAsked = false;
            Volatile.Write(ref _strayBytes, directory.Strays.MeasureBytes());
        }

        if (directory is { JournalFolder: { } path, JournalFailure: null })
        {
            _hasReachedJournal = true;
            DiskAccess.Ticket?.IsAbandoned = IsJournalAbandoned;
            _journal = MeasureJournal(path);
        }
    }

    private JournalHealth MeasureJournal(string path)
    {
        try
        {
            if (directory.HasLostJournalFile())
            {
                return new JournalHealth(path, "a journal's file is gone, so a crash would lose records");
            }

            var (totalBytes, freeBytes) = directory.MeasureJournalSpace();
            return new JournalHealth(path, Problem: null, totalBytes, freeBytes);
        }
        catch (DiskException failure)
        {
            return new JournalHealth(path, failure.Message);
        }
    }
}
