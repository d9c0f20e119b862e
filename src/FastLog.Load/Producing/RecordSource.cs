using FastLog.Load.Loads;
using FastLog.Load.Payloads;

namespace FastLog.Load.Producing;

/// <summary>Makes the records of one producer, one after another: the same settings and seed make the same.</summary>
internal sealed class RecordSource
{
    private readonly RecordPayloads _payloads;
    private readonly KeySource _keys;
    private readonly SendStamp? _stamp;
    private readonly byte[] _stamped;
    private readonly byte[][]? _pool;
    private SplitMix _random;

    /// <param name="settings">What records are like.</param>
    /// <param name="stretch">What values are parts of.</param>
    /// <param name="index">The producer's number.</param>
    /// <param name="stamp">What values begin with; null for nothing.</param>
    public RecordSource(ProduceSettings settings, PayloadStretch stretch, int index, SendStamp? stamp)
    {
        _payloads = new RecordPayloads(stretch, settings.Sizes, settings.Seed, index);
        _keys = new KeySource(settings.Keys, settings.Seed, index);
        (_pool, _random) = (settings.Pool?.Values, SplitMix.For(settings.Seed, index));
        _stamp = stamp;
        _stamped = stamp is null ? [] : new byte[settings.Sizes.MaxBytes];
    }

    public bool HasKeys => !_keys.IsNone;

    /// <summary>Makes the next record; what it gave before is not valid any more.</summary>
    public void Next(long intendedNs, out ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        key = _keys.Next();
        value = _pool is null ? _payloads.Next() : _pool[_random.Below(_pool.Length)];
        if (_stamp is not null)
        {
            var stamped = _stamped.AsSpan(0, value.Length);
            value.CopyTo(stamped);
            _stamp.Write(stamped, intendedNs);
            value = stamped;
        }
    }
}
