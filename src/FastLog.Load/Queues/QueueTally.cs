using System.Buffers.Binary;
using FastLog.Load.Loads;
using FastLog.Load.Measuring;
using FastLog.Load.Results;

namespace FastLog.Load.Queues;

/// <summary>Checks that each numbered record is delivered exactly once, and counts acknowledgements.</summary>
/// <remarks>Thread-safe.</remarks>
public sealed class QueueTally : IMeasuredFlow
{
    private readonly TaskCompletionSource _complete = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly QueueSettings _settings;
    private readonly long _firstNumber;
    private readonly bool[] _isDelivered;
    private long _recordsCount;
    private long _batchesCount;

    internal QueueTally(QueueSettings settings, long firstNumber, long count, CancellationToken ended)
    {
        _settings = settings;
        _firstNumber = firstNumber;
        _isDelivered = new bool[count];
        Ended = ended;
    }

    /// <summary>Cancelled when the workers are to stop.</summary>
    public CancellationToken Ended { get; }

    LatencyRecorder? IMeasuredFlow.Latency => null;

    /// <summary>Ends when all records are acknowledged.</summary>
    internal Task Complete => _complete.Task;

    internal long RecordsCount => Volatile.Read(ref _recordsCount);

    /// <summary>A worker got a record.</summary>
    /// <exception cref="LoadFailedException">It came before, or this load did not add it.</exception>
    public void OnDelivered(ReadOnlySpan<byte> value)
    {
        if (!BinaryPrimitives.TryReadInt64LittleEndian(value, out var number)
            || (ulong)(number - _firstNumber) >= (ulong)_isDelivered.Length)
        {
            throw new LoadFailedException("the queue delivered a record that this load did not expect");
        }

        if (Interlocked.Exchange(ref _isDelivered[number - _firstNumber], true))
        {
            throw new LoadFailedException($"the queue delivered record {number} twice");
        }
    }

    /// <summary>A worker has acknowledged so many records.</summary>
    public void OnAcknowledged(int count)
    {
        Interlocked.Add(ref _batchesCount, Math.Sign(count));
        if (Interlocked.Add(ref _recordsCount, count) == _isDelivered.Length)
        {
            _complete.TrySetResult();
        }
    }

    /// <summary>What was acknowledged since the clock started.</summary>
    public FlowResult Flow(long startNs) => new()
    {
        ClientsCount = _settings.WorkersCount,
        RecordsCount = RecordsCount,
        BytesCount = RecordsCount * _settings.RecordSizeBytes,
        BatchesCount = Volatile.Read(ref _batchesCount),
        Seconds = (MonotonicClock.NowNs - startNs) / 1e9,
    };

    void IMeasuredFlow.BeginAnew()
    {
        // Each phase has a tally of its own.
    }
}
