using System.Buffers;
using System.Runtime.InteropServices;
using FastLog.Platform;

namespace FastLog.Records;

/// <summary>
/// Room for a large batch outside of the heap, because a small heap may have no gap of that size. Only the pages that
/// are written take memory. Nothing that a writer has handed out may be used after it is disposed.
/// </summary>
internal sealed unsafe class NativeBufferWriter : MemoryManager<byte>, IContiguousWriter
{
    // Up to 32 MiB, glibc would keep a freed block for the next call of the same thread.
    private const int CapacityMinBytes = 64 * 1024 * 1024;

    // Fresh pages cost as much as unpacking into them, so the writers are kept while large batches keep coming.
    private static readonly TimeSpan KeptTime = TimeSpan.FromSeconds(1);
    private static readonly Stack<NativeBufferWriter> Idle = [];
    private static ITimer? _freeing;

    private readonly int _capacity;
    private byte* _start;
    private int _written;

    private NativeBufferWriter(int capacityBytes)
    {
        _capacity = capacityBytes;
        _start = (byte*)NativeMemory.Alloc((nuint)capacityBytes);
    }

    public Span<byte> WrittenSpan => GetSpan()[.._written];

    public ReadOnlySequence<byte> WrittenSequence => new(CreateMemory(_written));

    /// <summary>An empty writer for at least so many bytes. It does not grow.</summary>
    public static NativeBufferWriter Rent(long capacityBytes)
    {
        var wantedBytes = (int)Math.Clamp(capacityBytes, CapacityMinBytes, int.MaxValue);
        lock (Idle)
        {
            if (Idle.TryPop(out var idle) && idle._capacity >= wantedBytes)
            {
                return idle;
            }

            idle?.Free();
        }

        return new NativeBufferWriter(wantedBytes);
    }

    public void Advance(int count)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)count, (uint)(_capacity - _written), nameof(count));
        _written += count;
    }

    public Memory<byte> GetMemory(int sizeHint)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Math.Max(sizeHint, 1), _capacity - _written, nameof(sizeHint));
        return CreateMemory(_written, _capacity - _written);
    }

    public Span<byte> GetSpan(int sizeHint) => GetMemory(sizeHint).Span;

    public override Span<byte> GetSpan()
    {
        ObjectDisposedException.ThrowIf(_start is null, this);
        return new Span<byte>(_start, _capacity);
    }

    public override MemoryHandle Pin(int elementIndex = 0)
    {
        ObjectDisposedException.ThrowIf(_start is null, this);
        return new MemoryHandle(_start + elementIndex);
    }

    public override void Unpin()
    {
    }

    protected override void Dispose(bool disposing)
    {
        _written = 0;
        lock (Idle)
        {
            Idle.Push(this);
            _freeing ??= NodeEnvironment.Current.Time.CreateTimer(FreeIdle, null, KeptTime, Timeout.InfiniteTimeSpan);
            _freeing.Change(KeptTime, Timeout.InfiniteTimeSpan);
        }
    }

    private static void FreeIdle(object? state)
    {
        lock (Idle)
        {
            while (Idle.TryPop(out var idle))
            {
                idle.Free();
            }
        }
    }

    private void Free()
    {
        NativeMemory.Free(_start);
        _start = null;
    }
}
