using System.Numerics;

namespace FastLog.Network;

/// <summary>
/// Shares out the memory that the kernel may hold for a listener's sockets. It counts against a container's limit, and
/// left alone the kernel lets the buffers of each busy socket grow to megabytes.
/// </summary>
internal static class KernelBuffers
{
    /// <summary>About what the kernel lets a buffer grow to. With so much for each, it sizes them as it likes.
    /// </summary>
    public const int Unlimited = 4 * 1024 * 1024;

    /// <summary>What each socket may have. It changes only at powers of two.</summary>
    /// <param name="bytesMax">The share of all sockets; less than 0 for no bound.</param>
    /// <param name="connectionsCount">How many there are.</param>
    public static int BytesOfEach(long bytesMax, int connectionsCount)
    {
        var bytes = bytesMax / BitOperations.RoundUpToPowerOf2((uint)Math.Max(1, connectionsCount));
        return bytesMax < 0 ? Unlimited : (int)Math.Clamp(bytes, 1, Unlimited);
    }
}
