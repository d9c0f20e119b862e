using FastLog.Broker.Authorization;
using FastLog.Broker.Delayed;
using FastLog.Broker.FetchSessions;
using FastLog.Broker.Requests;
using FastLog.Broker.Topics;
using FastLog.Network;
using FastLog.Platform.Memory;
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
public sealed class FetchHandler : RequestHandler
{
    private const int ConsumerReplicaId = -1;
    private const short ZstdVersionMin = 10;
    private const short RackVersionMin = 11;
    private const short ReplicaStateVersionMin = 15;

    // A frame's length is 31 bits; half of it leaves room for a first batch above the limit and for the headers.
    private const int FrameRecordsMaxBytes = 1 << 30;

    private readonly ReplicaRegistry _replicas;
    private readonly TimerWheel _wheel;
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
        _wheel = wheel;
        _sessions = sessions;
        _fetchMaxBytes = Math.Min(fetchMaxBytes, FrameRecordsMaxBytes);
        var responses = new FetchResponses(hints, sessions);
        _operations = new(pool => new FetchOperation(pool, wheel, replicas, responses));
    }

    public override ApiKey ApiKey => ApiKey.Fetch;

    public override RequestStream? Stream => RequestStreams.Fetches;

    /// <summary>See <see cref="FetchLimits.Rivals"/>.</summary>
    public required Func<Rivals> Rivals { get; init; }

    /// <summary>Fetches that are worked on or wait for records.</summary>
    public int InFlightCount => _operations.RentedCount;

    /// <summary>Incremental fetch sessions.</summary>
    public FetchSessionCache Sessions => _sessions;

    internal override void Handle(in RequestContext context, ref MessageReader body)
    {
        context.NoteConsumer();
        var request = context.State.Fetch;
        request.Decode(ref body, context.Version);
        var hasState = context.Version >= ReplicaStateVersionMin;
        var replicaId = hasState ? request.ReplicaState.ReplicaId : request.ReplicaId;
        var isFollower = replicaId > ConsumerReplicaId && !request.IsForCopy;
        var line = FindLine(context, request, isFollower);
        if (request.IsForCopy)
        {
            // The connection's next fetch is decoded into the same object.
            CopyFetch.Begin(context, _replicas, request.ToArray(context.Version));
            return;
        }

        if (isFollower)
        {
            context.Response.MarkFollower();
            if (request.FreeStateBytes >= 0 && context.MayBeNode())
            {
                context.State.Budget?.NoteFollower(replicaId, request.FreeStateBytes);
            }
        }

        var asker = isFollower ? context.WithoutQuota() : context;

        // Anybody can call itself a follower, but only a node's new session may end those of others.
        var isPrivileged = isFollower && (request.SessionEpoch != 0 || context.CheckCluster() == ErrorCode.None);
        var session = Admit(context, FetchContext.For(request, context.Version, _sessions, isPrivileged));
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

        line?.OnRequest(session.Session);
        if (session.Session is { Streams: true } streamed)
        {
            TellLeaders(streamed, limits);
        }

        if (request.IsReport)
        {
            context.Response.CompleteWithoutResponse();
            return;
        }

        var operation = _operations.Rent();
        operation.Begin(asker, session, limits, line);
        if (session is { Session: null, Error: ErrorCode.None })
        {
            AddTargets(operation.Reads, request, usesTopicIds: context.Version >= 13);
        }

        if (line is null)
        {
            operation.Start();
            return;
        }

        context.Response.MarkWaiting(RequestPhase.Idle);
        line.Add(operation);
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

    /// <summary>Lets only a node stream, and only on a connection that it uses for no other kind of fetch.</summary>
    /// <returns>The line that the request joins; null for an ordinary fetch.</returns>
    private static FetchLine? FindLine(in RequestContext context, FetchRequest request, bool isFollower)
    {
        request.Streams = request.Streams && isFollower && context.CheckCluster() == ErrorCode.None;
        if (request.Streams)
        {
            var line = context.State.FetchLine ??= new FetchLine();
            return line.IsFull ? throw new ProtocolException("a follower has too many fetches waiting") : line;
        }

        if (request.IsReport || context.State.FetchLine is { IsEmpty: false })
        {
            throw new ProtocolException("only a follower that streams may report or have several fetches waiting");
        }

        context.Response.HoldFollowing();
        return null;
    }

    private void TellLeaders(FetchSession session, in FetchLimits limits)
    {
        // The high watermark may move, and a producer get its answer.
        using var answer = FollowUp.Offer();
        lock (session)
        {
            session.TellLeaders(_replicas, limits, _wheel.ElapsedMs());
        }
    }

    private int FetchBytesMax(in RequestContext context, int wantedBytes)
    {
        var bytesMax = Math.Min(wantedBytes, _fetchMaxBytes);
        return context.Quotas?.FetchBytesMax(context, bytesMax) ?? bytesMax;
    }

    /// <summary>Ends a consumer's session that has grown beyond its client's room. Its fetches go on without one.
    /// </summary>
    private FetchContext Admit(in RequestContext context, in FetchContext fetch)
    {
        if (fetch.Session is not { Privileged: false } session || session.Count <= session.AdmittedCount)
        {
            return fetch;
        }

        var bytes = (long)(session.Count - session.AdmittedCount) * StateCosts.FetchedPartitionBytes;
        (session.ClientId, session.AdmittedCount) = (context.Header.ClientId ?? "", session.Count);
        if (context.Room?.TryTake(StateKind.FetchSessions, session.ClientId, bytes) ?? true)
        {
            return fetch;
        }

        _sessions.Remove(session.Id);
        return new FetchContext(null, false, fetch.Incremental ? ErrorCode.FetchSessionIdNotFound : ErrorCode.None);
    }
}
