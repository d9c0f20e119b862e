using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace FastLog.Tiering.Stores;

/// <summary>
/// A connection whose bytes are moved on threads of the pool. A broker goes on upon the thread that saw a socket ready,
/// and that thread serves many other sockets too: it must not copy or decrypt a download. Bytes that move
/// count as progress of the request, so a slow link is not taken for a stalled one.
/// </summary>
public sealed class PoolSocketStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
{
    // The thread that watches the socket finishes a send that had to wait.
    private const int SendBytesMax = 256 * 1024;
    private const int TcpNotSentLowWater = 25;

    public static async ValueTask<Stream> ConnectAsync(DnsEndPoint server, CancellationToken cancellation)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(server, cancellation).ConfigureAwait(false);
            LimitUnsentBytes(socket);
            return new PoolSocketStream(socket);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
        finally
        {
            await OnPool();
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            // A read of nothing only waits. It may end before bytes have arrived, so it is no progress.
            _ = await base.ReadAsync(Memory<byte>.Empty, cancellationToken).ConfigureAwait(false);
            await OnPool();
            if (buffer.IsEmpty)
            {
                return 0;
            }

            var count = await base.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
            StoreAttempt.NoteProgress();
            return count;
        }
        finally
        {
            await OnPool();
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        for (var start = 0; start < buffer.Length; start += SendBytesMax)
        {
            try
            {
                var slice = buffer.Slice(start, Math.Min(SendBytesMax, buffer.Length - start));
                await base.WriteAsync(slice, cancellationToken).ConfigureAwait(false);
                StoreAttempt.NoteProgress();
            }
            finally
            {
                await OnPool();
            }
        }
    }

    // Otherwise the kernel takes megabytes at once, and no progress shows while a slow link carries them.
    private static void LimitUnsentBytes(Socket socket)
    {
        try
        {
            if (OperatingSystem.IsLinux())
            {
                socket.SetRawSocketOption(
                    (int)ProtocolType.Tcp, TcpNotSentLowWater, BitConverter.GetBytes(SendBytesMax));
            }
        }
        catch (SocketException)
        {
            // Some sandboxes lack the option.
        }
    }

    private static ConfiguredTaskAwaitable OnPool() => Task.CompletedTask.ConfigureAwait(
        Thread.CurrentThread.IsThreadPoolThread ? ConfigureAwaitOptions.None : ConfigureAwaitOptions.ForceYielding);
}
