namespace FastLog.Platform.Sharing;

/// <summary>A finding of the <see cref="LimitMeter"/>, kept so that a debug bundle can say why a limit changed.
/// </summary>
/// <param name="At">The seconds since the directory was opened.</param>
/// <param name="Evidence">The finding and what it rests on.</param>
/// <param name="Limit">The limit that followed.</param>
public readonly record struct LimitNote(double At, LimitEvidence Evidence, DiskLimit Limit)
{
    public override string ToString()
    {
        var seen = Evidence;
        return $"{seen.Finding}: limit {Show(seen.Limit)} -> {Show(Limit)}; "
            + $"windows {Show(seen.Least)}, {Show(seen.Median)}, {Show(seen.Most)}"
            + (seen.HasQueued ? "; commits queued" : "")
            + (seen.WroteOnce ? "; wrote once" : "")
            + (seen.LacksRequests ? "; lacked requests" : "")
            + (seen.IsFilled ? "; beside background work" : "")
            + (seen.IsProbe ? "; in a probe" : "");
    }

    private static string Show(DiskLimit rates) =>
        FormattableString.Invariant($"{rates.Bytes / 1e6:F1} MB/s {rates.Requests:F0} IOPS");
}
