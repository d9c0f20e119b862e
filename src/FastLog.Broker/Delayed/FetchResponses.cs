using FastLog.Broker.FetchSessions;
using FastLog.Broker.Requests;
using FastLog.Broker.Topics;
using FastLog.Broker.Usage;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using Microsoft.Extensions.ObjectPool;

namespace FastLog.Broker.Delayed;

/// <summary>
/// Builds fetch responses: headers from pooled messages, records as file regions that the connection sends from the
/// page cache.
/// </summary>
/// <param name="hints">Tell who leads what is not led here.</param>
/// <param name="sessions">The sessions, of which one ends when its first answer is held back.</param>
public sealed class FetchResponses(LeaderHints? hints = null, FetchSessionCache? sessions = null)
{
    // Clients of earlier versions do not know KAFKA_STORAGE_ERROR.
    private const short StorageErrorVersionMin = 6;

    private readonly ObjectPool<FetchResponse> _messages = ObjectPools.Of(() => new FetchResponse(), keptMax: 1024);

    /// <summary>Encodes and completes the answer. The reads' leases pass to the response.</summary>
    /// <param name="context">The request.</param>
    /// <param name="session">Its session.</param>
    /// <param name="reads">What was read.</param>
    /// <param name="limits">Those of the fetch.</param>
    /// <param name="waited">For a follower that streams, how long ago its fetch arrived.</param>
    public void Send(
        in RequestContext context,
        in FetchContext session,
        FetchReads reads,
        in FetchLimits limits,
        TimeSpan waited = default)
    {
        var response = _messages.Get();
        response.Reset();
        response.WaitedMicros = (long)waited.TotalMicroseconds;
        context.Response.Topic = FindHeaviestTopic(reads);
        if (context.Quotas?.TryFetch(context, reads.RecordsBytes) is > 0 and var waitMs)
        {
            response.ThrottleTimeMs = waitMs;
            HoldBack(response, session, reads);
        }
        else
        {
            var state = context.Connection.State as ConnectionState;
            var path = limits.IsFollower ? RackPaths.Replicate : RackPaths.Consume;
            state?.Traffic?.CountFetch(reads, limits.IsFollower);
            state?.Racks?.Count(context, path, reads.RecordsBytes, limits.RackId, limits.FollowerId);
            Count(state?.Usage, reads, limits.IsFollower ? UsageKind.Replicated : UsageKind.Read);
            if (Fill(response, session, reads, context.Version))
            {
                hints?.AddTo(response, context);
                foreach (ref readonly var read in reads.All)
                {
                    if (read.Error == ErrorCode.NotLeaderOrFollower)
                    {
                        LeaderHints.CloseIfTurnedAway(read.Partition, context);
                    }
                }
            }
        }

        if (context.RespondOrClose(response, ReleaseUnsent))
        {
            _messages.Return(response);
        }
    }

    /// <summary>Says in a response what was read. The reads' leases pass to it.</summary>
    /// <returns>Whether the client is to be told who leads one of the partitions.</returns>
    internal static bool Fill(FetchResponse response, in FetchContext session, FetchReads reads, short version)
    {
        response.ErrorCode = session.Error;
        response.HasMore = reads.HasMoreForFollower;
        if (session.Session is not { } live)
        {
            return AddPartitions(response, session, reads, version);
        }

        response.SessionId = live.Id;
        response.Streams = live.Streams;
        // A pipelined request may already change the session's partitions.
        lock (live)
        {
            return AddPartitions(response, session, reads, version);
        }
    }

    /// <summary>
    /// Says nothing of what was read: the client had too much already, and comes back for it. It takes an answer
    /// without the partitions that it asked for as no answer to the first fetch of a session, and begins another one
    /// (KIP-219).
    /// </summary>
    private void HoldBack(FetchResponse response, in FetchContext session, FetchReads reads)
    {
        reads.ReleaseLeases();
        if (session is { Incremental: true, Session: { } live })
        {
            response.SessionId = live.Id;
        }
        else if (session.Session is { } begun)
        {
            sessions?.Remove(begun.Id);
        }
    }

    private static string? FindHeaviestTopic(FetchReads reads)
    {
        (string? Topic, long Bytes) heaviest = (null, -1);
        foreach (ref readonly var read in reads.All)
        {
            if (read.Records.SizeInBytes > heaviest.Bytes)
            {
                heaviest = (read.Partition?.Topic, read.Records.SizeInBytes);
            }
        }

        return heaviest.Topic;
    }

    private static void Count(ConnectionUsage? usage, FetchReads reads, UsageKind kind)
    {
        if (usage is null || reads.RecordsBytes == 0)
        {
            return;
        }

        usage.NoteTime();
        var tally = usage.BeginTally(kind);
        foreach (ref readonly var read in reads.All)
        {
            if (read.Records.SizeInBytes is > 0 and var bytes)
            {
                tally.Add(read.Partition!, bytes, read.NextOffset - read.Target.FetchOffset);
            }
        }

        tally.End();
    }

