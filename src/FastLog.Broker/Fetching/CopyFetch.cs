using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Replication.Repair;

namespace FastLog.Broker.Fetching;

/// <summary>The fetch of a broker that repairs or compares its replica. It needs the rights of a follower.</summary>
internal static class CopyFetch
{
    /// <summary>Answers on another thread, since it reads the disk.</summary>
    public static void Begin(in RequestContext context, ReplicaRegistry replicas, byte[] body)
    {
        var request = new FetchRequest();
        request.DecodeFrom(body, context.Version);
        var refusal = context.CheckCluster();
        var asker = refusal == ErrorCode.None ? context.WithoutQuota() : context;
        asker.Response.MarkWaiting();
        _ = RequestHandler<FetchRequest, FetchResponse>.AnswerLaterAsync(
            asker, new(NodeEnvironment.Current.Run(() => CopyService.Answer(replicas, request, refusal))));
    }
}
