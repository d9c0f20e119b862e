namespace FastLog.Platform.Sharing;

/// <summary>How the commits of a log directory have lately loaded its device, and how they are planned.</summary>
/// <param name="BusyShare">The share of the time in which commits waited for the device, from 0 to 1.</param>
/// <param name="SaturatedShare">The share of the time in which bytes queued for it, from 0 to 1.</param>
/// <param name="JournalShare">The share of the device's bytes that are the journal's copy, from 0 to a half.</param>
/// <param name="BytesPerWrite">The mean size of a write that is aimed for; null while the plan is made for latency.
/// </param>
/// <param name="DeviceBytesPerSecond">The device's limit; 0 while it is unknown.</param>
public readonly record struct CommitLoad(
    double BusyShare, double SaturatedShare, double JournalShare, double? BytesPerWrite, double DeviceBytesPerSecond)
{
    /// <summary>For how long bytes have queued for the device since the directory was opened.</summary>
    public double SaturatedSeconds { get; init; }

    /// <summary>The part of that time in which no background work was left to give way to producers, and the time in
    /// which a journal volume did not keep up.</summary>
    public double OverloadedSeconds { get; init; }
}
