using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using FastLog.Records;

namespace FastLog.Network.Transport;

// Regions of files: the kernel sends the pages of a long one itself (sendfile, Linux). A short one is read, since it
// then leaves in one send with the bytes before and after it.
//
// CPU seconds of the sending process per GB, best of six runs with four responses in flight to another process over
// loopback, on two cores that were busy with other work: the figures can be compared, but none counts for itself.
//
// region    read, blocks of 64 KiB    256 KiB    1 MiB    sendfile
// 64 KiB    0.65                      0.46       0.74     0.84
// 256 KiB   0.52                      0.51       0.44     0.34
// 1 MiB     0.53                      0.48       0.41     0.36
//
// Throughput varied by a factor of two between runs of the same way, and no way was ahead in it. From 128 KiB on, the
// copy that is saved counts more than the two calls that are added.
public sealed partial class PlaintextTransportLayer
{
    /// <summary>Regions below this size are read.</summary>
    public const int SendfileBytesMin = 128 * 1024;

    private const int TryAgain = 11;
    private const int Interrupted = 4;
    private const int BrokenPipe = 32;
    private const int ConnectionReset = 104;
    private const int DontWait = 0x40;
    private const int NoSignal = 0x4000;
    private const int More = 0x8000;

    // The call has other parameters elsewhere.
    private static bool IsSendfileSupported => LinuxCalls.AreUsed && Environment.Is64BitProcess;

    /// <inheritdoc/>
    public override ValueTask SendRegionAsync(TransportSendBuffer output, FileRegion region)
    {
        ArgumentNullException.ThrowIfNull(output);
        ArgumentNullException.ThrowIfNull(region);
        var isInFile = region.Offset + region.SizeInBytes <= region.InFileEnd;
        return _usesSendfile && isInFile && region.SizeInBytes >= SendfileBytesMin
            ? SendPagesAsync(output, region)
            : output.GatherAsync(region);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask SendPagesAsync(TransportSendBuffer output, FileRegion region)
    {
        await FlushWithMoreAsync(output).ConfigureAwait(false);
        var offset = region.Offset;
        var left = region.SizeInBytes;
        while (left > 0)
        {
            if (!output.MayStayFor(left) || !CachedBytes.Cover(region.Handle, offset, left))
            {
                await output.Hop;
            }

            var sent = SendPages(output, region, offset, left);
            if (sent == 0)
            {
                // The socket is full, and .NET cannot await that it has room. The send of a chunk that was read waits
                // until the socket took all of it, so that the kernel can go on from there.
                sent = output.Read(region, offset, Math.Min(left, PinnedBlockPool.MediumBytes));
                await output.FlushAsync().ConfigureAwait(false);
            }

            offset += sent;
            left -= sent;
        }
    }

    /// <summary>Sends what the socket takes now; 0 when it is full.</summary>
    private int SendPages(TransportSendBuffer output, FileRegion region, long offset, int left)
    {
        while (true)
        {
            var sent = SendFile(Socket.SafeHandle, region.Handle, ref offset, left);
            if (sent > 0)
            {
                output.CountSent(sent);
                return (int)sent;
            }

            if (sent == 0)
            {
                throw TransportSendBuffer.FileTooShort(offset, left);
            }

            var error = Marshal.GetLastPInvokeError();
            if (error == TryAgain)
            {
                return 0;
            }

            ThrowUnlessInterrupted(error);
        }
    }

    /// <summary>Sends the gathered bytes so that the kernel holds them back for the pages that follow.</summary>
    private ValueTask FlushWithMoreAsync(TransportSendBuffer output)
    {
        var gathered = output.Gathered;
        if (gathered.IsEmpty)
        {
            return default;
        }

        var sent = Send(Socket.SafeHandle, gathered.Span, gathered.Length, More | DontWait | NoSignal);
        if (sent <= 0)
        {
            return output.FlushAsync();
        }

        output.CountSent(sent);
        output.DropGathered();
        return sent == gathered.Length ? default : output.SendAsync(gathered[(int)sent..]);
    }

    private static void ThrowUnlessInterrupted(int error)
    {
        switch (error)
        {
            case Interrupted:
                return;
            case BrokenPipe or ConnectionReset:
                throw new SocketException((int)SocketError.ConnectionReset);
            default:
                throw new IOException($"sendfile: {Marshal.GetPInvokeErrorMessage(error)} ({error})");
        }
    }

    [LibraryImport("libc", EntryPoint = "sendfile", SetLastError = true)]
    private static partial nint SendFile(SafeHandle socket, SafeHandle file, ref long offset, nint count);

    [LibraryImport("libc", EntryPoint = "send", SetLastError = true)]
    private static partial nint Send(SafeHandle socket, ReadOnlySpan<byte> bytes, nint count, int flags);
}
