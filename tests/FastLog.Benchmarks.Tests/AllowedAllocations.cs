namespace FastLog.Benchmarks.Tests;

/// <summary>
/// What a call of a benchmark may allocate once warm, in bytes: nothing, unless a row here says otherwise and why. A change
/// that saves some of it lowers the row.
/// </summary>
internal static class AllowedAllocations
{
    private static readonly (string Benchmark, long BytesPerCall, string Reason)[] Rows =
    [
        ("CodecBenchmarks.Compress [Codec=Gzip]", 264, "an encoder for each call, because an idle one would hold 300 KB"),
        ("CodecBenchmarks.Compress [Codec=Snappy]", 96, "Snappier makes a compressor for each block of 32 KiB"),
        ("LookupBenchmarks.ByTime", 312, "a cursor over batches and its buffers; a lookup comes with a consumer's start, not with its fetches"),
    ];

    /// <summary>The benchmarks that have a row.</summary>
    public static IEnumerable<string> Benchmarks => Rows.Select(row => row.Benchmark);

    public static (long BytesPerCall, string Reason) Of(string benchmark)
    {
        foreach ((string name, long bytesPerCall, string reason) in Rows)
        {
            if (name == benchmark)
            {
                return (bytesPerCall, reason);
            }
        }

        return (0, "nothing on the way of a record, a request or a commit becomes garbage");
    }
}
