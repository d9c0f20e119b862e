using FastLog.Coordination.Runtime;
using FastLog.Coordination.Tests.Classic;
using FastLog.Coordination.Tests.Consumer;
using FastLog.Coordination.Tests.Groups;
using FastLog.Coordination.Tests.Streams;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Tests.OddRequests;

/// <summary>
/// Clients of all protocols that share two group ids. They remember the ids and epochs that they get, so that many of
/// their requests pass the first checks.
/// </summary>
internal sealed class OddGroupClients : IDisposable
{
    private readonly Random _random;
    private readonly OddValues _odd;
    private readonly Client[] _clients;
    private readonly Action<Client>[] _protocols;

    public OddGroupClients(Random random)
    {
        _random = random;
        _odd = new OddValues(random, () => Bench!.Topics.All.Select(topic => topic.Id));
        _clients = [.. Enumerable.Range(0, 5).Select(i => new Client(i < 4 ? "g" : "h", $"m{i}"))];
        Action<Client>[] all = [SendClassic, SendClassic, SendConsumer, SendShare, SendStreams];
        _protocols = random.GetItems(all, random.Next(1, 5));
        Bench = new GroupBench();
    }

    public GroupBench Bench { get; private set; }

    public void Dispose() => Bench.Dispose();

    public void Step()
    {
        var client = _odd.Pick(_clients);
        switch (_random.Next(40))
        {
            case 0:
                Bench.Time.Advance(_odd.Pick(1_000, 10_000, 46_000, 400_000));
                break;
            case 1:
                var topic = _odd.Pick("t", "u", "log");
                Bench.Topics = Bench.Topics.Find(topic) is { } known && _random.Next(2) == 0
                    ? Bench.Topics.With(topic, known.PartitionsCount + 1)
                    : _random.Next(3) == 0 ? Bench.Topics.Without(topic) : Bench.Topics.Without(topic).With(topic, 2);
                break;
            case 2:
                Bench.RefuseNext(_odd.Pick(ErrorCode.MessageTooLarge, ErrorCode.NotEnoughReplicas));
                break;
            case 3 when _random.Next(3) == 0:
                Reload();
                break;
            case < 7:
                Administer(_random.Next(4) == 0 ? _odd.Text() : client.Group);
                break;
            case < 12:
                SendOffsets(client);
                break;
            default:
                _odd.Pick(_protocols)(client);
                break;
        }

        Bench.Time.Advance(_odd.Pick(0, 0, 100));
    }

    private void Reload()
    {
        var (log, topics) = (Bench.Log.AfterCrash(_random), Bench.Topics);
        Bench.Dispose();
        Bench = new GroupBench(log, isLoaded: false) { Topics = topics };
        Bench.Runner.Load(CancellationToken.None);
    }

    private void SendClassic(Client client)
    {
        switch (_random.Next(8))
        {
            case < 4:
                var join = ClassicRequests.Join(_odd.Pick("", client.Id), client.Instance, groupId: client.Group);
                var subscription = new ConsumerProtocolSubscription { Topics = { "t" } };
                subscription.OwnedPartitions.Add().Topic = "t";
                join.Protocols[0].Metadata = Embed(subscription);
                Send(join, (shard, turn, origin) => shard.JoinGroup(
                    turn, origin, join, answer => client.Learn(answer.MemberId, answer.GenerationId)));
                break;
            case < 6:
                var sync = ClassicRequests.Sync(client.Id, client.Epoch, client.Instance);
                sync.GroupId = client.Group;
                foreach (var other in _clients)
                {
                    var assignment = new ConsumerProtocolAssignment();
                    assignment.AssignedPartitions.Add(new() { Topic = "t", Partitions = { _random.Next(4) } });
                    sync.Assignments.Add(new() { MemberId = other.Id, Assignment = Embed(assignment) });
                }

                Send(sync, (shard, turn, origin) => shard.SyncGroup(turn, origin, sync, Ignore));
                break;
            case 6:
                var beat = ClassicRequests.Heartbeat(client.Id, client.Epoch, client.Instance);
                beat.GroupId = client.Group;
                Send(beat, (shard, turn, origin) => shard.Heartbeat(turn, origin, beat, Ignore));
                break;
            default:
                var leave = ClassicRequests.Leave((client.Id, client.Instance));
                (leave.GroupId, leave.MemberId) = (client.Group, client.Id);
                Send(leave, (shard, turn, origin) => shard.LeaveGroup(turn, origin, leave, Ignore));
                break;
        }
    }

    private void SendConsumer(Client client)
    {
        var epoch = EpochOf(client);
        var beat = epoch == 0 ? Heartbeats.Joining(client.Id, "t") : Heartbeats.Steady(client.Id, epoch);
        (beat.GroupId, beat.InstanceId) = (client.Group, client.Instance);
        beat.SubscribedTopicRegex = _odd.Pick<string?>(null, null, null, "t|u", "");
        beat.TopicPartitions ??= _random.Next(2) == 0 ? [] : null;
        Send(beat, (shard, turn, origin) => shard.ConsumerProtocol.Heartbeat(
            turn, origin, beat, answer => client.Learn(answer.MemberId, answer.MemberEpoch)));
    }

    private void SendShare(Client client)
    {
        var beat = new ShareGroupHeartbeatRequest
        {
            GroupId = client.Group,
            MemberId = client.Id,
            MemberEpoch = EpochOf(client),
            SubscribedTopicNames = ["t", "u"],
        };
        Send(beat, (shard, turn, origin) => shard.ShareProtocol.Heartbeat(
            turn, origin, beat, answer => client.Learn(answer.MemberId, answer.MemberEpoch)));
    }

