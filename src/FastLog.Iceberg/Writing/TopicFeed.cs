using FastLog.Client;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Schemas.Rest;
using Microsoft.Extensions.Logging;

namespace FastLog.Iceberg.Writing;

/// <summary>
/// Feeds an appender with the partitions that the group assigns, and commits in time. The group only shares the work:
/// positions come from the table, so two members that read one partition waste effort and do no harm.
/// </summary>
internal sealed class TopicFeed(
    TableContext context,
    TableAppender appender,
    Consumer consumer,
    AdminClient admin,
    WriterCondition condition,
    PacedThreads threads,
    CancellationToken stopping) : IRebalanceListener
{
    // A new table shows rows soon, whatever its interval.
    private static readonly TimeSpan FirstCommitAfter = TimeSpan.FromSeconds(3);

    // How soon an idle writer notices a rollback, and how often a damaged partition is tried.
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LastCommitTimeMax = TimeSpan.FromSeconds(5);

    // How soon a table without new records gives memory to those that have some.
    private static readonly TimeSpan ShareInterval = TimeSpan.FromSeconds(1);

    private readonly TimeSpan _interval = TimeSpan.FromMilliseconds(context.Definition.CommitIntervalMs);
    private readonly Guid _topicId = UuidText.Parse(appender.Tables.Progress.TopicId);
    private readonly HashSet<TopicAndPartition> _damaged = [];

    // Where the consumer goes on. It finds a truncation only if the epoch is the appender's too, not just the offset.
    private readonly Dictionary<TopicAndPartition, Position> _consumed = [];
    private long _committedAt = context.Time.GetTimestamp();
    private long _checkedAt = context.Time.GetTimestamp();
    private Task _groupCommit = Task.CompletedTask;
    private SampleWait? _wait;
    private bool _hasCommittedRecords;
    private bool _hasEnded;

    private bool HasRecords => appender.Advance.Reached.Count > 0;

    private TimeSpan Interval =>
        _hasCommittedRecords ? TimeSpan.FromMilliseconds(condition.CommitIntervalMs) : Min(_interval, FirstCommitAfter);

    private TimeSpan UntilCommit => Interval - context.Time.GetElapsedTime(_committedAt);

    private TimeSpan ReadTimeMax => appender.HeldBytes > 0 || _wait is not null ? ShareInterval : CheckInterval;

    private ILogger Logger => consumer.Options.Logger;

    /// <summary>Ends only with an exception: it was stopped, or table and topic must be opened again.</summary>
    public async Task RunAsync()
    {
        try
        {
            consumer.Subscribe([context.Definition.Topic], this);
            while (true)
            {
                var left = UntilCommit;
                await ReadForAsync(Min(left > TimeSpan.Zero ? left : Interval, ReadTimeMax));
                await EndWaitAsync();
                await RetryAsync(appender.KeepToShareAsync);
                var isCheckDue = context.Time.GetElapsedTime(_checkedAt) >= CheckInterval;
                if (HasRecords ? UntilCommit <= TimeSpan.Zero || appender.HasAgingFiles : isCheckDue)
                {
                    await CommitAsync();
                    condition.Recover(WriterActivity.Writing);
                }

                if (isCheckDue)
                {
                    await CheckAsync();
                }
            }
        }
        catch (KafkaException) when (HasRecords)
        {
            // If the topic was deleted, these rows are the only copy.
            await RetryAsync(appender.CommitAsync);
            throw;
        }
        catch (OperationCanceledException) when (HasRecords)
        {
            using var limit = new CancellationTokenSource(LastCommitTimeMax, context.Time);
            await appender.CommitAsync(limit.Token);
            throw;
        }
        finally
        {
            _hasEnded = true;
            context.Memory.Hold(context.Definition.Name, 0);
            (condition.Progress, condition.Partitions) = (appender.Tables.Progress, []);
        }
    }

    // The consumer may call its listener on the pool.
    public Task OnAssignedAsync(IReadOnlyCollection<TopicAndPartition> partitions)
    {
        condition.Partitions = consumer.Assignment;
        partitions.ToList().ForEach(Seek);
        // A commit also shows how far the former owner got.
        return threads.RunAsync(CommitAsync);
    }

    public Task OnRevokedAsync(IReadOnlyCollection<TopicAndPartition> partitions)
    {
        condition.Partitions = [.. condition.Partitions.Except(partitions)];
        return _hasEnded ? Task.CompletedTask : threads.RunAsync(CommitAsync);
    }

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private async Task ReadForAsync(TimeSpan duration)
    {
        // Timers round down to milliseconds.
        using var due = new CancellationTokenSource(duration + TimeSpan.FromMilliseconds(1), context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(due.Token, stopping);
        while (_wait is not { IsEnded: true })
        {
            try
            {
                using var fetched = await consumer.ReadAsync(either.Token);
                var advance = appender.Advance;
                await AppendAsync(fetched);
                if (appender.Advance != advance)
                {
                    Align();
                }
            }
            catch (OperationCanceledException) when (due.IsCancellationRequested && !stopping.IsCancellationRequested)
            {
                return;
            }
            catch (KafkaException e) when (e.ErrorCode is ErrorCode.OffsetOutOfRange or ErrorCode.CorruptMessage)
            {
                _wait?.IsEnded = true;
                await RelocateAsync(e);
            }

            if (duration > ReadTimeMax)
            {
                // The table was idle, and now holds memory.
                duration = ReadTimeMax;
                due.CancelAfter(duration);
            }

            // Other tables get their turn, and the thread its rest.
            await Task.Yield();
        }
    }

    private async Task AppendAsync(FetchedRecords fetched)
    {
        RequireSameTopic(fetched.TopicId);
        appender.BeginFetch();
        var partition = new TopicAndPartition(fetched.Topic, fetched.Partition);
        try
        {
            if (_wait is not null)
            {
                var records = fetched.GetEnumerator();
                LookAhead(fetched.Partition, ref records, isAtRecord: false, _wait);
                return;
            }

            var next = PositionOf(partition) with { Offset = fetched.WantedOffset };
            while (PositionOf(partition) == next)
            {
                if (TryAppendFrom(next.Offset, fetched))
                {
                    _consumed[partition] = PositionOf(partition);
                    return;
                }

                if (_wait is not null)
                {
                    return;
                }

                next = PositionOf(partition);
                await RetryAsync(appender.PrepareAsync);
            }

            Seek(partition);
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.CorruptMessage)
        {
            PauseDamaged(partition, e);
            Seek(partition);
        }
        finally
        {
            fetched.ReleaseScratch();
        }
    }

    private bool TryAppendFrom(long offset, FetchedRecords fetched)
    {
        var partition = fetched.Partition;
        var records = fetched.GetEnumerator();
        while (records.MoveNext())
        {
            // A commit may follow any record, and the epoch of a later batch would hide a truncation.
            var record = records.Current;
            if (record.Offset >= offset && !appender.TryAppend(partition, records.LeaderEpoch, record))
            {
                var wait = new SampleWait(context.Time, _interval);
                LookAhead(partition, ref records, isAtRecord: true, wait);
                _wait = wait.IsEnded ? null : wait;
                return false;
            }
        }

        // Markers, aborted records and compaction leave offsets without rows.
        appender.Advance.Reached[partition] = new Position(fetched.NextOffset, fetched.LeaderEpoch);
        appender.Advance.ReadBytes += fetched.SizeInBytes;
        return true;
    }

    private void LookAhead(
        int partition, ref FetchedRecords.RecordsEnumerator records, bool isAtRecord, SampleWait wait)
    {
        try
        {
            for (; !wait.IsEnded && (isAtRecord || records.MoveNext()); isAtRecord = false)
            {
                wait.IsEnded = wait.TryTake(partition, records.Current.Offset) && !appender.LookAhead(records.Current);
            }
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.CorruptMessage)
        {
            // The records before a damaged batch are appended first.
            wait.IsEnded = true;
        }
    }

    /// <summary>Gives the table its columns once the sample is complete, and goes back to the waiting records.
    /// </summary>
    private async Task EndWaitAsync()
    {
        _wait?.IsUnsure = appender.IsUnsure();
        if (_wait is { IsOver: true })
        {
            await RetryAsync(appender.PrepareAsync);
            _wait = null;
            consumer.Assignment.ToList().ForEach(Seek);
        }
    }

    /// <summary>Moves the partitions whose positions are no longer in their logs, and records the gaps.</summary>
    private async Task RelocateAsync(KafkaException failure)
    {
        // A failure at another position says nothing about the appender's, and a seek clears it.
        Align();
        var failed = consumer.FailedPartitions();
        if (failed.Count == 0)
        {
            return;
        }

        var (starts, ends) = (await ListAsync(StartPosition.Earliest), await ListAsync(StartPosition.Latest));
        await RequireSameTopicAsync();
        foreach (var (partition, truncation) in failed)
        {
            var offset = PositionOf(partition).Offset;
            var target = truncation is { } end
                ? new Position(end.Offset, end.LeaderEpoch)
                : new Position(Math.Max(starts[partition].Offset, Math.Min(offset, ends[partition].Offset)));
            if (target.Offset != offset)
            {
                var gap = appender.Advance.Jump(partition.Partition, target, context.NowMs);
                Logger.LogWarning("table {Table}: {Gap}", condition.Table, gap);
            }
            else if (truncation is not null)
            {
                // The leader cannot say where the logs part. Going back could store rows twice, so only the epoch goes.
                appender.Advance.Reached[partition.Partition] = target;
                Logger.LogWarning("table {Table}: {Reason}", condition.Table, failure.Message);
            }
            else
            {
                PauseDamaged(partition, failure);
            }

            Seek(partition);
        }

        Task<IReadOnlyDictionary<TopicAndPartition, FoundOffset>> ListAsync(StartPosition place) =>
            admin.ListOffsetsAsync(
                [.. failed.Keys.Select(name => KeyValuePair.Create(name, place))], cancellationToken: stopping);
    }

    /// <summary>Nothing is skipped, since a replica may repair the log. The other partitions go on.</summary>
    private void PauseDamaged(TopicAndPartition partition, KafkaException failure)
    {
        condition.Fail(WriterActivity.Reading, failure);
        _damaged.Add(partition);
        consumer.Pause(partition);
    }

    private async Task CheckAsync()
    {
        _checkedAt = context.Time.GetTimestamp();
        await RequireSameTopicAsync();
        if (_damaged.Count == 0)
        {
            condition.Recover(WriterActivity.Reading);
        }

        foreach (var partition in _damaged.Intersect(consumer.Assignment))
        {
            consumer.Resume(partition);
        }

        _damaged.Clear();
    }

    private async Task CommitAsync()
    {
        _hasCommittedRecords |= HasRecords;
        await RetryAsync(appender.CommitAsync);
        _committedAt = context.Time.GetTimestamp();
        Align();
        _groupCommit = CommitToGroupAsync(_groupCommit, appender.Tables.Progress);
    }

    /// <summary>Only tools that show a group's lag read these offsets, so the table does not wait for them.</summary>
    private async Task CommitToGroupAsync(Task previous, TableProgress progress)
    {
        await previous;
        if (!ReferenceEquals(progress, appender.Tables.Progress))
        {
            return;
        }

        try
        {
            await consumer.CommitOnceAsync(consumer.Assignment.ToDictionary(
                name => name, name => new OffsetAndMetadata(progress.PositionOf(name.Partition).Offset)));
        }
        catch (Exception e) when (e is KafkaException or OperationCanceledException or ObjectDisposedException)
        {
            Logger.LogDebug("table {Table}: the group's offsets lag: {Reason}", condition.Table, e.Message);
        }
    }

    /// <summary>Keeps the rows while store, catalog or registry fail.</summary>
    private async Task RetryAsync(Func<CancellationToken, Task> step)
    {
        for (var hasFailed = false; ; hasFailed = true)
        {
            try
            {
                await step(stopping);
                condition.See(appender.Tables);
                if (hasFailed)
                {
                    condition.Recover(WriterActivity.Writing);
                }

                return;
            }
            catch (Exception e) when (e is IOException or SchemaRegistryException)
            {
                await condition.BackOffAsync(e, stopping);
            }
        }
    }

    /// <summary>Must follow every commit, since one that is discarded moves any partition.</summary>
    private void Align()
    {
        foreach (var partition in consumer.Assignment)
        {
            var position = PositionOf(partition);
            if (consumer.Position(partition) != position.Offset || _consumed.GetValueOrDefault(partition) != position)
            {
                Seek(partition);
            }
        }
    }

    private void Seek(TopicAndPartition partition)
    {
        var (offset, leaderEpoch) = _consumed[partition] = PositionOf(partition);
        consumer.SeekTo(partition, new OffsetAndMetadata(offset, leaderEpoch));
    }

    private Position PositionOf(TopicAndPartition partition) => appender.Advance.PositionOf(partition.Partition);

    private async Task RequireSameTopicAsync() =>
        RequireSameTopic((await admin.DescribeTopicAsync(context.Definition.Topic, stopping)).Id);

    private void RequireSameTopic(Guid id)
    {
        if (id != _topicId)
        {
            throw new KafkaException(
                ErrorCode.UnknownTopicId, $"topic {context.Definition.Topic} was restored or created again");
        }
    }
}
