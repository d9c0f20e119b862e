using System.Globalization;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Storage;

namespace FastLog.Metadata.Tests.Recorded;

/// <summary>Makes the requests that a recorded cluster got, and tells what this controller decides on them.</summary>
internal sealed class RecordedCluster
{
    private const long FarAhead = long.MaxValue - 1;

    private readonly BrokerSessions _sessions = new(9000);
    private readonly ControllerState _state = new(new ControllerOptions(), Guid.NewGuid);

    public MetadataImage Image { get; private set; } = MetadataImage.Empty("ThreeNodeFaultsAAAAAAA");

    public void Apply(IEnumerable<RecordedLine> lines)
    {
        var draft = new MetadataDraft(Image);
        foreach (var line in lines)
        {
            draft.Apply(line.Record.Record, line.Offset, epoch: 1);
        }

        Image = draft.ToDelta().After;
    }

    /// <summary>Decides on a request that is written as its name and what it was about.</summary>
    /// <param name="request">The request.</param>
    /// <param name="recorded">What Kafka's controller wrote for it; a registration is repeated from it.</param>
    public IReadOnlyList<MetadataRecord> Decide(string request, IReadOnlyList<RecordedLine> recorded)
    {
        var words = request.Split(' ');
        var id = int.TryParse(words[1], CultureInfo.InvariantCulture, out var number) ? number : -1;
        return words[0] switch
        {
            "register" => Register((RegisterBrokerRecord)recorded[0].Record.Record, recorded[0].Offset),
            "controller" => Register((RegisterControllerRecord)recorded[0].Record.Record),
            "unfence" => Heartbeat(id, recorded[0].Offset, new BrokerHeartbeatRequest()),
            "shutdown" => Heartbeat(id, recorded[0].Offset, new BrokerHeartbeatRequest { WantShutDown = true }),
            "fence" => Image.FindBroker(id)!.IsInControlledShutdown
                ? Heartbeat(id, recorded[0].Offset, new BrokerHeartbeatRequest { WantShutDown = true })
                : FenceGone(Image.FindBroker(id)!),
            "offline" => _state.LoseDirectories(Image, new BrokerHeartbeatRequest
            {
                BrokerId = id,
                BrokerEpoch = Image.FindBroker(id)!.Epoch,
                OfflineLogDirs = { UuidText.Parse(words[2]) },
            }).Records,
            "ids" => ControllerState.AllocateProducerIds(Image, id, Image.FindBroker(id)!.Epoch, 0).Records,
            "unregister" => _state.UnregisterBroker(Image, id, runningId: -1).Records,
            "assign" => Assign(id, UuidText.Parse(words[2]), Partition(words[3])),
            "alter" => Alter(id, words[2..]),
            "elect" => _state.ElectLeaders(
                Image,
                words[1] == "unclean" ? ElectionType.Unclean : ElectionType.Preferred,
                words.Length == 2 ? null : [Partition(words[2])]).Records,
            "reassign" => Reassign(Partition(words[1]), words[2]),
            _ => throw new InvalidOperationException($"No request is called {words[0]}"),
        };
    }

    private static TopicPartition Partition(string text)
    {
        var dash = text.LastIndexOf('-');
        return new TopicPartition(text[..dash], int.Parse(text[(dash + 1)..], CultureInfo.InvariantCulture));
    }

    private static int[] Ids(string text) =>
        [.. text.Split(',').Select(id => int.Parse(id, CultureInfo.InvariantCulture))];

    private IReadOnlyList<MetadataRecord> Register(RegisterBrokerRecord broker, long offset)
    {
        var request = new BrokerRegistrationRequest
        {
            BrokerId = broker.BrokerId,
            ClusterId = Image.ClusterId,
            IncarnationId = broker.IncarnationId,
            Rack = broker.Rack,
        };
        foreach (var endPoint in broker.EndPoints)
        {
            request.Listeners.Add(new BrokerRegistrationRequest.Listener
            {
                Name = endPoint.Name,
                Host = endPoint.Host,
                Port = endPoint.Port,
                SecurityProtocol = endPoint.SecurityProtocol,
            });
        }

        foreach (var feature in broker.Features)
        {
            request.Features.Add(new BrokerRegistrationRequest.Feature
            {
                Name = feature.Name,
                MinSupportedVersion = feature.MinSupportedVersion,
                MaxSupportedVersion = feature.MaxSupportedVersion,
            });
        }

        request.LogDirs.AddRange(broker.LogDirs.AsSpan());
        var decision = _state.RegisterBroker(Image, _sessions, request, offset, nowMs: 0);
        Assert.Equal((ErrorCode.None, offset), (decision.Result.ErrorCode, decision.Result.BrokerEpoch));
        return decision.Records;
    }

