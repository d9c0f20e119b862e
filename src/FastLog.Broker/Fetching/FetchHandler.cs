using FastLog.Broker.Authorization;
using FastLog.Broker.Delayed;
using FastLog.Broker.FetchSessions;
using FastLog.Broker.Requests;
using FastLog.Broker.Topics;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Replication;
using FastLog.Replication.Partitions;

namespace FastLog.Broker.Fetching;

/// <summary>
/// Fetch: records of many partitions in one answer, as they lie in the log. Waits for <c>min.bytes</c> up to
/// <c>max.wait</c>; sessions (KIP-227) keep the list of partitions from request to request.
/// </summary>
internal sealed class FetchHandler : RequestHandler
{
    private const int ConsumerReplicaId = -1;
    private const short ZstdVersionMin = 10;
    private const short RackVersionMin = 11;
    private const short ReplicaStateVersionMin = 15;

    // A frame's length is 31 bits; half of it leaves room for a first batch above the limit and for the headers.
    private const int FrameRecordsMaxBytes = 1 << 30;

    private readonly ReplicaRegistry _replicas;
    private readonly FetchSessionCache _sessions;
    private readonly OperationPool<FetchOperation> _operations;
    private readonly int _fetchMaxBytes;

    /// <summary>Creates the handler.</summary>
    /// <param name="replicas">Partitions of this node.</param>
    /// <param name="wheel">Deadlines of waiting fetches.</param>
    /// <param name="sessions">Incremental fetch sessions.</param>
    /// <param name="fetchMaxBytes"><c>fetch.max.bytes</c>: upper limit of one answer whatever the request says.</param>
    /// <param name="hints">Tell who leads what is not led here.</param>
    public FetchHandler(
        ReplicaRegistry replicas, TimerWheel wheel, FetchSessionCache sessions, int fetchMaxBytes, LeaderHints hints)
    {
        _replicas = replicas;
        _sessions = sessions;
        _fetchMaxBytes = Math.Min(fetchMaxBytes, FrameRecordsMaxBytes);
        var responses = new FetchResponses(hints, sessions);
        _operations = new(pool => new FetchOperation(pool, wheel, replicas, responses));
    }

    public override ApiKey ApiKey => ApiKey.Fetch;

    /// <summary>See <see cref="FetchLimits.Rivals"/>.</summary>
    public required Func<Rivals> Rivals { get; init; }

    /// <summary>Fetches that are worked on or wait for records.</summary>
    public int InFlightCount => _operations.RentedCount;

    /// <summary>Incremental fetch sessions.</summary>
    public FetchSessionCache Sessions => _sessions;

    internal override void Handle(in RequestContext context, ref MessageReader body)
    {
        var request = context.State.Fetch;
        request.Decode(ref body, context.Version);
        if (request.IsForCopy)
        {
            // The connection's next fetch is decoded into the same object.
            CopyFetch.Begin(context, _replicas, request.ToArray(context.Version));
            return;
        }

        var hasState = context.Version >= ReplicaStateVersionMin;
        var replicaId = hasState ? request.ReplicaState.ReplicaId : request.ReplicaId;
        var isFollower = replicaId > ConsumerReplicaId;
        if (isFollower)
        {
            context.Response.MarkFollower();
        }

        var asker = isFollower ? context.WithoutQuota() : context;
        if (request.SyncReport != 0)
        {
            TakeReport(asker, request, replicaId);
            return;
        }

        var session = FetchContext.For(request, context.Version, _sessions, isFollower);
        var limits = new FetchLimits(
            request.MinBytes,
            FetchBytesMax(asker, request.MaxBytes),
            session.Error == ErrorCode.None ? request.MaxWaitMs : 0,
            ReadCommitted: request.IsolationLevel == 1,
            MayHaveZstd: context.Version >= ZstdVersionMin,
            FollowerId: isFollower ? replicaId : ConsumerReplicaId,
            FollowerEpoch: hasState ? request.ReplicaState.ReplicaEpoch : -1,
            RackId: context.Version >= RackVersionMin && !isFollower ? request.RackId : null,
            Rivals: Rivals,
            Access: context.Access);

        var operation = _operations.Rent();
        operation.Begin(asker, session, limits);
        if (session is { Session: null, Error: ErrorCode.None })
        {
            AddTargets(operation.Reads, request, usesTopicIds: context.Version >= 13);
        }

        operation.Start();
    }

    private static void AddTargets(FetchReads reads, FetchRequest request, bool usesTopicIds)
    {
        foreach (var topic in request.Topics)
        {
            foreach (var partition in topic.Partitions)
            {
                reads.Add(FetchContext.TargetOf(topic, partition, usesTopicIds), null);
            }
        }
    }

    private void TakeReport(in RequestContext context, FetchRequest report, int followerId)
    {
        var refusal = context.CheckCluster();
        if (refusal == ErrorCode.None && _sessions.Find(report.SessionId) is { } session)
        {
            // The high watermark may move, and a producer get its answer.
            using var answer = FollowUp.Offer();
            lock (session)
            {
                session.OnReport(followerId, report.SessionEpoch, (SyncReport)report.SyncReport, _replicas);
            }
        }

        context.Respond(new FetchResponse { ErrorCode = refusal });
    }

    private int FetchBytesMax(in RequestContext context, int wantedBytes)
    {
        var bytesMax = Math.Min(wantedBytes, _fetchMaxBytes);
        return context.Quotas?.FetchBytesMax(context, bytesMax) ?? bytesMax;
    }
}