    private void SendStreams(Client client)
    {
        var epoch = EpochOf(client);
        var beat = epoch == 0 ? StreamsBench.Join(client.Id) : StreamsBench.Stay(client.Id, epoch);
        beat.GroupId = client.Group;
        if (epoch > 0 && _random.Next(2) == 0)
        {
            (beat.ActiveTasks, beat.StandbyTasks, beat.WarmupTasks) = ([], [], []);
            beat.ActiveTasks.Add(new() { SubtopologyId = "0", Partitions = { _random.Next(4) } });
        }

        if (beat.Topology is { Subtopologies: var parts } && _random.Next(2) == 0)
        {
            parts[0].RepartitionSinkTopics.Add("u");
            parts.Add(StreamsBench.Part("1", "t"));
            parts[1].RepartitionSourceTopics.Add().Name = "u";
            parts[1].CopartitionGroups.Add(new() { SourceTopics = { 0 }, RepartitionSourceTopics = { 0 } });
        }

        Send(beat, (shard, turn, origin) => shard.StreamsProtocol.Heartbeat(
            turn, origin, beat, answer => client.Learn(answer.MemberId, answer.MemberEpoch)));
    }

    private void SendOffsets(Client client)
    {
        var (member, epoch) = _random.Next(2) == 0 ? (client.Id, client.Epoch) : ("", -1);
        var (producer, id) = (_random.Next(2), Bench.Topics.Find("t")?.Id ?? Guid.Empty);
        switch (_random.Next(6))
        {
            case < 2:
                var commit = new OffsetCommitRequest { GroupId = client.Group, MemberId = member };
                commit.GenerationIdOrMemberEpoch = epoch;
                commit.Topics.Add(new() { Name = "t", TopicId = id });
                commit.Topics[0].Partitions.Add();
                Send(commit, (shard, turn, origin) => shard.OffsetProtocol.Commit(turn, origin, commit, Ignore));
                break;
            case 2:
                var held = new TxnOffsetCommitRequest { GroupId = client.Group, MemberId = member };
                held.GenerationId = epoch;
                held.Topics.Add(new() { Name = "t", TopicId = id });
                held.Topics[0].Partitions.Add();
                Send(held, (shard, turn, origin) =>
                    shard.OffsetProtocol.Commit(turn, held, new(producer, 0), Ignore, origin.ApiVersion));
                break;
            case 3:
                Run((_, turn) => OffsetProtocol.End(turn, new(producer, 0, epoch < 0, 0), Ignore));
                break;
            case 4:
                var fetch = new OffsetFetchRequest.OffsetFetchRequestGroup { GroupId = client.Group, Topics = [] };
                fetch.Topics.Add(new() { Name = "t", PartitionIndexes = { 0 } });
                _odd.Distort(fetch);
                Run((shard, turn) => shard.OffsetProtocol.Fetch(turn, fetch, epoch < 0, Ignore));
                break;
            default:
                var delete = new OffsetDeleteRequest { GroupId = client.Group };
                delete.Topics.Add().Name = "t";
                delete.Topics[0].Partitions.Add();
                Send(delete, (shard, turn, _) => shard.OffsetProtocol.Delete(turn, delete, Ignore));
                break;
        }
    }

    private void Administer(string group) => Run(_odd.Pick<Action<GroupShard, Turn>>(
        (shard, turn) =>
        {
            shard.ListGroups(turn, Ignore);
            shard.DescribeGroup(turn, 6, group, Ignore);
            shard.DescribeConsumerGroup(turn, group, Ignore);
            shard.ShareProtocol.Describe(turn, group);
            shard.StreamsProtocol.Describe(turn, group, Ignore);
        },
        (shard, turn) => shard.OffsetProtocol.DeleteGroup(turn, group, Ignore),
        (shard, turn) => shard.OffsetProtocol.Expire(turn, group),
        (shard, turn) => shard.OffsetProtocol.DeleteTopics(turn, group, new HashSet<string> { "t" }),
        (shard, turn) => shard.ShareProtocol.BeginReset(turn, group, ["t", "t", _odd.Text()]),
        (shard, turn) => shard.ShareProtocol.BeginDeletion(turn, group, _ => true),
        (shard, turn) => shard.ShareProtocol.Complete(
            turn, group, shard.ShareProtocol.TopicsOf(group).Topics.Where(topic => topic.IsPending).ToHashSet())));

    private int EpochOf(Client client) => _odd.Pick(0, 0, client.Epoch, client.Epoch, client.Epoch, _odd.Pick(-1, -2));

    private byte[] Embed(IMessage message)
    {
        try
        {
            return VersionPrefixed.ToArray(_odd.Distort(message), (short)_random.Next(4));
        }
        catch (ProtocolException)
        {
            // That version cannot carry these values.
            return [];
        }
    }

    private void Send(IMessage request, Action<GroupShard, Turn, RequestOrigin> decide)
    {
        var versions = _odd.Distort(request).Versions;
        var version = _odd.Pick(versions.Highest, (short)_random.Next(versions.Lowest, versions.Highest + 1));
        var origin = new RequestOrigin(_random.Next(10) == 0 ? _odd.Text() : "c", "/h", version);
        Run((shard, turn) => decide(shard, turn, origin));
    }

    private void Run(Action<GroupShard, Turn> decide) => Bench.Runner.Run(decide, Ignore);

    private static void Ignore<T>(T answer)
    {
    }

    private sealed class Client(string group, string name)
    {
        public string Group { get; } = group;

        public string? Instance { get; } = name is "m0" or "m1" ? name : null;

        public string Id { get; private set; } = name;

        public int Epoch { get; private set; }

        public void Learn(string? id, int epoch) =>
            (Id, Epoch) = string.IsNullOrEmpty(id) ? (Id, Epoch) : (id, Math.Max(epoch, 0));
    }
}
