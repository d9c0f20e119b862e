using FastLog.Broker.Groups;
using FastLog.Coordination;
using FastLog.Coordination.Runtime;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Replication.Partitions;
using FastLog.Simulation.Machines;
using FastLog.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Simulation.Offsets;

/// <summary>
/// One history of the offsets that a partition of <c>__consumer_offsets</c> keeps: groups commit them, by themselves
/// and in transactions, and they are deleted, while the log is compacted and the machine stops in every way. After each
/// step the coordinator is held against <see cref="OffsetJournal"/>.
/// </summary>
internal sealed class OffsetHistory
{
    private const string Root = "/data";
    private const int StepsCount = 150;
    private const int ProducersCount = 3;
    private static readonly TopicPartition Partition = new("__consumer_offsets", 0);
    private static readonly string[] Groups = ["g", "h"];

    private readonly Random _random;
    private readonly SimulatedFileSystem _disk;
    private readonly ManualClock _clock = new();
    private readonly OffsetJournal _journal = new();
    private readonly LogConfig _config;
    private readonly LogDirectoryOptions _options;
    private LogDirectory _directory = null!;
    private Partition _partition = null!;
    private ShardRunner<GroupShard> _runner = null!;
    private int _startsCount;
    private long _acknowledgedEnd;
    private OffsetTopics _topics = OffsetTopics.First;

    public OffsetHistory(int seed, bool skipsSync = false)
    {
        _random = new Random(seed);
        _disk = new SimulatedFileSystem(seed) { SkipsSync = skipsSync };
        _config = new LogConfig
        {
            SegmentBytes = _random.Next(2) == 0 ? 1_000 : 1024 * 1024,
            SegmentMs = long.MaxValue,
            RetentionMs = -1,
            IsCompacted = true,
            DeleteRetentionMs = _random.Next(2) * 100,
        };
        _options = new LogDirectoryOptions
        {
            ClusterId = "simulated-offsets",
            NodeId = 1,
            CommitJournalBytes = _random.Next(2) * 64 * 1024,
            SpaceReserveBytes = 0,

            // Far more than a history writes. With the default, a start that gathers takes 16 MB of pinned memory.
            AppendBufferBytes = 256 * 1024,
        };
    }

    /// <exception cref="SimulationFailure">Something did not hold.</exception>
    public void Run()
    {
        Start();
        for (var step = 0; step < StepsCount; step++)
        {
            _clock.Advance(_random.Next(20));
            Act();
            Check();
        }
    }

    private void Act()
    {
        switch (_random.Next(32))
        {
            case < 9:
                Commit();
                break;
            case < 16:
                CommitInTransaction();
                break;
            case < 20:
                EndTransaction();
                break;
            case 20:
                DeleteOffset();
                break;
            case 21:
                DeleteGroup();
                break;
            case 22:
                DeleteTopic();
                break;
            case < 27:
                Flush();
                break;
            case < 29:
                Compact();
                break;
            case 29:
                _disk.Kill();
                Start();
                break;
            case 30:
                _disk.Crash();
                Start();
                break;
            default:
                _runner.Dispose();
                _directory.DisposeAsync().AsTask().GetAwaiter().GetResult();
                Start();
                break;
        }
    }

    private void Start()
    {
        _directory = LogDirectory.OpenWith(Root, _options, _disk, _clock, NullLogger.Instance, startsFlusher: false);
        var log = _directory.CreateOrOpen(Partition, new Guid(1, 0, 0, new byte[8]), _config);
        if (log.LogEndOffset < _acknowledgedEnd)
        {
            throw new SimulationFailure(
                $"all below {_acknowledgedEnd} was acknowledged, and the log ends at {log.LogEndOffset}");
        }

        _journal.CutTo(log.LogEndOffset);
        var image = new PartitionImage
        {
            Replicas = [1],
            Isr = [1],
            Leader = 1,
            LeaderEpoch = ++_startsCount,
            PartitionEpoch = _startsCount,
        };
        var settings = LiveBrokerConfig.Defaults.Given.TopicDefaults;
        _partition = new(new Replica(Partition.Topic, log.TopicId, 0, log, image, settings), NullLogger.Instance);
        var runnerOptions = new ShardRunnerOptions(
            "groups", CompressionType.None, new SteadyClock(_clock), _clock, NullLogger.Instance);
        var shard = new GroupShard(new GroupCoordinatorOptions(), () => _topics, Guid.NewGuid);
        _runner = new(shard, new PartitionCoordinatorLog(_partition, readBytesMax: 4_096), runnerOptions);
        _runner.Load(CancellationToken.None);
        Check();
    }

    private void Commit()
    {
        var (place, offset) = (RandomPlace(), _random.Next(1_000));
        var request = new OffsetCommitRequest { GroupId = place.Group };
        var topic = request.Topics.Add();
        topic.Name = place.Topic;
        var partition = topic.Partitions.Add();
        (partition.PartitionIndex, partition.CommittedOffset) = (place.Partition, offset);
        Ask<OffsetCommitResponse>(
            (shard, turn, reply) => shard.OffsetProtocol.Commit(turn, default, request, reply),
            response => response.Topics[0].Partitions[0].ErrorCode);
        _journal.Add(_partition.Log.LogEndOffset, offset, concerned => concerned == place);
    }

