using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Control;

/// <content>UnregisterBroker (KIP-631) and UnregisterController (KIP-1312).</content>
public sealed partial class ControllerState
{
    /// <summary>Forgets a broker that is gone: it leads nothing and is in sync nowhere any more, and no partition waits
    /// for it to lead.</summary>
    /// <param name="image">The cluster.</param>
    /// <param name="brokerId">The broker.</param>
    /// <param name="runningId">The broker that runs with this controller; it would serve on without being
    /// known.</param>
    public Decision<ErrorCode> UnregisterBroker(MetadataImage image, int brokerId, int runningId)
    {
        ArgumentNullException.ThrowIfNull(image);
        if (image.FindBroker(brokerId) is not { } broker)
        {
            return new([], ErrorCode.BrokerIdNotRegistered);
        }

        if (brokerId == runningId)
        {
            return new([], ErrorCode.InvalidRequest);
        }

        var records = new List<MetadataRecord>();
        AddPartitionChanges(records, image, new BrokerMove(brokerId, null) { IsDoubted = true }, HeldBy(brokerId));
        if (image.FindConfigs(Cordons.ResourceOf(brokerId)).ContainsKey(BalanceConfig.CordonKey))
        {
            // A broker that comes with this id later is a new one.
            records.Add(RecordVersions.Versioned(Record(Cordons.ResourceOf(brokerId), BalanceConfig.CordonKey, null)));
        }

        records.Add(RecordVersions.Versioned(
            new UnregisterBrokerRecord { BrokerId = brokerId, BrokerEpoch = broker.Epoch }));
        return new(records, ErrorCode.None);
    }

    /// <summary>Names the deleted topics that could not be restored without a broker; null if there are none.</summary>
    internal static string? WhyStillNeeded(MetadataImage image, int brokerId)
    {
        const int NamedMax = 20;
        var leaving = new LeavingBrokers(image, new HashSet<int> { brokerId });
        var names = image.Deletions.Restorable.Where(one => leaving.AreNeededBy(one.Topic!))
            .Select(one => one.Name).ToList();
        return names is [] ? null
            : $"These deleted topics cannot be restored without broker {brokerId}: "
            + string.Join(", ", names.Take(NamedMax))
            + (names.Count > NamedMax ? $" and {names.Count - NamedMax} more" : "")
            + ". Restore or purge them, wait until they expire, or run "
            + $"'fastlog cluster unregister {brokerId} --ignore-deleted-topics'.";
    }

    /// <summary>Forgets a controller. A voter is refused, because its registration tells which feature levels the
    /// cluster can have.</summary>
    internal static Decision<UnregisterControllerResponse> UnregisterController(
        MetadataImage image, int id, IReadOnlyList<int> voters)
    {
        const short Needed = FeatureLevels.OldestMetadataVersionWithUnregistering;
        return LevelOf(image, FeatureLevels.MetadataVersion) < Needed
                ? Refused(ErrorCode.UnsupportedVersion, $"Unregistering a controller needs metadata.version {Needed}.")
            : voters.Contains(id) ? Refused(
                ErrorCode.InvalidRequest,
                $"Controller {id} is a voter of the quorum. Remove it from the quorum before you unregister it.")
            : image.Controllers.All(controller => controller.Id != id)
                ? Refused(ErrorCode.ControllerIdNotRegistered, $"Controller {id} is not registered.")
            : new([RecordVersions.Versioned(new UnregisterControllerRecord { ControllerId = id })], new());

        static Decision<UnregisterControllerResponse> Refused(ErrorCode error, string message) =>
            new([], new() { ErrorCode = error, ErrorMessage = message });
    }
}
