namespace FastLog.Platform.Sharing;

/// <summary>The records that a device has committed in some windows.</summary>
/// <param name="Seconds">The length of those windows.</param>
/// <param name="Bytes">The bytes of the records.</param>
/// <param name="OnceBytes">The part that went to segments although the journal could have taken it.</param>
public readonly record struct RecordFlow(double Seconds, double Bytes, double OnceBytes)
{
    private const double ChangeMin = 0.05;

    public static RecordFlow operator +(RecordFlow one, RecordFlow other) =>
        new(one.Seconds + other.Seconds, one.Bytes + other.Bytes, one.OnceBytes + other.OnceBytes);

    /// <summary>Whether a larger share was written once than before, and the rate has fallen with that.</summary>
    public bool HasLostSince(RecordFlow before) => Bytes > 0 && before.Bytes > 0
        && (OnceBytes / Bytes) - (before.OnceBytes / before.Bytes) > ChangeMin
        && Bytes / Seconds < (1 - ChangeMin) * before.Bytes / before.Seconds;
}
