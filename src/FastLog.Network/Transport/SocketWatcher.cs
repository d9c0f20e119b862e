using System.Collections.Concurrent;
using System.ComponentModel;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using FastLog.Platform;

namespace FastLog.Network.Transport;

/// <summary>
/// A thread that watches sockets with Linux's epoll, and goes on with whoever waits for them. The runtime can do that
/// too, but it begins each wait with a receive, which finds nothing when the one before has emptied the socket.
/// </summary>
internal sealed partial class SocketWatcher
{
    private const int EventsMax = 256;
    private const int CloseOnExec = 0x80000;
    private const int Add = 1;
    private const int Delete = 2;
    private const int Interrupted = 4;

    // EPOLLIN, EPOLLOUT, the three ends EPOLLERR, EPOLLHUP and EPOLLRDHUP, and EPOLLET.
    private const uint Readable = 0x1;
    private const uint Writable = 0x4;
    private const uint Ended = 0x8 | 0x10 | 0x2000;
    private const uint OnChange = 0x80000000;

    // An event is its flags and a number of 8 bytes, which only x86 does not align.
    private static readonly int EventBytes =
        RuntimeInformation.ProcessArchitecture is Architecture.X64 or Architecture.X86 ? 12 : 16;

    private static SocketWatcher[] _all = [];
    private static uint _chosenCount;

    private readonly ConcurrentDictionary<long, WatchedSocket> _sockets = new();
    private readonly int _epoll = Check(Create(CloseOnExec));
    private long _lastNumber;

    /// <summary>Starts one thread, which runs as long as the process.</summary>
    public SocketWatcher() => NodeEnvironment.Current.StartThread("sockets", Run);

    /// <summary>The watcher for sockets that connect. If they took turns too, each connection would take two.</summary>
    public static SocketWatcher? ForConnecting => _all.FirstOrDefault();

    /// <summary>From now on, one watcher for each core serves the new connections of this process.</summary>
    public static void StartAll()
    {
        if (_all.Length == 0)
        {
            _all = [.. Enumerable.Range(0, Environment.ProcessorCount).Select(_ => new SocketWatcher())];
        }
    }

    /// <summary>The watcher for a new socket; null where the runtime watches them.</summary>
    public static SocketWatcher? Choose() =>
        _all is [_, ..] all ? all[Interlocked.Increment(ref _chosenCount) % all.Length] : null;

    /// <summary>Tells a socket of each change from now on, and of what is ready already.</summary>
    /// <returns>The number by which <see cref="Forget"/> knows it; never 0.</returns>
    /// <exception cref="SocketException">The kernel watches no more sockets.</exception>
    public long Watch(SafeSocketHandle handle, WatchedSocket socket)
    {
        var number = Interlocked.Increment(ref _lastNumber);
        Span<byte> wanted = stackalloc byte[EventBytes];
        MemoryMarshal.Write(wanted, Readable | Writable | Ended | OnChange);
        MemoryMarshal.Write(wanted[^sizeof(long)..], number);
        _sockets[number] = socket;
        if (Control(_epoll, Add, handle, wanted) < 0)
        {
            _sockets.TryRemove(number, out _);
            throw new SocketException((int)SocketError.NoBufferSpaceAvailable);
        }

        return number;
    }

    public void Forget(SafeSocketHandle handle, long number)
    {
        _sockets.TryRemove(number, out _);
        try
        {
            _ = Control(_epoll, Delete, handle, stackalloc byte[EventBytes]);
        }
        catch (ObjectDisposedException)
        {
            // The kernel forgets a socket that is closed.
        }
    }

    private static int Check(int result) =>
        result >= 0 ? result : throw new Win32Exception(Marshal.GetLastPInvokeError());

    [LibraryImport("libc", EntryPoint = "epoll_create1", SetLastError = true)]
    private static partial int Create(int flags);

    [LibraryImport("libc", EntryPoint = "epoll_ctl")]
    private static partial int Control(int epoll, int operation, SafeHandle socket, Span<byte> wanted);

    [LibraryImport("libc", EntryPoint = "epoll_wait", SetLastError = true)]
    private static partial int Wait(int epoll, Span<byte> events, int eventsMax, int timeoutMs);

    private void Run()
    {
        Span<byte> events = stackalloc byte[EventsMax * EventBytes];
        while (true)
        {
            var count = Wait(_epoll, events, EventsMax, Timeout.Infinite);
            if (count >= 0 || Marshal.GetLastPInvokeError() != Interrupted)
            {
                Tell(events[..(Check(count) * EventBytes)]);
            }
        }
    }

    // A method of its own, so that the sleeping thread keeps no closed connection in memory.
    private void Tell(ReadOnlySpan<byte> events)
    {
        for (; !events.IsEmpty; events = events[EventBytes..])
        {
            var flags = MemoryMarshal.Read<uint>(events);
            if (_sockets.TryGetValue(MemoryMarshal.Read<long>(events[(EventBytes - sizeof(long))..]), out var socket))
            {
                socket.OnChange((flags & Readable) != 0, (flags & Writable) != 0, hasEnded: (flags & Ended) != 0);
            }
        }
    }
}
