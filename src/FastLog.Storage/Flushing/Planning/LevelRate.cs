namespace FastLog.Storage.Flushing.Planning;

/// <summary>
/// The latest windows in a row in which a device took about the same bytes a second. A device at its limit has such a
/// level rate. When the rate swings, commits wait for something else, such as cores or another user of the disk.
/// </summary>
/// <param name="BytesPerSecond">The mean rate of these windows.</param>
/// <param name="WindowsCount">How many windows there were.</param>
internal readonly record struct LevelRate(double BytesPerSecond, long WindowsCount)
{
    private const double SwingMax = 0.15;

    /// <summary>Adds the rate of the next window, or starts again from it if it does not fit.</summary>
    public LevelRate After(double bytesPerSecond) =>
        Math.Abs(bytesPerSecond - BytesPerSecond) <= SwingMax * BytesPerSecond
            ? new(double.Lerp(BytesPerSecond, bytesPerSecond, 1.0 / (WindowsCount + 1)), WindowsCount + 1)
            : new(bytesPerSecond, 1);
}
