using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Connecting;

namespace FastLog.Replication.Mirroring;

/// <summary>Lets the followers' fetcher read another cluster: as a consumer, in large answers, at the mirror's pace,
/// and by name where topics have no ids.</summary>
internal sealed class SourceConnection : LeaderConnection
{
    /// <summary>A round looks at every partition, so a fetch for many that rest waits a millisecond for each, up to
    /// this long. A record ends the wait.</summary>
    public const int RestMsMax = 2_500;

    private const short ByNameVersionMax = 12;
    private const int Consumer = -1;

    // After so much, more is likely to wait, and the next fetch travels while the disk syncs.
    private const int BacklogBytesMin = 512 * 1024;

    // Beside its partitions, an answer may list an aborted transaction for every so many bytes of records.
    private const int BytesPerAborted = 128;
    private const int SpareEntriesCount = 1_024;

    private readonly MirrorSource _source;
    private readonly NodeConnection _connection;
    private readonly CancellationToken _stopping;
    private readonly ReadAhead _readAhead;
    private readonly SourceSession _session = new();
    private readonly SourcePace _pace = new();
    private long _lastBytes;
    private int _backoffMs;

    public SourceConnection(
        MirrorSource source, NodeConnection connection, bool hasTopicIds, CancellationToken stopping)
        : base(connection, connection.VersionOf(ApiKey.Fetch, hasTopicIds ? short.MaxValue : ByNameVersionMax)) =>
        (_source, _connection, _stopping, _readAhead) = (source, connection, stopping, new(connection, FetchVersion));

    private bool IsByName => FetchVersion <= ByNameVersionMax;

    private long NowMs => _source.Context.NowMs;

    private int WaitMsMax => _source.Context.Options.SocketTimeoutMs / 2;

    public override async ValueTask<IDisposable> FetchAsync(FetchRequest request, FetchResponse response)
    {
        var throttleMs = _source.ThrottleMs;
        if (throttleMs > 0)
        {
            _pace.OnBusyUntil(NowMs + (long)throttleMs);
        }

        var pause = TimeSpan.FromMilliseconds(Math.Max(_backoffMs, _pace.PauseMs) + throttleMs);
        await Task.Delay(pause, _source.Context.Time, _stopping).ConfigureAwait(false);
        Translate(request);
        var askedBytes = request.MaxBytes;
        using var alarm = _source.ListWhileOverdue(request.MaxWaitMs);
        var frame = await SendAsync(request, response).ConfigureAwait(false);
        var bytes = Identify(response);
        (_lastBytes, response.HasMore) = (bytes, bytes >= BacklogBytesMin);
        _source.CountFetched(bytes);
        _backoffMs = response.ErrorCode == ErrorCode.None ? 0 : _source.Context.Options.FetchBackoffMs;
        _pace.OnAnswer(askedBytes, bytes, response.ThrottleTimeMs, _session.OnAnswer(response, NowMs), NowMs);
        if (IsVoid(response, bytes) && request.MaxWaitMs >= Math.Min(SourcePace.LongWaitMs, WaitMsMax))
        {
            try
            {
                await FillGapsAsync(request.MaxWaitMs, response).ConfigureAwait(false);
            }
            catch
            {
                frame.Dispose();
                throw;
            }
        }

        return frame;
    }

    public override Task<TResponse> RequestAsync<TResponse>(IRequest<TResponse> request, CancellationToken cancellation)
    {
        (request as ListOffsetsRequest)?.ReplicaId = Consumer;
        return base.RequestAsync(request, cancellation);
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync().ConfigureAwait(false);
        _readAhead.Drop();
    }

    // A source sends a batch whatever its size, unless another partition, a quota or an error takes its place.
    private static bool IsVoid(FetchResponse response, long bytes) =>
        bytes == 0 && response is { ErrorCode: ErrorCode.None, ThrottleTimeMs: 0 };

    // Several partitions overlap by having several fetchers.
    private ValueTask<IDisposable> SendAsync(FetchRequest request, FetchResponse response)
    {
        if (_session.Count == 1 && request.Topics.Count == 1 && _source.Mirror.BytesPerSecond <= 0 && !_pace.IsReduced
            && (_lastBytes > request.MaxBytes / 2 || _readAhead.IsUnderWay))
        {
            return new(_readAhead.FetchAsync(request, response));
        }

        _readAhead.Drop();
        return base.FetchAsync(request, response);
    }

