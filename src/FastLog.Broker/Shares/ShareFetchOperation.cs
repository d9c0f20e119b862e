using FastLog.Broker.Requests;
using FastLog.Coordination.Share;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.Broker.Shares;

/// <summary>One ShareFetch on its way: acquires records, waits while there are none, and holds their bytes.</summary>
internal sealed class ShareFetchOperation(ShareService shares, RequestContext request, ShareSession session)
    : IDisposable
{
    // Even a fetch that does not want to wait for records waits so long for a share partition that is being loaded,
    // or whose records are being read from the disk.
    private const int LoadWaitMs = 1_000;

    private readonly PooledBufferWriter _records = new();
    private readonly Dictionary<Guid, ShareFetchResponse.ShareFetchableTopicResponse> _topics = [];
    private readonly Dictionary<SharePartitionKey, ShareFetchResponse.PartitionData> _entries = [];
    private readonly List<(ShareFetchResponse.PartitionData Entry, Range Bytes)> _fetched = [];
    private readonly List<Task> _loading = [];
    private readonly List<(LedSharePartition Led, long SeenOffsets)> _idle = [];
    private readonly List<LedSharePartition> _watched = [];
    private TaskCompletionSource? _woken;

    /// <summary>The answer; valid until this is disposed.</summary>
    public ShareFetchResponse Response { get; } = new();

    public int RecordsBytes => _records.WrittenCount;

    /// <summary>The part of the answer about a partition.</summary>
    public ShareFetchResponse.PartitionData EntryOf(SharePartitionKey key)
    {
        if (!_entries.TryGetValue(key, out var entry))
        {
            if (!_topics.TryGetValue(key.TopicId, out var topic))
            {
                _topics[key.TopicId] = topic = Response.Responses.Add();
                topic.TopicId = key.TopicId;
            }

            _entries[key] = entry = topic.Partitions.Add();
            (entry.PartitionIndex, entry.Records) = (key.Partition, RecordsField.Empty);
        }

        return entry;
    }

    /// <summary>Returns when there are enough records or an error, the time is up, or the session has ended.</summary>
    public async ValueTask FetchAsync(
        SessionSharePartition[] partitions, FetchBudget budget, int bytesMin, int waitMsMax)
    {
        var context = shares.Context;
        var startMs = context.Clock.NowMs;
        while (true)
        {
            // Nothing is locked while there is too little: other members may take it, and no lock runs down.
            var isTooLittle = bytesMin > 1 && context.Clock.NowMs - startMs < waitMsMax
                && !budget.IsSpent && !HasBytes(partitions, bytesMin);
            if ((!isTooLittle && TryFetch(partitions, budget))
                || session.IsClosed || context.Stopping.IsCancellationRequested)
            {
                break;
            }

            var waitMs = Math.Max(waitMsMax, _loading.Count > 0 ? LoadWaitMs : 0) - (context.Clock.NowMs - startMs);
            if (waitMs <= 0 && !isTooLittle)
            {
                break;
            }

            StopWaiting();
            var woken = _woken = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            foreach (var (led, seenOffsets) in _idle)
            {
                _watched.Add(led);
                led.Wait(woken, seenOffsets);
            }

            var news = Task.WhenAny([woken.Task, session.Closed, .. _loading]);
            await context.WaitAsync(news, waitMs).ConfigureAwait(false);
        }

        StopWaiting();
        foreach (var (entry, bytes) in _fetched)
        {
            entry.Records = new RecordsField(_records.WrittenMemory[bytes]);
        }
    }

    public void Dispose()
    {
        StopWaiting();
        _records.Dispose();
    }

    private void StopWaiting()
    {
        foreach (var led in _watched)
        {
            led.StopWaiting(_woken!);
        }

        _watched.Clear();
        // This takes the wait off the session's task, which lives on.
        _woken?.TrySetResult();
    }

    /// <returns>Whether the partitions have so many bytes to deliver, or there is an error to tell.</returns>
    private bool HasBytes(SessionSharePartition[] partitions, int bytesMin)
    {
        _idle.Clear();
        _loading.Clear();
        foreach (var partition in partitions)
        {
            if (Open(partition, out var led) != ErrorCode.None)
            {
                return true;
            }

            if (led?.MeasureBacklog(bytesMin) is var (offsets, bytes))
            {
                _idle.Add((led, offsets));
                if ((bytesMin -= bytes) <= 0)
                {
                    return true;
                }
            }
        }

        return partitions.Length == 0;
    }

    /// <returns>Whether there is something to tell.</returns>
    private bool TryFetch(SessionSharePartition[] partitions, FetchBudget budget)
    {
        _idle.Clear();
        _loading.Clear();
        var hasError = false;
        for (var i = 0; i < partitions.Length && !budget.IsSpent; i++)
        {
            if (Fetch(partitions[i], budget) is not ErrorCode.None and var error)
            {
                var entry = EntryOf(partitions[i].Key);
                (entry.ErrorCode, entry.ErrorMessage) = (error, error.Message());
                (partitions[i].Opened, hasError) = (null, true);
            }
        }

        return hasError || _fetched.Count > 0 || budget.IsSpent || partitions.Length == 0;
    }

    /// <summary>Finds what serves a partition, which is null after an error and while it is being loaded.</summary>
    private ErrorCode Open(SessionSharePartition partition, out LedSharePartition? ready)
    {
        ready = null;
        if (shares.Partitions.Check(request, partition.Key) is not ErrorCode.None and var refusal)
        {
            return refusal;
        }

        var opened = partition.Opened;
        if (opened?.Led.Failure is not (null or ErrorCode.None or LedSharePartition.Outdated) and { } failure)
        {
            return failure;
        }

        if (opened is null || opened.Led.Failure == LedSharePartition.Outdated)
        {
            if (shares.Partitions.Open(partition.Key) is not { } led)
            {
                return ErrorCode.UnknownTopicOrPartition;
            }

            partition.Opened = opened = new OpenedSharePartition(led, led.ConfirmAsync());
        }

        if (!opened.Confirmed.IsCompleted || opened.Led.Failure != ErrorCode.None)
        {
            _loading.Add(opened.Confirmed);
            return ErrorCode.None;
        }

        ready = opened.Led;
        return ErrorCode.None;
    }

    private ErrorCode Fetch(SessionSharePartition partition, FetchBudget budget)
    {
        var refusal = Open(partition, out var led);
        if (led is null)
        {
            return refusal;
        }

        var start = RecordsBytes;
        var (acquired, error, diskRead) = led.Acquire(session, budget, _records);
        if (acquired.Count == 0)
        {
            _idle.Add((led, 0));
            if (diskRead is not null)
            {
                _loading.Add(diskRead);
            }

            return error;
        }

        var entry = EntryOf(partition.Key);
        _fetched.Add((entry, start..RecordsBytes));
        var recordsCount = 0L;
        foreach (var batch in acquired)
        {
            recordsCount += batch.LastOffset - batch.FirstOffset + 1;
            var range = entry.AcquiredRecords.Add();
            (range.FirstOffset, range.LastOffset, _, range.DeliveryCount) = batch;
        }

        var (usage, key) = (request.State.Usage, partition.Key);
        usage?.NoteTime();
        usage?.CountRecords(UsageKind.Read, key.TopicId, key.Partition, RecordsBytes - start, recordsCount);
        return ErrorCode.None;
    }
}
