using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Control;

/// <content>How a topic comes under a mirror, and the steps of its switch.</content>
public sealed partial class ControllerState
{
    /// <summary>Records what leaders say of their mirrored partitions, and opens those that are sealed.</summary>
    internal static Decision<ReportMirrorsResponse> ReportMirrors(MetadataImage image, ReportMirrorsRequest request)
    {
        if (CheckBroker(image, request.BrokerId, request.BrokerEpoch, out _) is { } error)
        {
            return new([], new() { ErrorCode = error });
        }

        var reports = request.Partitions.DistinctBy(report => (report.TopicId, report.PartitionIndex)).ToList();
        var records = reports.SelectMany(report => FollowMirrorReport(image, request.BrokerId, report)).ToList();

        // A producer of the source may go on here with the id that it has.
        var usedId = reports.Select(one => one.ProducerIdMax).Where(id => id < RestoredNumberMax).Append(-1).Max();
        if (records.Count > 0 && usedId >= image.NextProducerId)
        {
            records.Add(new ProducerIdsRecord { BrokerId = -1, NextProducerId = usedId + 1 });
        }

        return new([.. records.Select(RecordVersions.Versioned)], new());
    }

    private static IEnumerable<IMetadataRecord> FollowMirrorReport(
        MetadataImage image, int brokerId, ReportMirrorsRequest.PartitionData report)
    {
        var (topic, index) = (image.FindTopic(report.TopicId), report.PartitionIndex);
        if (topic?.FindPartition(index) is not { } partition
            || (partition.Leader, partition.LeaderEpoch) != (brokerId, report.LeaderEpoch)
            || topic.Mirror?.Find(index) is not { IsOpen: false } before)
        {
            yield break;
        }

        var after = before with { SourceEpoch = Math.Max(before.SourceEpoch, report.SourceEpoch) };
        if (topic.Mirror.IsCopying)
        {
            var mark = report.MarkOffset < 0 ? before.Mark : new(report.MarkOffset, report.MarkMs);
            after = after with { Fault = report.Fault ?? before.Fault, Mark = mark };
        }
        else if (report.SwitchOffset >= 0 && report.LeaderEpoch > before.SwitchEpoch)
        {
            after = after with
            {
                SwitchOffset = report.SwitchOffset,
                SwitchEpoch = report.LeaderEpoch,
                Aborted = [.. report.Open.Select(open => (open.ProducerId, open.FirstOffset))],
            };
        }
        else if (report.IsSealed && before.SwitchOffset >= 0)
        {
            var highest = Math.Max(partition.LeaderEpoch, Math.Min(after.SourceEpoch, RestoredEpochMax));
            after = after with { OpenEpoch = highest + PartitionMirror.EpochMargin };
            yield return InEpoch(topic.Id, index, partition, after.OpenEpoch);
        }

        if (after != before)
        {
            yield return MirrorRecords.Of(topic.Id, index, after);
        }
    }

    private static PartitionRecord InEpoch(Guid topicId, int index, PartitionImage partition, int epoch) =>
        PartitionRecords.ToRecord(
            topicId, index, partition with { LeaderEpoch = epoch, PartitionEpoch = partition.PartitionEpoch + 1 });

    private static List<IMetadataRecord> BeginSwitch(
        MetadataImage image, MirrorImage mirror, AlterMirrorRequest request, AlterMirrorResponse response, long unixMs)
    {
        List<IMetadataRecord> records = [];
        foreach (var name in request.Topics.Select(topic => topic.Name))
        {
            var topic = image.FindTopic(name);
            if (topic?.Mirror?.MirrorId != mirror.Id)
            {
                Answer(
                    response,
                    name,
                    ErrorCode.UnknownTopicOrPartition,
                    $"Mirror '{mirror.Name}' does not mirror the topic '{name}'.");
                continue;
            }

            Answer(response, name, ErrorCode.None, null);
            if (topic.Mirror.IsCopying)
            {
                var switched = topic.Mirror with { SwitchedCount = topic.PartitionsCount, SwitchedMs = unixMs };
                records.Add(MirrorRecords.Of(topic.Id, switched));
            }
        }

        return records;
    }

    private static void Answer(AlterMirrorResponse response, string topic, ErrorCode error, string? message) =>
        response.Topics.Add(new() { Name = topic, ErrorCode = error, ErrorMessage = message });

