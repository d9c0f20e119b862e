namespace FastLog.Platform;

/// <summary>
/// For how long a limit may still hold work back before the device is offered more. A volume that has grown would
/// otherwise never show it. Queues earn that time, and holding work back spends it.
/// </summary>
internal sealed class LimitTrust
{
    private const double SecondsPerSaturatedSecond = 10;
    private const double SecondsMax = 60;

    /// <summary>So long after the trust has ended, the device is offered about twice its limit.</summary>
    private const double ProbeSeconds = 20;

    private double _earnedSeconds;

    /// <summary>Negative during a probe.</summary>
    private double _leftSeconds;

    /// <summary>The share of the limit that the device is offered in addition, from 0 to 1.</summary>
    public double ProbedShare => Math.Pow(Math.Clamp(-_leftSeconds / ProbeSeconds, 0, 1), 2);

    public void Reset(bool isLimitKnown) => _leftSeconds = _earnedSeconds = isLimitKnown ? SecondsMax : 0;

    public void Earn(double saturatedSeconds) => _leftSeconds = _earnedSeconds =
        Math.Min(SecondsMax, _earnedSeconds + (SecondsPerSaturatedSecond * saturatedSeconds));

    public void Spend(double seconds) => _leftSeconds -= seconds;

    /// <summary>A limit that has just fallen must earn its own trust.</summary>
    public void ForgetEarned() => _earnedSeconds = 0;

    public void ProbeFully() => (_leftSeconds, _earnedSeconds) = (-ProbeSeconds, 0);

    public void EndProbe() => _leftSeconds = _leftSeconds < 0 ? _earnedSeconds : _leftSeconds;
}
