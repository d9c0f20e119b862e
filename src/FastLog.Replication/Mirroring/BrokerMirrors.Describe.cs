using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using static FastLog.Protocol.Messages.DescribeMirrorsResponse;

namespace FastLog.Replication.Mirroring;

/// <content>How mirrors are, for operators and for metrics.</content>
public sealed partial class BrokerMirrors
{
    /// <summary>What the metadata says of mirrors, and how far the partitions are that this broker leads.</summary>
    public DescribeMirrorsResponse Describe(DescribeMirrorsRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        var image = _metadata.Current;
        if (request.Name is { } name && image.FindMirror(name) is null)
        {
            return new() { ErrorCode = ErrorCode.ResourceNotFound, ErrorMessage = $"There is no mirror '{name}'." };
        }

        return new()
        {
            Mirrors = { image.Mirrors.Values.Where(IsAsked).OrderBy(NameOf, StringComparer.Ordinal).Select(Describe) },
            Topics =
            {
                from topic in image.Topics
                where topic.Mirror is not null
                let mirror = image.Mirrors.GetValueOrDefault(topic.Mirror!.MirrorId)
                where IsAsked(mirror)
                select Describe(mirror, topic, request.IncludePartitions),
            },
        };

        bool IsAsked(MirrorImage? mirror) => request.Name is null || request.Name == mirror?.Name;
    }

    private static string NameOf(MirrorImage? mirror) => mirror?.Name ?? "";

    private static MirrorData Describe(MirrorImage mirror) => new()
    {
        Name = mirror.Name,
        BootstrapServers = mirror.BootstrapServers,
        SourceClusterId = mirror.SourceClusterId,
        Properties =
        {
            mirror.Properties.Select(
                one => new Entry { Name = one.Key, Value = MirrorImage.MayShow(one.Key) ? one.Value : null }),
        },
        BytesPerSecond = mirror.BytesPerSecond,
        IsPaused = mirror.IsPaused,
        Notes = { mirror.Notes.Select(one => new Entry { Name = one.Key, Value = one.Value }) },
    };

    private TopicData Describe(MirrorImage? mirror, TopicImage topic, bool includesPartitions)
    {
        var origin = topic.Mirror!;
        var state = origin.IsSwitched ? MirrorState.Switched
            : !origin.IsCopying ? MirrorState.Switching
            : mirror is { IsPaused: true } ? MirrorState.Paused
            : MirrorState.Mirroring;
        var count = !includesPartitions ? 0 : origin.IsCopying ? topic.PartitionsCount : origin.SwitchedCount;
        return new()
        {
            Name = topic.Name,
            Mirror = NameOf(mirror),
            SourceClusterId = origin.SourceClusterId,
            SourceTopicId = origin.SourceTopicId,
            State = (sbyte)state,
            Partitions = { Enumerable.Range(0, count).Select(index => Describe(topic, index, state)) },
        };
    }

    private PartitionData Describe(TopicImage topic, int index, MirrorState ofTopic)
    {
        var recorded = topic.Mirror!.Find(index)!;
        var fault = topic.Mirror.IsCopying ? recorded.Fault : null;
        var data = new PartitionData
        {
            PartitionIndex = index,
            LeaderId = topic.Partitions[index].Leader,
            State = (sbyte)(recorded.IsOpen ? MirrorState.Switched
                : fault is not null ? MirrorState.Failed
                : ofTopic == MirrorState.Mirroring ? MirrorState.Waiting
                : ofTopic),
            Problem = fault,
            SwitchOffset = recorded.SwitchOffset,
            Aborted =
            {
                recorded.Aborted.Select(
                    one => new AbortedData { ProducerId = one.ProducerId, FirstOffset = one.FirstOffset }),
            },
        };
        if (_replicas.Find(topic.Id, index) is { Failure: ErrorCode.None } led)
        {
            (data.IsLeader, data.LastStableOffset, data.EndOffset) = (true, led.LastStableOffset, led.HighWatermark);
            Find(led)?.Describe(data);
        }

        return data;
    }
}
