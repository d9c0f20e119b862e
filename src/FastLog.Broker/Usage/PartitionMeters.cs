namespace FastLog.Broker.Usage;

/// <summary>The meters of one kind for the partitions of one topic. Finding one takes no lock.</summary>
internal sealed class PartitionMeters
{
    private readonly Lock _changing = new();
    private volatile UsageMeter?[] _meters = [];

    public IEnumerable<(int Index, UsageMeter Meter)> All =>
        _meters.Index().Where(one => one.Item is not null).Select(one => (one.Index, one.Item!));

    public UsageMeter Of(int index, long nowMs) =>
        _meters is var meters && index < meters.Length && meters[index] is { } meter ? meter : Make(index, nowMs);

    /// <summary>Drops the meters that have last counted before a time.</summary>
    /// <returns>Whether none is left.</returns>
    public bool Sweep(long beforeMs)
    {
        lock (_changing)
        {
            _meters = [.. _meters.Select(meter => meter?.LastMs < beforeMs ? null : meter)];
            return !All.Any();
        }
    }

    private UsageMeter Make(int index, long nowMs)
    {
        lock (_changing)
        {
            var meters = _meters;
            Array.Resize(ref meters, index < meters.Length ? meters.Length : Math.Max(index + 1, 2 * meters.Length));
            _meters = meters;
            return meters[index] ??= new(nowMs);
        }
    }
}
