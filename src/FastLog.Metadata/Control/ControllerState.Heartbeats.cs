using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Control;

/// <content>BrokerHeartbeat: which brokers live, may lead, and may stop (KIP-631, KIP-841).</content>
public sealed partial class ControllerState
{
    /// <summary>Hears a broker, and does what it asks for if it can be done by now.</summary>
    /// <param name="image">The cluster.</param>
    /// <param name="sessions">Who is alive.</param>
    /// <param name="request">How far the broker is, and what it wants.</param>
    /// <param name="nextOffset">Offset that the first record will have.</param>
    /// <param name="nowMs">The time.</param>
    internal Decision<BrokerHeartbeatResponse> Heartbeat(
        MetadataImage image, BrokerSessions sessions, BrokerHeartbeatRequest request, long nextOffset, long nowMs)
    {
        if (CheckBroker(image, request.BrokerId, request.BrokerEpoch, out var broker) is { } error)
        {
            return new([], new BrokerHeartbeatResponse { ErrorCode = error });
        }

        var records = new List<MetadataRecord>();
        sessions.Touch(broker.Id, broker.Epoch, request.CurrentMetadataOffset, nowMs);
        sessions.TakeReports(broker, request.Replicas);
        if (request.CordonedLogDirs is { } cordoned && Cordons.AreByDirectory(image)
            && !cordoned.ToHashSet().SetEquals(broker.CordonedDirectoryIds))
        {
            records.Add(RecordVersions.Versioned(BrokerRecords.ToCordonsRecord(broker, cordoned)));
        }

        var phase = NextPhase(image, sessions, broker, request);
        switch (phase)
        {
            case BrokerPhase.Fenced or BrokerPhase.MayStop when !broker.IsFenced:
                records.AddRange(Fence(image, broker));
                break;
            case BrokerPhase.Active when broker.IsFenced:
                records.AddRange(Unfence(image, sessions, broker));
                break;
            case BrokerPhase.ShuttingDown:
                records.AddRange(BeginShutdown(image, broker));
                sessions.BeginShutdown(broker.Id, broker.Epoch, nextOffset + records.Count - 1);
                break;
        }

        if (phase == BrokerPhase.MayStop)
        {
            // It goes now, and may be back before a session would have ended.
            sessions.End(broker.Id, broker.Epoch);
        }

        return new(
            records,
            new BrokerHeartbeatResponse
            {
                IsCaughtUp = HasCaughtUp(broker, request),
                IsFenced = phase is BrokerPhase.Fenced or BrokerPhase.MayStop,
                ShouldShutDown = phase == BrokerPhase.MayStop,
            });
    }

    /// <summary>A broker is gone: its session has ended, or its process was seen to end.</summary>
    /// <param name="image">The cluster.</param>
    /// <param name="brokerId">The broker.</param>
    /// <param name="brokerEpoch">The run that is gone; a later one is left alone.</param>
    /// <returns>Whether it was fenced by this.</returns>
    internal Decision<bool> FenceGone(MetadataImage image, int brokerId, long brokerEpoch) =>
        image.FindBroker(brokerId) is { IsFenced: false } broker && broker.Epoch == brokerEpoch
            ? new(Fence(image, broker), true)
            : new([], false);

    /// <summary>Null when it is the present run of a registered broker.</summary>
    private static ErrorCode? CheckBroker(MetadataImage image, int brokerId, long brokerEpoch, out BrokerImage broker)
    {
        broker = image.FindBroker(brokerId)!;
        return broker is null ? ErrorCode.BrokerIdNotRegistered
            : broker.Epoch != brokerEpoch ? ErrorCode.StaleBrokerEpoch
            : null;
    }

    private static BrokerPhase NextPhase(
        MetadataImage image, BrokerSessions sessions, BrokerImage broker, BrokerHeartbeatRequest request)
    {
        if (broker.IsFenced)
        {
            return request.WantShutDown ? BrokerPhase.MayStop
                : !request.WantFence && HasCaughtUp(broker, request) ? BrokerPhase.Active
                : BrokerPhase.Fenced;
        }

        if (sessions.FindShutdownOffset(broker.Id, broker.Epoch) is { } offset)
        {
            // Whoever leads in its place must know before it goes.
            return HasLeaderships(image, broker.Id) || sessions.LowestOffset(image) < offset
                ? BrokerPhase.ShuttingDown
                : BrokerPhase.MayStop;
        }

        if (request.WantFence)
        {
            return request.WantShutDown ? BrokerPhase.MayStop : BrokerPhase.Fenced;
        }

        // Leaders need a controller's word to go on without a follower, and this one may take the quorum with it.
        var isController = image.Controllers.Any(controller => controller.Id == broker.Id);
        return !request.WantShutDown ? BrokerPhase.Active
            : isController || HasLeaderships(image, broker.Id) ? BrokerPhase.ShuttingDown
            : BrokerPhase.MayStop;
    }

    // A broker's epoch is the offset of its registration.
    private static bool HasCaughtUp(BrokerImage broker, BrokerHeartbeatRequest request) =>
        request.CurrentMetadataOffset >= broker.Epoch;

    private List<MetadataRecord> Fence(MetadataImage image, BrokerImage broker)
    {
        var records = new List<MetadataRecord>();
        AddPartitionChanges(records, image, BrokerMove.Leaving(broker), InSyncWith(broker.Id));
        records.Add(RecordVersions.Versioned(BrokerRecords.ToFenceRecord(broker)));
        return records;
    }

    private List<MetadataRecord> Unfence(MetadataImage image, BrokerSessions sessions, BrokerImage broker)
    {
        var unfenced = BrokerRecords.ToUnfenceRecord(broker.Id, broker.Epoch);
        var records = new List<MetadataRecord> { RecordVersions.Versioned(unfenced) };
        AddPartitionChanges(
            records,
            image,
            new BrokerMove(broker.Id, broker with { IsFenced = false }) { Sessions = sessions },
            partition => partition.Leader == PartitionImage.NoLeader);
        return records;
    }

    private List<MetadataRecord> BeginShutdown(MetadataImage image, BrokerImage broker)
    {
        var records = new List<MetadataRecord>();
        if (!broker.IsInControlledShutdown)
        {
            records.Add(RecordVersions.Versioned(BrokerRecords.ToShutdownRecord(broker)));
        }

        AddPartitionChanges(records, image, BrokerMove.Leaving(broker), InSyncWith(broker.Id));
        return records;
    }

    private enum BrokerPhase
    {
        Fenced,
        Active,
        ShuttingDown,
        MayStop,
    }
}
