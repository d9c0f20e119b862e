namespace FastLog.Configs;

/// <summary>
/// How a share group retries the records of patient members, which FastLog's own workers are. Where somebody has set
/// a key, this has the group's value.
/// </summary>
/// <param name="DeliveriesMax"><c>share.delivery.count.limit</c>.</param>
/// <param name="BackoffMs"><c>fastlog.share.retry.backoff.ms</c>.</param>
/// <param name="BackoffMsMax"><c>fastlog.share.retry.backoff.max.ms</c>.</param>
/// <param name="WaitingMax">How many records may wait for a retry beyond the limit of record locks.</param>
public sealed record PatientRetries(int DeliveriesMax, int BackoffMs, int BackoffMsMax, int WaitingMax)
{
    /// <summary>
    /// The pauses are 1, 2, 4, 8 and 16 s, and then 24 times 25 s: 631 s in all. The waiting records of a partition are
    /// stored in one record, at up to 40 bytes each, which has to stay well below a megabyte.
    /// </summary>
    public static PatientRetries Default { get; } = new(30, 1_000, 25_000, 10_000);
}
