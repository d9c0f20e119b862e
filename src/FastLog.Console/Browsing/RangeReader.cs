using FastLog.Client;
using FastLog.Records;

namespace FastLog.WebConsole.Browsing;

/// <summary>Reads a range of offsets in each of some partitions, and knows how far it has come.</summary>
internal sealed class RangeReader : IAsyncDisposable
{
    private readonly Consumer _consumer;
    private readonly Dictionary<TopicAndPartition, long> _ends = [];

    public RangeReader(ConsumerOptions options, Dictionary<TopicAndPartition, (long First, long End)> ranges)
    {
        _consumer = new Consumer(options);
        foreach (var (partition, (first, end)) in ranges)
        {
            Positions[partition] = first;
            if (first < end)
            {
                _ends[partition] = end;
                _consumer.Assign(partition, StartPosition.AtOffset(first));
            }
        }
    }

    /// <summary>The first offset of each partition that was not read.</summary>
    public Dictionary<TopicAndPartition, long> Positions { get; } = [];

    public long OffsetsRead { get; private set; }

    public bool IsDone => _ends.Count == 0;

    /// <summary>Hands over the records of one fetch. When <paramref name="take"/> returns false, that record was the
    /// last one of its partition. A decoder gets to load their schemas first.</summary>
    public async Task ReadAsync(
        Func<TopicAndPartition, RecordView, bool> take,
        RecordDecoder? decoder,
        CancellationToken cancellationToken)
    {
        using var fetched = await _consumer.ReadAsync(cancellationToken);
        await (decoder?.LoadAsync(fetched, cancellationToken) ?? Task.CompletedTask);
        var partition = new TopicAndPartition(fetched.Topic, fetched.Partition);
        var end = _ends[partition];
        foreach (var record in fetched)
        {
            if (record.Offset >= end || !take(partition, record))
            {
                end = Math.Min(end, record.Offset + 1);
                break;
            }
        }

        var position = Math.Min(end, fetched.NextOffset);
        OffsetsRead += position - Positions[partition];
        Positions[partition] = position;
        if (position == end)
        {
            _ends.Remove(partition);
            _consumer.Unassign(partition);
        }
    }

    public ValueTask DisposeAsync() => _consumer.DisposeAsync();
}
