namespace FastLog.LoadGen;

/// <summary>What a scenario of <see cref="FiguresCommands"/> was asked to do.</summary>
/// <param name="Server">The executable <c>fastlog</c>.</param>
/// <param name="DataFolder">A fresh folder below this one holds logs and bucket, and goes away afterwards.</param>
/// <param name="RunsCount">How often each figure is measured.</param>
/// <param name="Scale">Factor for sizes and durations.</param>
internal sealed record FiguresOptions(string Server, string DataFolder, int RunsCount, double Scale)
{
    /// <summary>The same as <see cref="DataFolder"/> on a tmpfs.</summary>
    public string MemoryFolder { get; init; } = "";

    /// <summary>The executable <c>minio</c>.</summary>
    public string Minio { get; init; } = "";

    /// <summary>Size of the partition that is moved, before <see cref="Scale"/>.</summary>
    public double MoveGigabytes { get; init; }

    public long BytesOf(double gigabytes) => (long)(gigabytes * 1e9 * Scale);

    public double SecondsOf(double seconds) => Math.Max(0.2, seconds * Scale);
}
