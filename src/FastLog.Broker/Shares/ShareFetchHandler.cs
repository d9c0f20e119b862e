using FastLog.Broker.Requests;
using FastLog.Broker.Topics;
using FastLog.Coordination.Share;
using FastLog.Network;
using FastLog.Platform.Memory;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Shares;

/// <summary>
/// ShareFetch: takes a member's acknowledgements, and locks more records for it when those are durable. It is answered
/// once there are MinBytes to deliver or its time is up, and locks nothing while it waits.
/// </summary>
internal sealed class ShareFetchHandler(ShareService shares, LeaderHints hints, int fetchBytesMax) : RequestHandler
{
    private const sbyte BatchOptimized = 0;
    private const sbyte RecordLimit = 1;
    private const int RefusalWaitMsMax = 500;

    public override ApiKey ApiKey => ApiKey.ShareFetch;

    public override RequestStream? Stream => RequestStreams.Shares;

    internal override void Handle(in RequestContext context, ref MessageReader body)
    {
        context.NoteConsumer();
        var request = new ShareFetchRequest();
        request.Decode(ref body, context.Version);
        if (WhyInvalid(request) is { } reason)
        {
            context.Respond(Refuse(ErrorCode.InvalidRequest, reason));
            return;
        }

        var (session, error) =
            shares.Sessions.Enter(context, request.GroupId, request.MemberId, request.ShareSessionEpoch);
        if (error == ErrorCode.ShareSessionLimitReached)
        {
            _ = RefuseLaterAsync(context, request, error.Message());
        }
        else if (session is null)
        {
            context.Respond(Refuse(error, error.Message()));
        }
        else if (Update(session, request) is not { } partitions)
        {
            shares.Sessions.Close(session, isOrderly: false);
            context.Respond(Refuse(
                ErrorCode.InvalidRequest, $"A share session may have {ShareSession.PartitionsMax} partitions."));
        }
        else if (!TryAdmit(context, session, partitions.Length))
        {
            shares.Sessions.Close(session, isOrderly: true);
            _ = RefuseLaterAsync(
                context, request, "The broker has no memory left for more share sessions of this group or client.");
        }
        else
        {
            session.PrefersCommitted = request.PrefersCommitted;
            _ = AnswerAsync(context, request, session, partitions);
        }
    }

    private static bool TryAdmit(in RequestContext context, ShareSession session, int partitionsCount)
    {
        var bytes = (long)(partitionsCount - session.AdmittedCount) * StateCosts.ShareFetchedPartitionBytes;
        var isRunning = session.AdmittedCount > 0;
        session.AdmittedCount = Math.Max(session.AdmittedCount, partitionsCount);
        return bytes <= 0
            || (context.Room?.TryTake(StateKind.ShareSessions, session.GroupId, bytes, isRunning) ?? true);
    }

    private static ShareFetchResponse Refuse(ErrorCode error, string? message) =>
        new() { ErrorCode = error, ErrorMessage = message };

    private static string? WhyInvalid(ShareFetchRequest request) => request switch
    {
        { ShareAcquireMode: not (BatchOptimized or RecordLimit) } =>
            $"There is no acquire mode {request.ShareAcquireMode}.",
        { IsRenewAck: true } and not { MaxWaitMs: 0, MinBytes: 0, MaxBytes: 0, MaxRecords: 0 } =>
            "A fetch that renews locks must have MaxWaitMs, MinBytes, MaxBytes and MaxRecords of 0.",
        { ShareSessionEpoch: ShareSessions.OpenEpoch }
            when request.Topics.Any(topic => topic.Partitions.Any(p => p.AcknowledgementBatches.Count > 0)) =>
            "The first request of a share session cannot acknowledge records.",
        _ => null,
    };

    private static SessionSharePartition[]? Update(ShareSession session, ShareFetchRequest request) => session.Update(
        request.Topics.SelectMany(
            topic => topic.Partitions,
            (topic, asked) => new SharePartitionKey(session.GroupId, topic.TopicId, asked.PartitionIndex)),
        request.ForgottenTopicsData.SelectMany(
            topic => topic.Partitions,
            (topic, index) => new SharePartitionKey(session.GroupId, topic.TopicId, index)));

