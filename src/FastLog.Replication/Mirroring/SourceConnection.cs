using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Connecting;

namespace FastLog.Replication.Mirroring;

/// <summary>Lets the followers' fetcher read another cluster: as a consumer, in large answers, at the mirror's pace,
/// and by name where topics have no ids.</summary>
internal sealed class SourceConnection(
    MirrorSource source, NodeConnection connection, bool hasTopicIds, CancellationToken stopping)
    : LeaderConnection(connection, connection.VersionOf(ApiKey.Fetch, hasTopicIds ? short.MaxValue : ByNameVersionMax))
{
    private const short ByNameVersionMax = 12;
    private const int Consumer = -1;

    // After so much, more is likely to wait, and the next fetch travels while the disk syncs.
    private const int BacklogBytesMin = 512 * 1024;

    private int _backoffMs;

    private bool IsByName => FetchVersion <= ByNameVersionMax;

    public override async ValueTask<IDisposable> FetchAsync(FetchRequest request, FetchResponse response)
    {
        var pause = TimeSpan.FromMilliseconds(_backoffMs + source.ThrottleMs);
        await Task.Delay(pause, source.Context.Time, stopping).ConfigureAwait(false);
        Translate(request);
        var frame = await base.FetchAsync(request, response).ConfigureAwait(false);
        var bytes = 0L;
        foreach (var topic in response.Responses)
        {
            topic.TopicId = IsByName ? source.Names.IdOf(topic.Topic) : topic.TopicId;
            bytes += topic.Partitions.Sum(partition => (long)partition.Records.SizeInBytes);
        }

        response.HasMore = bytes >= BacklogBytesMin;
        source.CountFetched(bytes);
        _backoffMs = response.ErrorCode == ErrorCode.None ? 0 : source.Context.Options.FetchBackoffMs;
        return frame;
    }

    public override Task<TResponse> RequestAsync<TResponse>(IRequest<TResponse> request, CancellationToken cancellation)
    {
        (request as ListOffsetsRequest)?.ReplicaId = Consumer;
        return base.RequestAsync(request, cancellation);
    }

    private void Translate(FetchRequest request)
    {
        request.ReplicaId = request.ReplicaState.ReplicaId = Consumer;
        request.ReplicaState.ReplicaEpoch = -1;
        (request.MinBytes, request.MaxBytes) = (1, source.FetchBytesMax);
        foreach (var topic in request.Topics)
        {
            topic.Topic = source.Names.NameOf(topic.TopicId);
            foreach (var partition in topic.Partitions)
            {
                partition.PartitionMaxBytes = request.MaxBytes;
            }
        }

        foreach (var topic in request.ForgottenTopicsData)
        {
            topic.Topic = source.Names.NameOf(topic.TopicId);
        }
    }
}
