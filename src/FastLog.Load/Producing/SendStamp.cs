using System.Buffers.Binary;
using FastLog.Load.Measuring;
using FastLog.Load.Payloads;

namespace FastLog.Load.Producing;

/// <summary>Writes into a value when it was meant to be sent, in a form that only the same run can read.</summary>
/// <remarks>The time is masked with a random number, so that anybody else's bytes read as a time outside the run.
/// Among billions of random values some would not, so a checksum follows where the value has room. A header would
/// make the records larger than the user asked for.</remarks>
/// <param name="sizes">The sizes of the run's values.</param>
internal sealed class SendStamp(RecordSizes sizes)
{
    public const int TimeBytes = sizeof(long);

    private const int CheckedBytes = TimeBytes + sizeof(int);

    private readonly long _mask = Random.Shared.NextInt64(long.MinValue, long.MaxValue);
    private readonly long _startNs = MonotonicClock.NowNs;

    public void Write(Span<byte> value, long intendedNs)
    {
        BinaryPrimitives.WriteInt64LittleEndian(value, intendedNs ^ _mask);
        if (value.Length >= CheckedBytes)
        {
            BinaryPrimitives.WriteInt32LittleEndian(value[TimeBytes..], ChecksumOf(intendedNs));
        }
    }

    /// <summary>False for a value that this run did not write.</summary>
    public bool TryRead(ReadOnlySpan<byte> value, long nowNs, out long intendedNs)
    {
        var hasTime = BinaryPrimitives.TryReadInt64LittleEndian(value, out var masked);
        intendedNs = masked ^ _mask;
        return hasTime && value.Length >= sizes.MinBytes && value.Length <= sizes.MaxBytes
            && intendedNs >= _startNs && intendedNs <= nowNs
            && (value.Length < CheckedBytes
                || BinaryPrimitives.ReadInt32LittleEndian(value[TimeBytes..]) == ChecksumOf(intendedNs));
    }

    private int ChecksumOf(long intendedNs) => unchecked((int)((intendedNs * (_mask | 1)) >> 32));
}
