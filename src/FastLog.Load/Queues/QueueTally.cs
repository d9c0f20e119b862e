using System.Buffers.Binary;
using FastLog.Load.Loads;
using FastLog.Load.Results;

namespace FastLog.Load.Queues;

/// <summary>Checks that each numbered record is delivered exactly once, and counts acknowledgements.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class QueueTally
{
    private readonly TaskCompletionSource _complete = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly QueueSettings _settings;
    private readonly long _firstNumber;
    private readonly bool[] _isDelivered;

    internal QueueTally(QueueSettings settings, long firstNumber, long count, CancellationToken ended)
    {
        _settings = settings;
        _firstNumber = firstNumber;
        _isDelivered = new bool[count];
        Ended = ended;
        Acknowledged = new MeasuredFlow(settings.WorkersCount);
    }

    /// <summary>Cancelled when the workers are to stop.</summary>
    public CancellationToken Ended { get; }

    internal MeasuredFlow Acknowledged { get; }

    /// <summary>Ends when all records are acknowledged.</summary>
    internal Task Complete => _complete.Task;

    internal long RecordsCount => Acknowledged.RecordsCount;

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
        if (count > 0 && Acknowledged.Add(count, (long)count * _settings.RecordSizeBytes) == _isDelivered.Length)
        {
            _complete.TrySetResult();
        }
    }
}
