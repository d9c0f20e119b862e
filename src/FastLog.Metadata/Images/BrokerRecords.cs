using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Images;

/// <summary>The records about brokers, in both directions: to images and from them.</summary>
internal static class BrokerRecords
{
    private const sbyte Fence = 1;
    private const sbyte Unfence = -1;

    public static void Apply(IMessage record, MetadataDraft draft)
    {
        switch (record)
        {
            case RegisterBrokerRecord registration:
                draft.ChangeBrokers()[registration.BrokerId] = ToImage(registration);
                break;
            case UnregisterBrokerRecord unregistration:
                draft.ChangeBrokers().Remove(unregistration.BrokerId);
                break;
            case BrokerRegistrationChangeRecord change:
                Change(draft, change.BrokerId, change.BrokerEpoch, broker => Change(broker, change));
                break;
            case FenceBrokerRecord fence:
                Change(draft, fence.Id, fence.Epoch, broker => broker with { IsFenced = true });
                break;
            case UnfenceBrokerRecord unfence:
                Change(draft, unfence.Id, unfence.Epoch, broker => broker with { IsFenced = false });
                break;
        }
    }

    public static RegisterBrokerRecord ToRecord(BrokerImage broker)
    {
        var record = new RegisterBrokerRecord
        {
            BrokerId = broker.Id,
            IncarnationId = broker.IncarnationId,
            BrokerEpoch = broker.Epoch,
            Rack = broker.Rack,
            Fenced = broker.IsFenced,
            InControlledShutdown = broker.IsInControlledShutdown,
            CordonedLogDirs = broker.CordonedDirectoryIds.Count == 0 ? null : [.. broker.CordonedDirectoryIds],
        };
        foreach (var endPoint in broker.EndPoints)
        {
            var added = record.EndPoints.Add();
            added.Name = endPoint.ListenerName;
            added.Host = endPoint.Host;
            added.Port = (ushort)endPoint.Port;
            added.SecurityProtocol = endPoint.SecurityProtocol;
        }
        foreach (var feature in broker.Features)
        {
            var added = record.Features.Add();
            added.Name = feature.Name;
            added.MinSupportedVersion = feature.MinLevel;
            added.MaxSupportedVersion = feature.MaxLevel;
        }
        record.LogDirs.AddRange(broker.LogDirectoryIds);
        return record;
    }

    public static BrokerRegistrationChangeRecord ToFenceRecord(BrokerImage broker) =>
        new() { BrokerId = broker.Id, BrokerEpoch = broker.Epoch, Fenced = Fence };

    public static BrokerRegistrationChangeRecord ToUnfenceRecord(int brokerId, long epoch) =>
        new() { BrokerId = brokerId, BrokerEpoch = epoch, Fenced = Unfence };

    public static BrokerRegistrationChangeRecord ToShutdownRecord(BrokerImage broker) =>
        new() { BrokerId = broker.Id, BrokerEpoch = broker.Epoch, InControlledShutdown = 1 };

    public static BrokerRegistrationChangeRecord ToDirectoriesRecord(BrokerImage broker, IReadOnlyList<Guid> online)
    {
        var record = new BrokerRegistrationChangeRecord { BrokerId = broker.Id, BrokerEpoch = broker.Epoch };
        record.LogDirs.AddRange(online);
        return record;
    }

    public static BrokerRegistrationChangeRecord ToCordonsRecord(BrokerImage broker, IEnumerable<Guid> cordoned) =>
        new() { BrokerId = broker.Id, BrokerEpoch = broker.Epoch, CordonedLogDirs = [.. cordoned] };

    private static BrokerImage ToImage(RegisterBrokerRecord record) => new()
    {
        Id = record.BrokerId,
        Epoch = record.BrokerEpoch,
        IncarnationId = record.IncarnationId,
        EndPoints =
        [
            .. record.EndPoints.Select(endPoint =>
                new BrokerEndPoint(endPoint.Name, endPoint.Host, endPoint.Port, endPoint.SecurityProtocol)),
        ],
        Features =
        [
            .. record.Features.Select(feature =>
                new SupportedFeature(feature.Name, feature.MinSupportedVersion, feature.MaxSupportedVersion)),
        ],
        Rack = record.Rack,
        IsFenced = record.Fenced,
        IsInControlledShutdown = record.InControlledShutdown,
        LogDirectoryIds = [.. record.LogDirs],
        CordonedDirectoryIds = [.. record.CordonedLogDirs ?? []],
    };

    private static BrokerImage Change(BrokerImage broker, BrokerRegistrationChangeRecord record) => broker with
    {
        IsFenced = record.Fenced switch
        {
            Fence => true,
            Unfence => false,
            _ => broker.IsFenced,
        },
        IsInControlledShutdown = record.InControlledShutdown == 0
            ? broker.IsInControlledShutdown
            : record.InControlledShutdown > 0,
        LogDirectoryIds = record.LogDirs.Count == 0 ? broker.LogDirectoryIds : [.. record.LogDirs],
        CordonedDirectoryIds = record.CordonedLogDirs is { } cordoned ? [.. cordoned] : broker.CordonedDirectoryIds,
    };

    private static void Change(MetadataDraft draft, int id, long epoch, Func<BrokerImage, BrokerImage> change)
    {
        // A change for an epoch that is over was overtaken by a new registration.
        if (draft.ChangeBrokers().TryGetValue(id, out var broker) && broker.Epoch == epoch)
        {
            draft.ChangeBrokers()[id] = change(broker);
        }
    }
}
