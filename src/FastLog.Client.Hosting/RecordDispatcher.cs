using FastLog.Client.Consuming;
using FastLog.Protocol;
using Job = FastLog.Client.Hosting.PartitionBacklog.Job;

namespace FastLog.Client.Hosting;

/// <summary>
/// Reads ahead into a backlog for each partition, and runs up to handler.concurrency records at once. Partitions take
/// turns record by record. The consumer is told what is unfinished, so its automatic commits never pass that.
/// </summary>
/// <param name="consumer">It is closed at the end. Its lock is taken inside this one's.</param>
/// <param name="attempt">Handles a record for the nth time. Gives null when it is finished, or else the pause before
/// the next attempt. An exception ends the run.</param>
/// <param name="ending">Once it is cancelled, no record starts.</param>
internal sealed class RecordDispatcher(
    Consumer consumer, Func<ConsumedRecord, int, Task<TimeSpan?>> attempt, CancellationTokenSource ending)
    : IRebalanceListener
{
    private const int BacklogBytesMin = 64 * 1024;

    private readonly Lock _gate = new();
    private readonly CancellationToken _ended = ending.Token;
    private readonly CopyBlocks _blocks = new();

    // Only partitions with unfinished records have one.
    private readonly Dictionary<TopicAndPartition, PartitionBacklog> _backlogs = [];
    private readonly Queue<PartitionBacklog> _turns = new();
    private readonly List<(Job Job, long StartedAt, Task Ended)> _running = [];
    private Task? _failure;
    private bool _isClosing;

    private ConsumerOptions Options => consumer.Options;

    private long BacklogBytesMax => Math.Max(BacklogBytesMin, Options.FetchMaxBytes / Math.Max(1, _backlogs.Count));

    /// <summary>Runs until it is cancelled or fails. Then it waits for the records at hand, and commits.</summary>
    public async Task RunAsync(string[] topics)
    {
        try
        {
            consumer.GroupAnswered += OnGroupAnswered;
            consumer.Subscribe(topics, this);
            while (true)
            {
                using var fetched = await consumer.ReadAsync(_ended).ConfigureAwait(false);
                Add(fetched);
            }
        }
        catch (OperationCanceledException) when (_ended.IsCancellationRequested)
        {
            // The host stops, or an attempt has thrown.
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.CorruptMessage)
        {
            // The records before the damage are good, and no restart would get further with them.
            await DrainAsync(_ => true).ConfigureAwait(false);
            throw;
        }
        finally
        {
            await ending.CancelAsync().ConfigureAwait(false);
            await DrainAsync(_ => true).ConfigureAwait(false);
            _isClosing = true;
            await consumer.CloseAsync(CancellationToken.None).ConfigureAwait(false);
        }

        await (_failure ?? Task.CompletedTask).ConfigureAwait(false);
    }

    public Task OnAssignedAsync(IReadOnlyCollection<TopicAndPartition> partitions) => Task.CompletedTask;

    public async Task OnRevokedAsync(IReadOnlyCollection<TopicAndPartition> partitions)
    {
        await OnLostAsync(partitions).ConfigureAwait(false);
        if (!_isClosing)
        {
            await consumer.CommitQuietlyAsync(Options.ApiTimeoutMs, consumer.Closing).ConfigureAwait(false);
        }
    }

    // Waits for the records at hand, so that none runs beside itself if the partition comes back.
    public Task OnLostAsync(IReadOnlyCollection<TopicAndPartition> partitions)
    {
        lock (_gate)
        {
            foreach (var partition in partitions)
            {
                _backlogs.Remove(partition);
            }
        }

        return DrainAsync(partitions.Contains);
    }

    private void Add(FetchedRecords fetched)
    {
        var (records, endOffset) = (new List<ConsumedRecord>(), fetched.NextOffset);
        fetched.TakeUntil(fetched.WantedOffset);
        try
        {
            fetched.CopyTo(records, _blocks);
        }
        catch (Exception) when (records.Count > 0)
        {
            // The next fetch begins at the damage, and fails.
            endOffset = records[^1].Offset + 1;
        }

        var partition = new TopicAndPartition(fetched.Topic, fetched.Partition);
        lock (_gate)
        {
            if (!_backlogs.TryGetValue(partition, out var backlog))
            {
                _backlogs[partition] = backlog = new PartitionBacklog(partition, Options.HandlerOrder);
            }

            var (hadTurn, count) = (backlog.HasReady, 0);
            while (count < records.Count && backlog.SizeBytes < BacklogBytesMax)
            {
                backlog.Add(records[count++]);
            }

            // What has no room is fetched again.
            fetched.TakeUntil(count < records.Count ? records[count].Offset : endOffset);
            OnChangeLocked(backlog, hadTurn);
        }
    }

    private bool IsOwnedLocked(PartitionBacklog backlog) => _backlogs.GetValueOrDefault(backlog.Name) == backlog;

    private void OnChangeLocked(PartitionBacklog backlog, bool hadTurn)
    {
        consumer.OnBacklog(backlog.Name, backlog.UnfinishedOffset, isFull: backlog.SizeBytes > BacklogBytesMax / 2);
        if (backlog.SizeBytes == 0)
        {
            _backlogs.Remove(backlog.Name);
        }
        else if (backlog.HasReady && !hadTurn)
        {
            _turns.Enqueue(backlog);
        }

        StartReadyLocked();
    }

    private void OnGroupAnswered()
    {
        lock (_gate)
        {
            StartReadyLocked();
        }
    }

    private void StartReadyLocked()
    {
        // A member that may be out of its group starts nothing: another one may have the partitions by now.
        while (_running.Count < Options.HandlerConcurrency && !_ended.IsCancellationRequested
            && consumer.IsSurelyMember && _turns.TryDequeue(out var next))
        {
            if (IsOwnedLocked(next))
            {
                StartLocked(next);
            }
        }

        consumer.OnWork(_running.Count > 0 ? _running[0].StartedAt : null);
    }

    private void StartLocked(PartitionBacklog backlog)
    {
        var job = backlog.Take();
        _running.Add((job, Options.TimeProvider.GetTimestamp(), Task.Run(() => AttemptAsync(job))));
        if (backlog.HasReady)
        {
            _turns.Enqueue(backlog);
        }
    }

    private async Task AttemptAsync(Job job)
    {
        TimeSpan? pause = Timeout.InfiniteTimeSpan;
        try
        {
            pause = await attempt(job.Record, ++job.Attempts).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            _failure ??= Task.FromException(e);
            await ending.CancelAsync().ConfigureAwait(false);
        }

        lock (_gate)
        {
            var hadTurn = job.Backlog.HasReady;
            if (pause is null)
            {
                job.Backlog.Finish(job);
            }

            _running.RemoveAll(one => one.Job == job);
            OnChangeLocked(job.Backlog, hadTurn);
        }

        if (pause is { } delay)
        {
            _ = RetryAsync(job, delay);
        }
    }

    private async Task RetryAsync(Job job, TimeSpan pause)
    {
        await Task.Delay(pause, Options.TimeProvider, _ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_gate)
        {
            if (IsOwnedLocked(job.Backlog))
            {
                var hadTurn = job.Backlog.HasReady;
                job.Backlog.MakeReady(job);
                OnChangeLocked(job.Backlog, hadTurn);
            }
        }
    }

    private async Task DrainAsync(Func<TopicAndPartition, bool> isMeant)
    {
        while (FindRunning() is { } running)
        {
            await running.ConfigureAwait(false);
        }

        Task? FindRunning()
        {
            lock (_gate)
            {
                return _running.Where(one => isMeant(one.Job.Backlog.Name)).Select(one => one.Ended).FirstOrDefault();
            }
        }
    }
}