    private static Refusal? CheckTakeOver(TopicImage? topic, MessageList<long> cuts)
    {
        if (topic is null || topic.Mirror is { IsSwitched: false })
        {
            return topic is null
                ? new(
                    ErrorCode.UnknownTopicOrPartition,
                    "The topic cannot be turned into a mirror, because it does not exist in this cluster.")
                : new(ErrorCode.TopicAlreadyExists, $"Topic '{topic.Name}' is mirrored already.");
        }

        if (cuts.Count != topic.PartitionsCount || cuts.Any(offset => offset < 0))
        {
            return new(
                ErrorCode.InvalidRequest,
                "To become a mirror, the topic needs a truncation offset for each "
                + $"partition, and it has {topic.PartitionsCount}.");
        }

        for (var index = 0; index < cuts.Count; index++)
        {
            if (topic.Partitions[index].Leader == PartitionImage.NoLeader)
            {
                return new(ErrorCode.LeaderNotAvailable, $"Partition {index} has no leader.");
            }

            if (topic.Remote?.LogOf(index).EndOffset > cuts[index])
            {
                return new(
                    ErrorCode.InvalidRequest,
                    $"Partition {index} has records from offset {cuts[index]} on in the object store, which cannot "
                    + "be truncated. Save those that you need, delete the topic, and run the command again.");
            }
        }

        return null;
    }

    // An epoch is skipped, so every replica begins anew as after an election. It counts as an unclean one, since
    // committed records go.
    private static IEnumerable<IMetadataRecord> Cut(TopicImage topic, int index, long offset)
    {
        var partition = topic.Partitions[index];
        var (epoch, succession) = (partition.LeaderEpoch + 2, partition.Succession with { Floor = LogEnd.None });
        yield return MirrorRecords.Of(topic.Id, index, new() { CutOffset = offset, CutEpoch = epoch });
        yield return InEpoch(topic.Id, index, partition with { UncleanEpoch = epoch, Succession = succession }, epoch);
    }

    private List<IMetadataRecord> AddMirroredTopics(
        MetadataImage image, MirrorImage mirror, AlterMirrorRequest request, AlterMirrorResponse response)
    {
        var fresh = request.Topics.Where(topic => topic.CutOffsets is null && !InternalTopics.IsInternal(topic.Name));
        var creation = CreateTopics(image, [.. fresh.Select(ToNewTopic)], validateOnly: false);
        var results = creation.Result.ToDictionary(result => result.Name);
        var records = creation.Records.Select(one => one.Record).ToList();
        foreach (var asked in request.Topics)
        {
            var (existing, made) = (image.FindTopic(asked.Name), results.GetValueOrDefault(asked.Name));
            var refusal = InternalTopics.IsInternal(asked.Name)
                ? new(ErrorCode.InvalidTopicException, "Internal topics cannot be mirrored.")
                : asked.CutOffsets is { } cuts ? CheckTakeOver(existing, cuts) ?? SetConfigs(asked) : null;
            var error = refusal?.Error ?? made?.Error ?? ErrorCode.None;
            Answer(response, asked.Name, error, refusal?.Message ?? made?.Message);
            if (error == ErrorCode.None)
            {
                var origin = new TopicMirror(mirror.Id, mirror.SourceClusterId, asked.SourceTopicId)
                {
                    EarlierId = asked.EarlierId,
                };
                records.Add(MirrorRecords.Of(made?.TopicId ?? existing!.Id, origin));
                records.AddRange(asked.CutOffsets?.SelectMany((offset, index) => Cut(existing!, index, offset)) ?? []);
            }
        }

        return records;

        // In one step with the cut: before it, the source's retention could delete records that are to be set aside.
        Refusal? SetConfigs(AlterMirrorRequest.TopicData topic)
        {
            var sets = topic.Configs.Select(one => new ConfigOperation(one.Name, ConfigOperationKind.Set, one.Value));
            var altered = AlterConfigs(
                image, [new(new(ConfigResourceType.Topic, topic.Name), [.. sets], ReplacesAll: false)], false);
            records.AddRange(altered.Records.Select(one => one.Record));
            return altered.Result[0] is { Error: not ErrorCode.None } told ? new(told.Error, told.Message!) : null;
        }

        static NewTopic ToNewTopic(AlterMirrorRequest.TopicData topic) => new()
        {
            Name = topic.Name,
            PartitionsCount = topic.PartitionsCount,
            ReplicationFactor = topic.ReplicationFactor,
            HasDefaultFactor = topic.HasDefaultFactor,
            Configs = [.. topic.Configs.Select(given => KeyValuePair.Create(given.Name, given.Value))],
        };
    }
}