    private void Translate(FetchRequest request)
    {
        _session.OnRequest(request, NowMs);
        request.ReplicaId = request.ReplicaState.ReplicaId = Consumer;
        request.ReplicaState.ReplicaEpoch = -1;
        (request.MinBytes, request.MaxBytes) = (1, _pace.BytesOf(_source.FetchBytesMax));
        var rests = _lastBytes == 0 && request.MaxWaitMs == _source.Context.Options.FetchWaitMsMax;
        var waitMs = Math.Max(_pace.WaitMs, rests ? Math.Min(_session.Count, RestMsMax) : 0);
        request.MaxWaitMs = Math.Max(request.MaxWaitMs, Math.Min(waitMs, WaitMsMax));
        foreach (var topic in request.Topics)
        {
            topic.Topic = _source.Names.NameOf(topic.TopicId);
            foreach (var partition in topic.Partitions)
            {
                partition.PartitionMaxBytes = request.MaxBytes;
                _source.FollowerOf(topic.TopicId, partition.Partition)?.Pace = _pace;
            }
        }

        foreach (var topic in request.ForgottenTopicsData)
        {
            topic.Topic = _source.Names.NameOf(topic.TopicId);
        }

        // Many connections fetch at a time, so each takes only what its request can explain.
        var entriesMax = (2L * _session.Count) + (_source.FetchBytesMax / BytesPerAborted) + SpareEntriesCount;
        _connection.Limits = _connection.Limits with { EntriesMax = entriesMax };
    }

    /// <summary>Gives the topics of an answer their ids, and returns the size of its records.</summary>
    private long Identify(FetchResponse response)
    {
        var bytes = 0L;
        foreach (var topic in response.Responses)
        {
            topic.TopicId = IsByName ? _source.Names.IdOf(topic.Topic) : topic.TopicId;
            bytes += topic.Partitions.Sum(partition => (long)partition.Records.SizeInBytes);
        }

        return bytes;
    }

    /// <summary>
    /// Kafka before 4.0 and Redpanda can compact a log's last batches away and keep its end. Kafka 4 leaves an empty
    /// batch there, and this puts one into the answer. A source that is only slow must not pass for that: its topic
    /// must allow a gap, and long fetches must have found nothing at the gap's first offset and at its last.
    /// </summary>
    private async Task FillGapsAsync(int waitMs, FetchResponse response)
    {
        var suspects = _session.Stuck(NowMs).ToLookup(one => _source.Names.NameOf(one.TopicId));
        var topics = await FindTopicsWithGapsAsync(suspects.Select(topic => topic.Key)).ConfigureAwait(false);
        var stuck = topics.SelectMany(topic => suspects[topic]).ToDictionary(one => (one.TopicId, one.Index));
        if (stuck.Count == 0)
        {
            return;
        }

        var last = new FetchResponse();
        using var frame = await base.FetchAsync(AskForLastOffsets(stuck.Values, waitMs), last).ConfigureAwait(false);
        var isVoid = IsVoid(last, Identify(last));
        foreach (var (topicId, data) in last.Responses.SelectMany(
            topic => topic.Partitions, (topic, data) => (topic.TopicId, data)))
        {
            if (stuck.Remove((topicId, data.PartitionIndex), out var one))
            {
                one.HasLastRecord = data.Records.SizeInBytes > 0;
                if (isVoid && data is { ErrorCode: ErrorCode.None, PreferredReadReplica: < 0 }
                    && data.HighWatermark == one.SourceEnd)
                {
                    _source.TellOfGap(_source.Names.NameOf(topicId), one.Index, one.Offset, one.SourceEnd - 1);
                    data.Records = new(MirrorBatches.Empty(one.Offset, one.SourceEnd));
                    response.Responses.Add(new() { TopicId = topicId, Partitions = { data } });
                }
            }
        }
    }

    /// <summary>Those of some topics whose configs at the source allow a gap. The copy's own may be different.
    /// </summary>
    private async Task<HashSet<string>> FindTopicsWithGapsAsync(IEnumerable<string> topics)
    {
        var request = new DescribeConfigsRequest();
        foreach (var topic in topics)
        {
            var resource = request.Resources.Add();
            (resource.ResourceType, resource.ResourceName) = ((sbyte)ConfigResourceType.Topic, topic);
            resource.ConfigurationKeys = [.. GapRule.Keys];
        }

        try
        {
            var answer = request.Resources.Count == 0
                ? new DescribeConfigsResponse()
                : await _connection.RequestAsync(request, _stopping).ConfigureAwait(false);
            return [.. answer.Results
                .Where(result => result.ErrorCode == ErrorCode.None
                    && GapRule.Allows(key => result.Configs.FirstOrDefault(config => config.Name == key)?.Value))
                .Select(result => result.ResourceName)];
        }
        catch (RequestFailedException e) when (e.ErrorCode == ErrorCode.UnsupportedVersion)
        {
            return [];
        }
    }

    private FetchRequest AskForLastOffsets(IEnumerable<SourceSession.Entry> partitions, int waitMs)
    {
        var request = new FetchRequest { ReplicaId = Consumer, SessionEpoch = -1, MaxWaitMs = waitMs };
        (request.MinBytes, request.MaxBytes) = (1, 1);
        foreach (var ofTopic in partitions.GroupBy(one => one.TopicId))
        {
            var topic = request.Topics.Add();
            (topic.TopicId, topic.Topic) = (ofTopic.Key, _source.Names.NameOf(ofTopic.Key));
            foreach (var one in ofTopic)
            {
                var asked = topic.Partitions.Add();
                (asked.Partition, asked.CurrentLeaderEpoch) = (one.Index, one.LeaderEpoch);
                (asked.FetchOffset, asked.PartitionMaxBytes) = (one.SourceEnd - 1, 1);
            }
        }

        return request;
    }
}
