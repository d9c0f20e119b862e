namespace FastLog.LoadGen.Effects;

/// <summary>What the benchmark of effects was asked to do.</summary>
/// <param name="Server">The executable <c>fastlog</c>.</param>
/// <param name="DataFolder">A fresh folder below this one holds the logs, and goes away afterwards.</param>
/// <param name="MemoryFolder">The same on a tmpfs.</param>
/// <param name="RunsCount">How often each figure is measured.</param>
/// <param name="Scale">Factor for sizes and durations.</param>
internal sealed record EffectsOptions(
    string Server, string DataFolder, string MemoryFolder, int RunsCount, double Scale)
{
    public long BytesOf(double gigabytes) => (long)(gigabytes * 1e9 * Scale);

    public double SecondsOf(double seconds) => Math.Max(0.2, seconds * Scale);
}