    private IReadOnlyList<MetadataRecord> Register(RegisterControllerRecord controller)
    {
        var request = new ControllerRegistrationRequest
        {
            ControllerId = controller.ControllerId,
            IncarnationId = controller.IncarnationId,
        };
        foreach (var endPoint in controller.EndPoints)
        {
            request.Listeners.Add(new ControllerRegistrationRequest.Listener
            {
                Name = endPoint.Name,
                Host = endPoint.Host,
                Port = endPoint.Port,
                SecurityProtocol = endPoint.SecurityProtocol,
            });
        }

        foreach (var feature in controller.Features)
        {
            request.Features.Add(new ControllerRegistrationRequest.Feature
            {
                Name = feature.Name,
                MinSupportedVersion = feature.MinSupportedVersion,
                MaxSupportedVersion = feature.MaxSupportedVersion,
            });
        }

        return ControllerState.RegisterController(Image, request).Records;
    }

    private IReadOnlyList<MetadataRecord> Heartbeat(int brokerId, long offset, BrokerHeartbeatRequest request)
    {
        // All brokers have read everything, so that nobody has to wait.
        foreach (var broker in Image.Brokers)
        {
            if (!broker.IsFenced)
            {
                _sessions.Touch(broker.Id, broker.Epoch, FarAhead, nowMs: 0);
            }
        }

        request.BrokerId = brokerId;
        request.BrokerEpoch = Image.FindBroker(brokerId)!.Epoch;
        request.CurrentMetadataOffset = FarAhead;
        var decision = _state.Heartbeat(Image, _sessions, request, offset, nowMs: 0);
        Assert.Equal(ErrorCode.None, decision.Result.ErrorCode);
        return decision.Records;
    }

    private IReadOnlyList<MetadataRecord> FenceGone(BrokerImage broker)
    {
        _sessions.End(broker.Id, broker.Epoch);
        return _state.FenceGone(Image, broker.Id, broker.Epoch).Records;
    }

    private IReadOnlyList<MetadataRecord> Assign(int brokerId, Guid directory, TopicPartition partition)
    {
        var request = new AssignReplicasToDirsRequest
        {
            BrokerId = brokerId,
            BrokerEpoch = Image.FindBroker(brokerId)!.Epoch,
        };
        var asked = request.Directories.Add();
        asked.Id = directory;
        var topic = asked.Topics.Add();
        topic.TopicId = Image.FindTopic(partition.Topic)!.Id;
        topic.Partitions.Add().PartitionIndex = partition.Partition;
        return _state.AssignReplicasToDirs(Image, request).Records;
    }

    private IReadOnlyList<MetadataRecord> Alter(int brokerId, string[] changes)
    {
        var request = new AlterPartitionRequest
        {
            BrokerId = brokerId,
            BrokerEpoch = Image.FindBroker(brokerId)!.Epoch,
        };
        foreach (var change in changes)
        {
            var parts = change.Split('=');
            var (name, index) = Partition(parts[0]);
            var partition = Image.FindPartition(name, index)!;
            var topic = request.Topics.Add();
            topic.TopicId = Image.FindTopic(name)!.Id;
            var asked = topic.Partitions.Add();
            asked.PartitionIndex = index;
            asked.LeaderEpoch = partition.LeaderEpoch;
            asked.PartitionEpoch = partition.PartitionEpoch;
            foreach (var id in Ids(parts[1]))
            {
                asked.NewIsrWithEpochs.Add(new AlterPartitionRequest.BrokerState
                {
                    BrokerId = id,
                    BrokerEpoch = Image.FindBroker(id)!.Epoch,
                });
            }
        }

        return _state.AlterPartition(Image, request, version: 3).Records;
    }

    private IReadOnlyList<MetadataRecord> Reassign(TopicPartition partition, string target)
    {
        var wanted = new PartitionReassignment(
            partition.Topic, partition.Partition, target == "-" ? null : Ids(target));
        var decision = _state.AlterReassignments(Image, [wanted]);
        Assert.Equal(ErrorCode.None, Assert.Single(decision.Result).Error);

        // Kafka's controller leaves it to a broker in which directory a new replica goes; this one chooses.
        var directories = ((PartitionChangeRecord)decision.Records[0].Record).Directories!;
        var before = Image.FindPartition(partition.Topic, partition.Partition)!;
        for (var i = 0; i < directories.Count; i++)
        {
            if (!before.Directories.Contains(directories[i]))
            {
                directories[i] = DirectoryIds.Unassigned;
            }
        }

        return decision.Records;
    }
}
