namespace FastLog.Client.Share;

/// <summary>The records that the application was handed, for as long as it may be working on them.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class HeldRecords(TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly List<ShareRecord> _records = [];

    public void Add(ShareRecord record)
    {
        lock (_gate)
        {
            _records.Add(record);
        }
    }

    /// <summary>Notes that the locks of records have just begun, or begun again.</summary>
    public void OnLocked(IReadOnlyList<ShareRecord> records)
    {
        var now = time.GetTimestamp();
        lock (_gate)
        {
            foreach (var record in records)
            {
                record.LockedAt = now;
            }

            _records.RemoveAll(IsSettled);
        }
    }

    /// <summary>Those that are still locked and not acknowledged.</summary>
    public List<ShareRecord> Unsettled()
    {
        lock (_gate)
        {
            return _records.FindAll(record => !IsSettled(record));
        }
    }

    // A lock that ran out has counted its try, and to release it would have the broker refuse the other releases too.
    private bool IsSettled(ShareRecord record) =>
        record.IsAcknowledged || time.GetElapsedTime(record.LockedAt) >= record.LockDuration;
}
