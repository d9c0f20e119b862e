using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using FastLog.Platform;
using FastLog.Records;
using Microsoft.Win32.SafeHandles;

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
internal sealed partial class PlaintextTransportLayer
{
    /// <summary>Regions below this size are read.</summary>
    public const int SendfileBytesMin = 128 * 1024;

    // The page cache is asked about all bytes of a call, and a socket seldom takes more at once.
    private const int SendfileBytesMax = 2 * 1024 * 1024;

    private const int TryAgain = 11;
    private const int Interrupted = 4;
    private const int BrokenPipe = 32;
    private const int ConnectionReset = 104;
    private const int DontWait = 0x40;
    private const int NoSignal = 0x4000;
    private const int More = 0x8000;
    private const int DuplicateCloseOnExec = 1030;

    private DiskCall.RegionCall? _sendFromDisk;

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
            var step = Math.Min(left, SendfileBytesMax);
            var isInMemory = CachedBytes.Cover(region.Handle, offset, step);
            if (isInMemory && output.ExceedsTurn(step))
            {
                await output.Yield;
            }

            var sent = isInMemory
                ? SendPages(Socket.SafeHandle, region, offset, step)
                : await output.OnDiskAsync(_sendFromDisk ??= SendFromDisk, region, offset, step).ConfigureAwait(false);
            if (sent > 0)
            {
                output.CountSent(sent);
            }
            else
            {
                // The socket is full, and only a send can await that it has room. The send of a chunk that was read
                // waits until the socket took all of it, so that the kernel can go on from there.
                sent = Math.Min(left, BlockPool.MediumBytes);
                await output.GatherAsync(region, offset, sent).ConfigureAwait(false);
                await output.FlushAsync().ConfigureAwait(false);
            }

            offset += sent;
            left -= sent;
        }
    }

    // Whoever closes a socket waits for all calls that use its handle, so one that may hang gets its own descriptor.
    // When there is none to be had, the bytes are read as for a full socket.
    private int SendFromDisk(FileRegion region, long offset, int left)
    {
        var descriptor = Control(Socket.SafeHandle, DuplicateCloseOnExec, 0);
        if (descriptor < 0)
        {
            return 0;
        }

        using var socket = new SafeFileHandle(descriptor, ownsHandle: true);

        // Nothing is read ahead of a segment, so sendfile would fetch 64 KiB at a time.
        FilePages.Request(region.Handle, offset, offset + left);
        return SendPages(socket, region, offset, left);
    }

    /// <summary>Sends what the socket takes now; 0 when it is full.</summary>
    private static int SendPages(SafeHandle socket, FileRegion region, long offset, int left)
    {
        while (true)
        {
            var sent = SendFile(socket, region.Handle, ref offset, left);
            if (sent > 0)
            {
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

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Control(SafeHandle socket, int command, nint argument);

    [LibraryImport("libc", EntryPoint = "send", SetLastError = true)]
    private static partial nint Send(SafeHandle socket, ReadOnlySpan<byte> bytes, nint count, int flags);
}
