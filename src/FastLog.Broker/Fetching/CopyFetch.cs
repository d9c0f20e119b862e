using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Replication.Repair;

namespace FastLog.Broker.Fetching;

/// <summary>The fetch of a broker that repairs or compares its replica. It needs the rights of a follower.</summary>
internal static class CopyFetch
{
    /// <summary>Answers when the replica's disk has been read.</summary>
    public static void Begin(in RequestContext context, ReplicaRegistry replicas, byte[] body)
    {
        var request = new FetchRequest();
        request.DecodeFrom(body, context.Version);
        var refusal = context.CheckCluster();
        var asker = refusal == ErrorCode.None ? context.WithoutQuota() : context;
        asker.Response.MarkWaiting(RequestPhase.Disk);
        _ = RequestHandler<FetchRequest, FetchResponse>.AnswerLaterAsync(
            asker, new(CopyService.AnswerAsync(replicas, request, refusal)));
    }
}
