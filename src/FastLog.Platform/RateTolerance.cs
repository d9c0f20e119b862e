namespace FastLog.Platform;

/// <summary>The shares by which a device's rates may differ before its model draws a conclusion.</summary>
internal static class RateTolerance
{
    /// <summary>Two measurements of one cap differ by this share.</summary>
    public const double Noise = 0.03;

    /// <summary>A rate that is lower by this share shows another device, and not a bad moment.</summary>
    public const double ShortfallMax = 0.12;

    /// <summary>A rate that swings more has another cause than a cap, such as busy cores.</summary>
    public const double SwingMax = 0.2;

    /// <summary>One measurement lowers the bytes of a limit by this share at most.</summary>
    public const double FallMax = 0.25;
}