    // Java's consumer asks for a session again without a pause, so an answer at once would have both sides spin.
    private async Task RefuseLaterAsync(RequestContext context, ShareFetchRequest request, string? message)
    {
        context.Response.MarkWaiting(RequestPhase.Idle);
        await shares.Context.PauseAsync(Math.Clamp(request.MaxWaitMs, 0, RefusalWaitMsMax)).ConfigureAwait(false);
        context.RespondOrClose(Refuse(ErrorCode.ShareSessionLimitReached, message));
    }

    private async Task AnswerAsync(
        RequestContext context, ShareFetchRequest request, ShareSession session, SessionSharePartition[] partitions)
    {
        using var fetch = new ShareFetchOperation(shares, context, session);
        try
        {
            var acknowledged = Acknowledge(context, request, session, fetch);
            if (request.ShareSessionEpoch == ShareSessions.CloseEpoch)
            {
                shares.Sessions.Close(session, isOrderly: true);
                partitions = [];
            }

            var waitMsMax = request.MaxWaitMs;
            foreach (var (entry, stored) in acknowledged)
            {
                context.Response.MarkWaiting(RequestPhase.Coordinator);
                if (await stored.ConfigureAwait(false) is not ErrorCode.None and var error)
                {
                    (entry.AcknowledgeErrorCode, entry.AcknowledgeErrorMessage) = (error, error.Message());
                    waitMsMax = 0;
                }
            }

            context.Response.MarkWaiting(RequestPhase.Idle);
            var bytesMax = Math.Max(1, context.Quotas?.FetchBytesMax(context, fetchBytesMax) ?? fetchBytesMax);
            bytesMax = Math.Min(request.MaxBytes, bytesMax);
            var budget = new FetchBudget(request.MaxRecords, bytesMax, request.ShareAcquireMode == RecordLimit)
            {
                BatchSize = request is { ShareAcquireMode: BatchOptimized, BatchSize: > 0 }
                    ? request.BatchSize
                    : long.MaxValue,
                IsPatient = request.IsPatient,
            };
            await fetch.FetchAsync(partitions, budget, Math.Min(request.MinBytes, bytesMax), waitMsMax)
                .ConfigureAwait(false);
            fetch.Response.AcquisitionLockTimeoutMs = session.LockDurationMsOn(shares.Context.Node);
            fetch.Response.ThrottleTimeMs = context.Quotas?.CountFetched(context, fetch.RecordsBytes) ?? 0;
            context.State.Racks?.Count(context, RackPaths.Share, fetch.RecordsBytes, clientRack: null);
            hints.AddTo(fetch.Response, context);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            context.Response.CloseConnection($"{ApiKey} failed: {e}");
            return;
        }

        context.RespondOrClose(fetch.Response);
    }

    private List<(ShareFetchResponse.PartitionData Entry, Task<ErrorCode> Stored)> Acknowledge(
        in RequestContext context, ShareFetchRequest request, ShareSession session, ShareFetchOperation fetch)
    {
        List<(ShareFetchResponse.PartitionData, Task<ErrorCode>)> all = [];
        foreach (var topic in request.Topics)
        {
            foreach (var asked in topic.Partitions)
            {
                var key = new SharePartitionKey(session.GroupId, topic.TopicId, asked.PartitionIndex);
                var entry = fetch.EntryOf(key);
                if (asked.AcknowledgementBatches.Count > 0)
                {
                    var batches = asked.AcknowledgementBatches.Select(
                        batch => (batch.FirstOffset, batch.LastOffset, (IReadOnlyList<sbyte>)batch.AcknowledgeTypes));
                    var said = Acknowledgement.Read(batches, request.IsRenewAck);
                    all.Add((entry, shares.Partitions.AcknowledgeAsync(context, key, session.MemberId, said)));
                }
            }
        }

        return all;
    }
}
