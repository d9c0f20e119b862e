using FastLog.Broker.Schemas;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Registry.State;
using FastLog.Registry.Store;

namespace FastLog.Registry.Tests;

/// <summary>
/// <c>_schemas</c> behind a bad network. Requests are lost or come long after their sender has given up; answers are
/// lost; a new leader keeps or drops what was not committed; compaction removes what it may.
/// </summary>
internal sealed class SimulatedTopic(ManualClock clock, Random random)
{
    private static readonly Guid Id = Guid.NewGuid();
    private static readonly SchemaRecord Blank = new("""{"keytype":"NOOP","magic":0}""", null);

    private readonly List<(long Offset, SchemaRecord Record)> _committed = [];
    private readonly Queue<Batch> _uncommitted = [];
    private long _logEnd;

    /// <summary>False plants a mistake: the leader appends whatever comes.</summary>
    public bool IsFenced { get; init; } = true;

    /// <summary>False plants a mistake: a removed record leaves a blank one, so that nobody misses it.</summary>
    public bool ShowsGaps { get; init; } = true;

    public long HighWatermark { get; private set; }

    /// <summary>Every batch that was ever committed, with the request that has sent it.</summary>
    public List<(int Request, List<SchemaRecord> Records)> History { get; } = [];

    /// <summary>The way of a node to the leader.</summary>
    /// <param name="request">Tells which request the node is working on.</param>
    public ISchemaTopic Connect(Func<int> request) => new Link(this, request);

    public void Commit()
    {
        if (_uncommitted.TryDequeue(out var batch))
        {
            batch.Records.ForEach(record => _committed.Add((HighWatermark++, record)));
            History.Add((batch.Request, batch.Records));
            batch.Answer(new(ErrorCode.None));
        }
    }

    public void ChangeLeader()
    {
        var batches = _uncommitted.ToList();
        _uncommitted.Clear();
        batches.Take(random.Next(batches.Count + 1)).ToList().ForEach(_uncommitted.Enqueue);
        _logEnd = HighWatermark + _uncommitted.Sum(batch => batch.Records.Count);
        batches.ForEach(batch => batch.Answer(new(ErrorCode.NotLeaderOrFollower)));
    }

    /// <param name="tombstonesBelow">Where all that run have read to.</param>
    /// <param name="loses">A planted mistake: the records that go although they are the last of their key.</param>
    public void Compact(long tombstonesBelow, Predicate<SchemaRecord> loses)
    {
        var last = _committed.GroupBy(one => one.Record.Key).ToDictionary(key => key.Key, key => key.Last().Offset);
        _committed.RemoveAll(one => one.Offset < last[one.Record.Key]
            || (one.Offset < tombstonesBelow && (one.Record.Value is null || loses(one.Record))));
        for (var offset = 0; !ShowsGaps && offset < HighWatermark; offset++)
        {
            if (offset == _committed.Count || _committed[offset].Offset > offset)
            {
                _committed.Insert(offset, (offset, Blank));
            }
        }
    }

    private Task<SchemaTopicAnswer> SendAsync(Action<Action<SchemaTopicAnswer>> serve)
    {
        var done = new TaskCompletionSource<SchemaTopicAnswer>();
        Travel(() => serve(answer => Travel(() => done.TrySetResult(answer))));
        clock.After(100, () => done.TrySetResult(new(ErrorCode.NetworkException)));
        return done.Task;
    }

    private void Travel(Action arrive)
    {
        if (random.Next(30) > 0)
        {
            clock.After(random.Next(20) == 0 ? random.Next(400) : random.Next(3), arrive);
        }
    }

    private SchemaTopicAnswer Read(long offset)
    {
        List<byte> batches = [];
        foreach (var (at, record) in _committed.Where(one => one.Offset >= offset).Take(random.Next(8, 30)))
        {
            var batch = SchemaBatches.Pack([record], 0);
            RecordBatchHeader.WriteBaseOffset(batch, at);
            batches.AddRange(batch);
        }

        return new(ErrorCode.None) { TopicId = Id, Batches = batches.ToArray(), EndOffset = HighWatermark };
    }

    private void Append(long endOffset, Batch batch)
    {
        if (IsFenced && endOffset != _logEnd)
        {
            batch.Answer(new(SchemaTopicAnswer.Overtaken));
            return;
        }

        _uncommitted.Enqueue(batch);
        _logEnd += batch.Records.Count;
    }

    private sealed record Batch(int Request, List<SchemaRecord> Records, Action<SchemaTopicAnswer> Answer);

    private sealed class Link(SimulatedTopic topic, Func<int> request) : ISchemaTopic
    {
        public bool Exists => true;

        public Task<SchemaTopicAnswer> ReadAsync(long offset) => topic.SendAsync(answer => answer(topic.Read(offset)));

        public Task<SchemaTopicAnswer> AppendAsync(Guid topicId, long endOffset, ReadOnlyMemory<byte> batch)
        {
            var (sender, records) = (request(), SchemaBatches.Unpack(batch.Span, 0).Records);
            return topic.SendAsync(
                answer => topic.Append(endOffset, new Batch(sender, records.ConvertAll(one => one.Record), answer)));
        }
    }
}
