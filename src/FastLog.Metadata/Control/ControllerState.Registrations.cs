using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Control;

/// <content>BrokerRegistration and ControllerRegistration (KIP-631, KIP-858, KIP-919).</content>
public sealed partial class ControllerState
{
    /// <summary>Registers a run of a broker, fenced; or changes what the present run said of itself.</summary>
    /// <param name="image">The cluster.</param>
    /// <param name="sessions">Who is alive.</param>
    /// <param name="request">What the broker says of itself.</param>
    /// <param name="nextOffset">Offset that the first record will have.</param>
    /// <param name="nowMs">The time.</param>
    internal Decision<BrokerRegistrationResponse> RegisterBroker(
        MetadataImage image, BrokerSessions sessions, BrokerRegistrationRequest request, long nextOffset, long nowMs)
    {
        if (CheckRegistration(image, sessions, request, nowMs) is { } error)
        {
            return new([], new BrokerRegistrationResponse { ErrorCode = error });
        }

        var records = new List<MetadataRecord>();
        var existing = image.FindBroker(request.BrokerId);
        var isSameRun = existing?.IncarnationId == request.IncarnationId;
        var broker = ToImage(request);
        if (!isSameRun)
        {
            // Who knows the epoch of its last run wrote it down when that run stopped cleanly. After any other end a
            // broker may lack records that it had.
            var move = new BrokerMove(broker.Id, broker) { IsDoubted = existing?.Epoch != request.PreviousBrokerEpoch };
            AddPartitionChanges(records, image, move, HeldBy(broker.Id));
        }

        if (existing is not null && !ReplicaKeys.AreToldBy(existing) && ReplicaKeys.AreToldBy(broker))
        {
            records.AddRange(ImageRecords.OfConfigsThatKafkaDrops(image));
        }

        broker = broker with
        {
            Epoch = isSameRun ? existing!.Epoch : nextOffset + records.Count,
            IsFenced = !isSameRun || existing!.IsFenced,
            IsInControlledShutdown = isSameRun && existing!.IsInControlledShutdown,
            // They hold until the broker has read its configuration and reports them again.
            CordonedDirectoryIds = existing?.CordonedDirectoryIds ?? [],
        };
        records.Add(RecordVersions.Versioned(BrokerRecords.ToRecord(broker)));
        if (!isSameRun)
        {
            sessions.Begin(broker.Id, broker.Epoch, nowMs);
        }

        return new(records, new BrokerRegistrationResponse { BrokerEpoch = broker.Epoch });
    }

    /// <summary>Registers a controller.</summary>
    /// <param name="image">The cluster.</param>
    /// <param name="request">What the controller says of itself.</param>
    internal static Decision<ControllerRegistrationResponse> RegisterController(
        MetadataImage image, ControllerRegistrationRequest request)
    {
        if (image.Features.GetValueOrDefault(FeatureLevels.MetadataVersion)
            < FeatureLevels.OldestMetadataVersionWithControllers)
        {
            return new(
                [],
                new ControllerRegistrationResponse
                {
                    ErrorCode = ErrorCode.UnsupportedVersion,
                    ErrorMessage = "The current MetadataVersion is too old to support controller registrations.",
                });
        }

        var controller = new ControllerImage(
            request.ControllerId,
            request.IncarnationId,
            [
                .. request.Listeners.Select(listener =>
                    new BrokerEndPoint(listener.Name, listener.Host, listener.Port, listener.SecurityProtocol)),
            ],
            [
                .. request.Features.Select(feature =>
                    new SupportedFeature(feature.Name, feature.MinSupportedVersion, feature.MaxSupportedVersion)),
            ]);
        return new(
            [RecordVersions.Versioned(ControllerRecords.ToRecord(controller))], new ControllerRegistrationResponse());
    }

    private ErrorCode? CheckRegistration(
        MetadataImage image, BrokerSessions sessions, BrokerRegistrationRequest request, long nowMs)
    {
        if (request.ClusterId != image.ClusterId)
        {
            return ErrorCode.InconsistentClusterId;
        }

        if (image.FindBroker(request.BrokerId) is { } existing
            && existing.IncarnationId != request.IncarnationId
            && sessions.IsAlive(existing.Id, existing.Epoch, nowMs)
            && !HasEnded(existing, sessions, request))
        {
            return ErrorCode.DuplicateBrokerRegistration;
        }

        if (request.IsMigratingZkBroker)
        {
            return ErrorCode.BrokerIdNotRegistered;
        }

        if (request.LogDirs.Count == 0
            || request.LogDirs.Any(DirectoryIds.IsReserved)
            || request.LogDirs.Distinct().Count() != request.LogDirs.Count
            || HasDirectoryOfAnother(image, request))
        {
            return ErrorCode.InvalidRegistration;
        }

        return image.Features.All(feature => IsSupported(request, feature.Key, feature.Value))
            ? null
            : ErrorCode.UnsupportedVersion;
    }

    // Who names the epoch of the run before has read it from the marker of that run's clean stop. After an outage of
    // all, nobody has heard that run, and who holds its directory's lock, or its place in this process, follows it.
    private bool HasEnded(BrokerImage before, BrokerSessions sessions, BrokerRegistrationRequest request) =>
        before.Epoch == request.PreviousBrokerEpoch
        || (!sessions.WasHeard(before)
            && (before.Id == _options.Config.Given.NodeId || request.LogDirs.Any(before.LogDirectoryIds.Contains)));

    private static bool HasDirectoryOfAnother(MetadataImage image, BrokerRegistrationRequest request)
    {
        foreach (var other in image.Brokers)
        {
            if (other.Id != request.BrokerId && request.LogDirs.Any(other.LogDirectoryIds.Contains))
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsSupported(BrokerRegistrationRequest request, string name, short level) =>
        request.Features.FirstOrDefault(feature => feature.Name == name) is { } supported
        && level >= supported.MinSupportedVersion
        && level <= supported.MaxSupportedVersion;

    private static BrokerImage ToImage(BrokerRegistrationRequest request) => new()
    {
        Id = request.BrokerId,
        Epoch = -1,
        IncarnationId = request.IncarnationId,
        EndPoints =
        [
            .. request.Listeners.Select(listener =>
                new BrokerEndPoint(listener.Name, listener.Host, listener.Port, listener.SecurityProtocol)),
        ],
        Features =
        [
            .. request.Features.Select(feature =>
                new SupportedFeature(feature.Name, feature.MinSupportedVersion, feature.MaxSupportedVersion)),
        ],
        Rack = request.Rack,
        IsFenced = true,
        LogDirectoryIds = [.. request.LogDirs],
    };
}
