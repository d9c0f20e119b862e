using FastLog.Client;
using FastLog.Load.Loads;
using FastLog.Load.Measuring;
using FastLog.Load.Producing;

namespace FastLog.Load.Consuming;

/// <summary>All consumers of a load, each with connections of its own. They touch every record: its offset and its
/// value.</summary>
internal sealed class ConsumerFleet(LoadTarget target, ConsumeSettings settings, LoadStop stop)
    : MeasuredFlow(settings.ConsumersCount * settings.GroupsCount * target.TopicsCount), IAsyncDisposable
{
    private static readonly TimeSpan IdleCheckPeriod = TimeSpan.FromMilliseconds(100);

    private readonly List<Task> _reading = [];
    private readonly CancellationTokenSource _closing = new();
    private readonly TaskCompletionSource _atEnds = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Awaited? _awaited;
    private long _foreignRecordsCount;
    private long _emptyOffsetsCount;
    private int _endsReachedCount;
    private int _behindCount;

    /// <summary>If set, only the records that carry it count, and their latency is measured.</summary>
    public SendStamp? Stamp { get; init; }

    /// <summary>If set, nothing more is awaited once every group has reached these offsets. Compaction and
    /// transaction markers leave a topic with fewer records than offsets.</summary>
    public IReadOnlyDictionary<TopicAndPartition, long>? Ends { get; init; }

    /// <summary>The records without the <see cref="Stamp"/> that a group has read, in the mean.</summary>
    public long ForeignRecordsCount => Interlocked.Read(ref _foreignRecordsCount) / Math.Max(1, settings.GroupsCount);

    /// <summary>The offsets that a group has passed without getting a record, in the mean.</summary>
    public long EmptyOffsetsCount => Interlocked.Read(ref _emptyOffsetsCount) / Math.Max(1, settings.GroupsCount);

    public int PartitionsCount { get; private set; }

    /// <summary>Whether the last fetch of some partition left records unread.</summary>
    public bool HasBacklog => Volatile.Read(ref _behindCount) > 0;

    /// <summary>Finds where to begin, connects, and begins to read.</summary>
    public async Task StartAsync(bool atEnd)
    {
        foreach (var one in target.EachTopic)
        {
            var starts = await PartitionStarts.FindAsync(one, atEnd, stop.Token).ConfigureAwait(false);
            var count = settings.ConsumersCount;
            if (count > starts.Count)
            {
                throw new LoadFailedException(
                    $"{count} consumers cannot share the {Plural.Partitions(starts.Count)} of topic {one.Topic}");
            }

            PartitionsCount += starts.Count;
            for (var i = 0; i < count * settings.GroupsCount; i++)
            {
                var own = starts.Where((_, index) => index % count == i % count).ToDictionary();
                _reading.Add(Task.Run(() => ReadAsync(own)));
            }
        }
    }

    /// <summary>Waits until the groups have read so many records each, in the mean, or the load is to end.</summary>
    /// <param name="groupRecordsCount">How many.</param>
    /// <param name="untilNs">Does not wait longer.</param>
    /// <exception cref="LoadFailedException">Nothing came for too long.</exception>
    public async Task ReachAsync(long groupRecordsCount, long untilNs = long.MaxValue)
    {
        var recordsCount = long.CreateSaturating((Int128)groupRecordsCount * settings.GroupsCount);
        var awaited = new Awaited(recordsCount);

        // Whoever counts meanwhile sees who waits, or is seen here.
        Interlocked.Exchange(ref _awaited, awaited);
        awaited.Judge(RecordsCount);
        Task reached = Task.WhenAny(awaited.Task, _atEnds.Task);
        long startNs = MonotonicClock.NowNs;
        while (!stop.Token.IsCancellationRequested && MonotonicClock.NowNs < untilNs)
        {
            long leftMs = (untilNs - MonotonicClock.NowNs) / 1_000_000;
            TimeSpan wait = TimeSpan.FromMilliseconds(Math.Clamp(leftMs, 1, IdleCheckPeriod.TotalMilliseconds));
            if (await Task.WhenAny(reached, Task.Delay(wait, CancellationToken.None)).ConfigureAwait(false) == reached)
            {
                break;
            }

            if (MonotonicClock.NowNs - Math.Max(startNs, LastAtNs) > settings.IdleMsMax * 1_000_000L)
            {
                throw new LoadFailedException(
                    $"{RecordsCount} of {recordsCount} records arrived, then nothing for {settings.IdleMsMax} ms");
            }
        }

        stop.ThrowIfFailed();
    }

    public override void BeginAnew()
    {
        base.BeginAnew();
        Interlocked.Exchange(ref _foreignRecordsCount, 0);
        Interlocked.Exchange(ref _emptyOffsetsCount, 0);
    }

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(_reading).ConfigureAwait(false);
        _closing.Dispose();
    }

    private async Task ReadAsync(Dictionary<TopicAndPartition, long> nextOffsets)
    {
        HashSet<TopicAndPartition> behind = [];
        try
        {
            await using var consumer = new Consumer(OptionsFor(target, settings));
            foreach (var (partition, offset) in nextOffsets)
            {
                consumer.Assign(partition, StartPosition.AtOffset(offset));
                OnMoved(partition, long.MinValue, offset);
            }

            while (!_closing.IsCancellationRequested)
            {
                using var fetched = await consumer.ReadAsync(_closing.Token).ConfigureAwait(false);
                var partition = new TopicAndPartition(fetched.Topic, fetched.Partition);
                var offset = nextOffsets[partition];
                Count(fetched, offset);
                OnMoved(partition, offset, fetched.NextOffset);
                nextOffsets[partition] = fetched.NextOffset;
                var isBehind = !fetched.IsAtEnd;
                if (isBehind ? behind.Add(partition) : behind.Remove(partition))
                {
                    Interlocked.Add(ref _behindCount, isBehind ? 1 : -1);
                }
            }
        }
        catch (OperationCanceledException) when (_closing.IsCancellationRequested)
        {
            // The load is over.
        }
#pragma warning disable CA1031 // Whatever ends a consumer ends the load, which shows it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            stop.Fail(e);
        }
    }

    private void Count(FetchedRecords fetched, long firstOffset)
    {
        var (nowNs, recordsCount, valueBytes, foreignCount) = (MonotonicClock.NowNs, 0L, 0L, 0L);
        var (stamp, nextOffset) = (Stamp, firstOffset);
        foreach (var record in fetched)
        {
            if (record.Offset < nextOffset)
            {
                throw new LoadFailedException(
                    $"{fetched.Topic}-{fetched.Partition}: got offset {record.Offset}, expected {nextOffset} or more");
            }

            nextOffset = record.Offset + 1;
            if (stamp is not null)
            {
                if (!stamp.TryRead(record.Value, nowNs, out var intendedNs))
                {
                    foreignCount++;
                    continue;
                }

                Latency.Record(nowNs - intendedNs);
            }

            recordsCount++;
            valueBytes += record.Value.Length;
        }

        Interlocked.Add(ref _foreignRecordsCount, foreignCount);
        Interlocked.Add(ref _emptyOffsetsCount, fetched.NextOffset - firstOffset - recordsCount - foreignCount);
        if (recordsCount > 0)
        {
            var totalCount = Add(recordsCount, valueBytes);
            Volatile.Read(ref _awaited)?.Judge(totalCount);
        }
    }

    private void OnMoved(TopicAndPartition partition, long fromOffset, long toOffset)
    {
        if (Ends is { } ends && ends.TryGetValue(partition, out var end) && fromOffset < end && toOffset >= end
            && Interlocked.Increment(ref _endsReachedCount) == ends.Count * settings.GroupsCount)
        {
            _atEnds.SetResult();
        }
    }

    private static ConsumerOptions OptionsFor(LoadTarget target, ConsumeSettings settings) => new()
    {
        BootstrapServers = target.BootstrapServers,
        Security = target.Security,
        OnResponse = target.Throttles.OnResponse,
        ClientId = "fastlog-load",
        // A load counts offsets up to the high watermark.
        IsolationLevel = IsolationLevel.ReadUncommitted,
        FetchMinBytes = settings.FetchMinBytes,
        FetchMaxWaitMs = settings.FetchMaxWaitMs,
        FetchMaxBytes = settings.FetchMaxBytes,
        MaxPartitionFetchBytes = settings.PartitionFetchMaxBytes,
    };

    private sealed class Awaited(long recordsCount)
        : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public void Judge(long count)
        {
            if (count >= recordsCount)
            {
                TrySetResult();
            }
        }
    }
}
