using System.Numerics;

namespace FastLog.Network;

/// <summary>
/// Shares out the memory that the kernel may hold for a listener's sockets. It counts against a container's limit, and
/// left alone the kernel lets the buffers of each busy socket grow to megabytes.
/// </summary>
internal static class KernelBuffers
{
    /// <summary>The kernel sizes the buffers as it likes.</summary>
    public const int Unlimited = 0;

    // About what the kernel would let a buffer grow to.
    private const int GrownBytes = 4 * 1024 * 1024;

    /// <summary>What each socket may have. It changes only when the connections double, so that is seldom.</summary>
    /// <param name="bytesMax">The share of all sockets; less than 0 for no bound.</param>
    /// <param name="connectionsCount">How many there are.</param>
    public static int BytesOfEach(long bytesMax, int connectionsCount)
    {
        var bytes = bytesMax / BitOperations.RoundUpToPowerOf2((uint)Math.Max(1, connectionsCount));
        return bytesMax < 0 || bytes >= GrownBytes ? Unlimited : (int)Math.Max(1, bytes);
    }
}