    /// <summary>Lets go of the segments that a response holds which will never be written.</summary>
    private static void ReleaseUnsent(IResponse response)
    {
        foreach (var topic in ((FetchResponse)response).Responses)
        {
            foreach (var partition in topic.Partitions)
            {
                if (partition.Records.External is FileRegion { IsWritten: false } region)
                {
                    region.Dispose();
                }
            }
        }
    }

    /// <returns>Whether the client is to be told who leads one of them.</returns>
    private static bool AddPartitions(
        FetchResponse response, in FetchContext session, FetchReads reads, short version)
    {
        FetchResponse.FetchableTopicResponse? topic = null;
        var isLedElsewhere = false;
        var all = reads.All;
        for (var i = 0; i < all.Length; i++)
        {
            ref readonly var read = ref all[i];
            if (read.InSession is { } known)
            {
                if (FetchSession.IsOutdated(known, read.Target))
                {
                    reads.TakeRecords(i).Release();
                    continue;
                }

                var changed = session.Session!.Report(known, NewsOf(read));
                session.Session.RestIfIdle(reads, read);
                if (session.Incremental && !changed)
                {
                    continue;
                }
            }

            if (topic is null || topic.Topic != (read.Target.Topic ?? "") || topic.TopicId != read.Target.TopicId)
            {
                topic = response.Responses.Add();
                topic.Topic = read.Target.Topic ?? "";
                topic.TopicId = read.Target.TopicId;
            }

            Fill(topic.Partitions.Add(), read, version);
            if (read.Target.StreamNumber != 0)
            {
                GoOnStreaming(topic.Partitions[^1], read);
            }

            if (reads.IsOfFollower && read.Records.SizeInBytes > 0)
            {
                topic.Partitions[^1].AppendTimes =
                    read.Partition!.Replica.Log.TellAppendTimes(read.Target.FetchOffset, read.HighWatermark);
            }

            topic.Partitions[^1].Records = TakeRecords(reads, i);
            isLedElsewhere |= LeaderHints.Helps(read.Error);
        }

        return isLedElsewhere;
    }

    private static void GoOnStreaming(FetchResponse.PartitionData partition, in PartitionRead read)
    {
        partition.StreamNumber = read.Target.StreamNumber;
        (partition.StreamStartOffset, partition.StreamEndOffset) = (read.Target.FetchOffset, read.NextOffset);
        if (read.Records.SizeInBytes > 0)
        {
            read.InSession!.OnSent(read.NextOffset, read.Partition!.Replica.Log.EpochOf(read.NextOffset - 1));
        }
    }

    private static PartitionNews NewsOf(in PartitionRead read) => new(
        read.Error,
        read.Records.SizeInBytes > 0,
        read.DivergingEpoch is not null || read.PreferredReplica >= 0,
        read.HighWatermark,
        read.LogStartOffset);

    private static void Fill(FetchResponse.PartitionData partition, in PartitionRead read, short version)
    {
        partition.PartitionIndex = read.Target.PartitionIndex;
        partition.ErrorCode = read.Error == ErrorCode.KafkaStorageError && version < StorageErrorVersionMin
            ? ErrorCode.NotLeaderOrFollower
            : read.Error;
        partition.HighWatermark = read.Error == ErrorCode.None ? read.HighWatermark : -1;
        partition.LogStartOffset = read.Error == ErrorCode.None ? read.LogStartOffset : -1;
        partition.LastStableOffset = read.Error == ErrorCode.None ? read.LastStableOffset : -1;
        partition.PreferredReadReplica = read.PreferredReplica;
        partition.TombstonesGoneBelow = read is { Error: ErrorCode.None, Target.CleanedOffset: >= 0 }
            && read.Partition is { } led
            ? Math.Min(led.TombstonesGoneBelow, read.HighWatermark)
            : -1;
        partition.AbortedTransactions = AbortedOf(read);
        if (read.DivergingEpoch is { } diverging)
        {
            partition.DivergingEpoch.Epoch = diverging.Epoch;
            partition.DivergingEpoch.EndOffset = diverging.EndOffset;
        }
    }

    private static MessageList<FetchResponse.AbortedTransaction>? AbortedOf(in PartitionRead read)
    {
        if (read.Error != ErrorCode.None || read.Records.Aborted.Length == 0)
        {
            return null;
        }

        var list = new MessageList<FetchResponse.AbortedTransaction>();
        foreach (var aborted in read.Records.Aborted)
        {
            var entry = list.Add();
            entry.ProducerId = aborted.ProducerId;
            entry.FirstOffset = aborted.FirstOffset;
        }

        return list;
    }

    private static RecordsField TakeRecords(FetchReads reads, int index)
    {
        var partition = reads.All[index].Partition;
        var isThrottled = reads.All[index].IsThrottled;
        var records = reads.TakeRecords(index);
        if (records.SizeInBytes > 0)
        {
            partition!.CountFetched(records.SizeInBytes, reads.IsOfFollower);
            if (isThrottled)
            {
                partition.CountThrottled(records.SizeInBytes);
            }
        }

        var sent = records.ToRecords();
        if (sent.External is FileRegion region)
        {
            (region.Disk, region.DiskClass) = (records.Disk, reads.DiskClass);
        }

        return sent;
    }
}