    private void CommitInTransaction()
    {
        var (place, offset, producerId) = (RandomPlace(), _random.Next(1_000), _random.Next(ProducersCount));
        var request = new TxnOffsetCommitRequest { GroupId = place.Group, ProducerId = producerId };
        var topic = request.Topics.Add();
        topic.Name = place.Topic;
        var partition = topic.Partitions.Add();
        (partition.PartitionIndex, partition.CommittedOffset) = (place.Partition, offset);
        Ask<TxnOffsetCommitResponse>(
            (
                shard, turn,
                reply) => shard.OffsetProtocol.Commit(turn, request, new ProducerTransaction(producerId, 0), reply),
            response => response.Topics[0].Partitions[0].ErrorCode);
        _journal.Add(_partition.Log.LogEndOffset, offset, concerned => concerned == place, producerId);
    }

    private void EndTransaction()
    {
        var marker = new TransactionMarker(_random.Next(ProducersCount), 0, _random.Next(3) > 0, 0) { IsForced = true };
        Ask<ShardAnswer>((_, turn, reply) => OffsetProtocol.End(turn, marker, reply), answer => answer.Error);
        _journal.End(_partition.Log.LogEndOffset, marker.ProducerId, marker.IsCommitted);
    }

    private void DeleteOffset()
    {
        var place = RandomPlace();
        var request = new OffsetDeleteRequest { GroupId = place.Group };
        var topic = request.Topics.Add();
        topic.Name = place.Topic;
        topic.Partitions.Add().PartitionIndex = place.Partition;
        var hasGroup = HasGroup(place.Group);
        Ask<OffsetDeleteResponse>(
            (shard, turn, reply) => shard.OffsetProtocol.Delete(turn, request, reply),
            response => hasGroup ? response.ErrorCode : ErrorCode.None);
        if (hasGroup)
        {
            _journal.Add(_partition.Log.LogEndOffset, null, concerned => concerned == place);
        }
    }

    private void DeleteGroup()
    {
        var group = Groups[_random.Next(Groups.Length)];
        var hasGroup = HasGroup(group);
        Ask<DeleteGroupsResponse.DeletableGroupResult>(
            (shard, turn, reply) => shard.OffsetProtocol.DeleteGroup(turn, group, reply),
            response => hasGroup ? response.ErrorCode : ErrorCode.None);
        if (hasGroup)
        {
            _journal.Add(_partition.Log.LogEndOffset, null, concerned => concerned.Group == group);
        }
    }

    // As when the topic is made anew at once: nothing that was committed to the old one may count for the new one.
    private void DeleteTopic()
    {
        var topic = OffsetTopics.Names[_random.Next(OffsetTopics.Names.Count)];
        _topics = _topics.MakeAnew(topic);
        _runner.RunForAll((shard, turn, group) =>
            shard.OffsetProtocol.DeleteTopics(turn, group, new HashSet<string> { topic }));
        // Each group's is a batch of its own, and a crash in between would leave some.
        Flush();
        _journal.Add(_partition.Log.LogEndOffset, null, concerned => concerned.Topic == topic);
    }

    private void Flush()
    {
        _directory.RunFlusher();
        _directory.RunCatchUp();
    }

    private void Compact()
    {
        _partition.Log.Roll();
        Flush();
        _directory.Clean(_partition.Log, _partition.LastStableOffset);
    }

    private void Ask<TResponse>(
        Action<GroupShard, Turn, Action<TResponse>> decide, Func<TResponse, ErrorCode> errorOf)
    {
        var end = 0L;
        _runner.Run(
            (shard, turn) => decide(shard, turn, response =>
            {
                Require(errorOf(response));
                _acknowledgedEnd = Math.Max(_acknowledgedEnd, end);
            }),
            Require);
        end = _partition.Log.LogEndOffset;

        static void Require(ErrorCode error)
        {
            if (error != ErrorCode.None)
            {
                throw new SimulationFailure($"a request is answered with {error}");
            }
        }
    }

    private void Check()
    {
        _runner.Look(shard =>
        {
            foreach (var place in AllPlaces())
            {
                var found = shard.Offsets.Find(place.Group, place.Topic, place.Partition)?.Offset;
                if (found != _journal.Find(place))
                {
                    throw new SimulationFailure(
                        $"{place} is {found?.ToString() ?? "nothing"} after start {_startsCount}, by the journal\n"
                        + _journal.Tell(place));
                }
            }
        });
        if (!_runner.IsActive)
        {
            throw new SimulationFailure("the coordinator takes no requests");
        }
    }

    private bool HasGroup(string group)
    {
        var hasGroup = false;
        _runner.Look(shard => hasGroup = shard.Groups.Find(group) is not null);
        return hasGroup;
    }

    private OffsetPlace RandomPlace() => new(
        Groups[_random.Next(Groups.Length)],
        OffsetTopics.Names[_random.Next(OffsetTopics.Names.Count)],
        _random.Next(OffsetTopics.PartitionsCount));

    private static IEnumerable<OffsetPlace> AllPlaces() =>
        from @group in Groups
        from topic in OffsetTopics.Names
        from partition in Enumerable.Range(0, OffsetTopics.PartitionsCount)
        select new OffsetPlace(@group, topic, partition);
}
