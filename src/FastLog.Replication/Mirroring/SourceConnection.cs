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

    private readonly MirrorSource _source;
    private readonly CancellationToken _stopping;
    private readonly ReadAhead _readAhead;
    private readonly HashSet<(Guid TopicId, int Index)> _inSession = [];
    private long _lastBytes;
    private int _backoffMs;

    public SourceConnection(
        MirrorSource source, NodeConnection connection, bool hasTopicIds, CancellationToken stopping)
        : base(connection, connection.VersionOf(ApiKey.Fetch, hasTopicIds ? short.MaxValue : ByNameVersionMax)) =>
        (_source, _stopping, _readAhead) = (source, stopping, new(connection, FetchVersion));

    private bool IsByName => FetchVersion <= ByNameVersionMax;

    public override async ValueTask<IDisposable> FetchAsync(FetchRequest request, FetchResponse response)
    {
        var pause = TimeSpan.FromMilliseconds(_backoffMs + _source.ThrottleMs);
        await Task.Delay(pause, _source.Context.Time, _stopping).ConfigureAwait(false);
        Translate(request);
        var frame = await SendAsync(request, response).ConfigureAwait(false);
        var bytes = 0L;
        foreach (var topic in response.Responses)
        {
            topic.TopicId = IsByName ? _source.Names.IdOf(topic.Topic) : topic.TopicId;
            bytes += topic.Partitions.Sum(partition => (long)partition.Records.SizeInBytes);
        }

        (_lastBytes, response.HasMore) = (bytes, bytes >= BacklogBytesMin);
        _source.CountFetched(bytes);
        _backoffMs = response.ErrorCode == ErrorCode.None ? 0 : _source.Context.Options.FetchBackoffMs;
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

    // Several partitions overlap by having several fetchers.
    private ValueTask<IDisposable> SendAsync(FetchRequest request, FetchResponse response)
    {
        if (_inSession.Count == 1 && request.Topics.Count == 1 && _source.Mirror.BytesPerSecond <= 0
            && (_lastBytes > request.MaxBytes / 2 || _readAhead.IsUnderWay))
        {
            return new(_readAhead.FetchAsync(request, response));
        }

        var options = _source.Context.Options;
        if (_lastBytes == 0 && request.MaxWaitMs == options.FetchWaitMsMax)
        {
            var restMs = Math.Min(_inSession.Count, Math.Min(RestMsMax, options.SocketTimeoutMs / 2));
            request.MaxWaitMs = Math.Max(request.MaxWaitMs, restMs);
        }

        _readAhead.Drop();
        return base.FetchAsync(request, response);
    }

    private void Translate(FetchRequest request)
    {
        if (request.SessionEpoch == 0)
        {
            _inSession.Clear();
        }

        request.ReplicaId = request.ReplicaState.ReplicaId = Consumer;
        request.ReplicaState.ReplicaEpoch = -1;
        (request.MinBytes, request.MaxBytes) = (1, _source.FetchBytesMax);
        foreach (var topic in request.Topics)
        {
            topic.Topic = _source.Names.NameOf(topic.TopicId);
            foreach (var partition in topic.Partitions)
            {
                partition.PartitionMaxBytes = request.MaxBytes;
                _inSession.Add((topic.TopicId, partition.Partition));
            }
        }

        foreach (var topic in request.ForgottenTopicsData)
        {
            topic.Topic = _source.Names.NameOf(topic.TopicId);
            _inSession.ExceptWith(topic.Partitions.Select(index => (topic.TopicId, index)));
        }
    }
}
