using System.Buffers;
using System.Runtime.InteropServices;
using FastLog.Records;
using Microsoft.Win32.SafeHandles;

namespace FastLog.Storage;

/// <summary>
/// Linux's native asynchronous I/O (io_submit), by which one thread keeps many direct writes and syncs at the device.
/// Containers allow it, while most of them block io_uring. What the kernel does not take is handed back to the caller.
/// <para>One caller at a time: <see cref="TryAdd"/> for each request, <see cref="Submit"/>, <see cref="Wait"/>. The
/// caller keeps the files open meanwhile.</para>
/// </summary>
internal sealed unsafe partial class AsyncIo : IDisposable
{
    /// <summary>The most requests at the device at once. All programs of a machine share fs.aio-max-nr.</summary>
    public const int RequestsMax = 256;

    private const int VectorsMax = 4 * Libc.IovMax;
    private const ushort SyncDataCommand = 3;
    private const ushort WriteVectorsCommand = 8;

    // libc has no functions for these calls, and their numbers differ between processors.
    private static readonly (long Setup, long Destroy, long Submit, long GetEvents)? Calls =
        RuntimeInformation.ProcessArchitecture switch
        {
            Architecture.X64 => (206, 207, 209, 208),
            Architecture.Arm64 => (0, 1, 2, 4),
            _ => null,
        };

    private readonly List<DiskRequest> _requests = [];
    private readonly List<MemoryHandle> _pins = [];
    private ControlBlock[] _blocks = [];
    private Libc.IoVector[] _vectors = [];
    private nint _context;
    private int _vectorsCount;
    private int _submittedCount;
    private bool _isDisposed;

    /// <summary>False when the request has to be done by a call that blocks.</summary>
    public bool TryAdd(DiskRequest request)
    {
        if (((request.File as OwnedFile)?.For("io_submit") ?? request.File) is not PosixFile file
            || _requests.Count == RequestsMax
            || (request.IsWrite ? file.DirectHandle : file.Handle) is not { IsInvalid: false, IsClosed: false } handle
            || !TrySetUp())
        {
            return false;
        }

        var first = _vectorsCount;
        if (request.IsWrite && !(TryAddVectors(request) && file.TryExtendTo(request.Position + request.SizeInBytes)))
        {
            _vectorsCount = first;
            return false;
        }

        _blocks[_requests.Count] = BlockOf(request, handle, first);
        _requests.Add(request);
        return true;
    }

    /// <summary>Hands the requests to the kernel, up to the first one that it refuses.</summary>
    public void Submit()
    {
        var pointers = stackalloc nint[_requests.Count];
        for (var i = 0; i < _requests.Count; i++)
        {
            pointers[i] = Marshal.UnsafeAddrOfPinnedArrayElement(_blocks, i);
        }

        if (_requests.Count > 0)
        {
            _submittedCount = (int)Math.Max(0, Call(Calls!.Value.Submit, _context, _requests.Count, (nint)pointers));
        }
    }

    /// <summary>Returns when the kernel has answered all that it took.</summary>
    /// <param name="unfinished">Gets the requests that have neither succeeded nor failed.</param>
    public void Wait(List<DiskRequest> unfinished)
    {
        var events = stackalloc Completion[_submittedCount];
        while (_submittedCount > 0)
        {
            var count = Call(Calls!.Value.GetEvents, _context, _submittedCount, _submittedCount, (nint)events);
            Invariant.Check(
                count >= 0 || Marshal.GetLastPInvokeError() == Libc.Interrupted, "the kernel answers what it took");
            for (var i = 0; i < count; i++, _submittedCount--)
            {
                Complete(_requests[(int)events[i].Number], events[i].Result);
            }
        }

        foreach (var request in _requests)
        {
            if (!request.IsDone && request.Failure is null)
            {
                unfinished.Add(request);
            }
        }

        _pins.ForEach(pin => pin.Dispose());
        _pins.Clear();
        _requests.Clear();
        _vectorsCount = 0;
    }

    public void Dispose()
    {
        if (_context != 0)
        {
            Call(Calls!.Value.Destroy, _context, 0, 0);
        }

        (_context, _isDisposed) = (0, true);
    }

    // A short write, or one that is not made of this disk's blocks, is left to the call that blocks, which handles
    // both. A sync is never repeated, because the kernel reports its failure only once.
    private static void Complete(DiskRequest request, long result)
    {
        if (result >= 0)
        {
            request.IsDone = result == request.SizeInBytes;
        }
        else if (!request.IsWrite || -result is not (Libc.InvalidArgument or Libc.Interrupted or Libc.WouldBlock))
        {
            var operation = request.IsWrite ? "pwritev" : "fdatasync";
            request.Failure = new DiskException(operation, request.File!.Path, (int)-result);
        }
    }

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static partial long Call(long number, nint first, nint second, nint third, nint fourth = 0, nint fifth = 0);

    // A refusal costs one cheap call for each request, and may pass: other programs give their share back.
    private bool TrySetUp()
    {
        nint context = 0;
        if (_context == 0 && !_isDisposed
            && Calls is { } calls && Call(calls.Setup, RequestsMax, (nint)(&context), 0) == 0)
        {
            _context = context;
            _blocks = GC.AllocateArray<ControlBlock>(RequestsMax, pinned: true);
            _vectors = GC.AllocateArray<Libc.IoVector>(VectorsMax, pinned: true);
        }

        return _context != 0;
    }

    private ControlBlock BlockOf(DiskRequest request, SafeFileHandle handle, int firstVector) => new()
    {
        Number = _requests.Count,
        Command = request.IsWrite ? WriteVectorsCommand : SyncDataCommand,
        Descriptor = (int)handle.DangerousGetHandle(),
        Vectors = request.IsWrite ? Marshal.UnsafeAddrOfPinnedArrayElement(_vectors, firstVector) : 0,
        VectorsCount = _vectorsCount - firstVector,
        Position = request.IsWrite ? request.Position : 0,
    };

    private bool TryAddVectors(DiskRequest request)
    {
        var first = _vectorsCount;
        foreach (var piece in request.Blocks)
        {
            if (!TryAddVector(piece, first))
            {
                return false;
            }
        }

        return TryAddVector(request.LastBlock, first);
    }

    private bool TryAddVector(ReadOnlyMemory<byte> piece, int first)
    {
        if (_vectorsCount == Math.Min(VectorsMax, first + Libc.IovMax))
        {
            return false;
        }

        if (!piece.IsEmpty)
        {
            _pins.Add(piece.Pin());
            _vectors[_vectorsCount++] = new Libc.IoVector { Base = _pins[^1].Pointer, Length = (nuint)piece.Length };
        }

        return true;
    }

    /// <summary>struct iocb on little-endian processors.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 64)]
    private struct ControlBlock
    {
        [FieldOffset(0)]
        public long Number;

        [FieldOffset(16)]
        public ushort Command;

        [FieldOffset(20)]
        public int Descriptor;

        [FieldOffset(24)]
        public long Vectors;

        [FieldOffset(32)]
        public long VectorsCount;

        [FieldOffset(40)]
        public long Position;
    }

    /// <summary>struct io_event.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 32)]
    private struct Completion
    {
        [FieldOffset(0)]
        public long Number;

        [FieldOffset(16)]
        public long Result;
    }
}
