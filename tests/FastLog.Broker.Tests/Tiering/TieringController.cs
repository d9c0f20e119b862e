using FastLog.Broker.Tests.Replication;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Raft.Log;

namespace FastLog.Broker.Tests.Tiering;

/// <summary>Lets a <see cref="TestController"/> record what is in the store, by the real controller's rules.</summary>
internal sealed class TieringController : IControllerChannel
{
    private readonly TestController _controller;
    private volatile bool _isAway;
    private int _missedCount;

    public TieringController(TestController controller)
    {
        _controller = controller;
        Metadata = new MetadataPublisher(controller.Image.ClusterId, _ => { });
        Metadata.OnCaughtUp();
        controller.Applied += records => Metadata.OnCommitted(new CommittedBatch(
            Metadata.Current.LastOffset + 1, 1, MetadataCodec.Encode([.. records.Select(RecordVersions.Versioned)])));
        var own = new RemoteFolder(Guid.NewGuid(), InternalTopics.ClusterMetadata);
        controller.Decide(_ => [RemoteRecords.Of(own, Guid.Empty, RemoteFolderState.InUse)]);
    }

    public MetadataPublisher Metadata { get; }

    /// <summary>Whether requests time out.</summary>
    public bool IsAway
    {
        get => _isAway;
        set => _isAway = value;
    }

    /// <summary>How many have.</summary>
    public int MissedCount => Volatile.Read(ref _missedCount);

    public Task<TResponse> SendAsync<TResponse>(
        IRequest<TResponse> request, TimeSpan timeout, CancellationToken cancellation = default)
        where TResponse : class, IResponse, new()
    {
        if (IsAway)
        {
            Interlocked.Increment(ref _missedCount);
            throw new TimeoutException("no controller answers");
        }

        var asked = (AssignReplicasToDirsRequest)(object)request;
        IResponse? response = null;
        _controller.Decide(image =>
        {
            var decision = ControllerState.ChangeRemote(image, asked, MetadataCodec.Decode(asked.RemoteChange));
            response = decision.Result;
            return decision.Records.Select(record => record.Record);
        });
        return Task.FromResult((TResponse)response!);
    }
}
