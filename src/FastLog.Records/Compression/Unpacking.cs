using FastLog.Platform;

namespace FastLog.Records;

/// <summary>How much memory this process spends on unpacking the batches of producers.</summary>
public static class Unpacking
{
    private static readonly TimeSpan IdlePeriod = TimeSpan.FromSeconds(10);

    private static ITimer? _sweep;

    /// <summary>Most bytes that the records of a batch may unpack to, whatever a check allows.</summary>
    public static int BytesMax { get; private set; } = 100 * 1024 * 1024;

    /// <summary>Most bytes that a thread unpacks beside others. Producers fill batches of a MiB or so before they
    /// compress.</summary>
    public static int CommonBytesMax { get; private set; } = 4 * 1024 * 1024;

    /// <summary>The bound for a decoder beside others. It writes one byte more to see that it is over, and that byte
    /// must not double its buffer.</summary>
    internal static int SideBySideBytesMax => CommonBytesMax - 1;

    /// <summary>The largest buffer or codec's context that is kept for the next batch.</summary>
    internal static int KeptBytesMax => 4 * CommonBytesMax;

    /// <summary>Where the arrays for unpacked and repacked batches come from.</summary>
    internal static ScratchArrays Arrays { get; private set; } = ScratchArrays.Shared(KeptBytesMax);

    /// <summary>Whatever unpacks to more than is common is unpacked again under this lock: small batches that unpack to
    /// very much cannot add up their memory.</summary>
    internal static Lock OneAtATime { get; } = new();

    /// <summary>Lowers the bounds, and bounds what is kept for reuse. To be called before the first batch.</summary>
    public static void Limit(long bytesMax, long commonBytesMax)
    {
        BytesMax = (int)Math.Min(BytesMax, bytesMax);
        var isScarce = commonBytesMax < CommonBytesMax;
        CommonBytesMax = (int)Math.Min(CommonBytesMax, commonBytesMax);
        Arrays =
            ScratchArrays.Bounded(CommonBytesMax, isScarce ? CommonBytesMax : KeptBytesMax, Environment.ProcessorCount);

        // Arrays that no batch has needed for a while go back, as they do from the runtime's own pool.
        _sweep ??= NodeEnvironment.Current.Time.CreateTimer(_ => Arrays.DropUnused(), null, IdlePeriod, IdlePeriod);
    }
}
