namespace FastLog.LoadGen.Tiered;

/// <summary>What the benchmark of tiered storage was asked to do.</summary>
/// <param name="Server">The executable <c>fastlog</c>.</param>
/// <param name="Minio">The executable <c>minio</c>.</param>
/// <param name="DataFolder">A fresh folder below this one holds logs and bucket, and goes away afterwards.</param>
/// <param name="RunsCount">How often each figure is measured.</param>
/// <param name="Scale">Factor for sizes and durations.</param>
/// <param name="MoveGigabytes">Size of the partition that is moved, before that factor.</param>
internal sealed record TieredOptions(
    string Server, string Minio, string DataFolder, int RunsCount, double Scale, double MoveGigabytes)
{
    public long BytesOf(double gigabytes) => (long)(gigabytes * 1e9 * Scale);
}
