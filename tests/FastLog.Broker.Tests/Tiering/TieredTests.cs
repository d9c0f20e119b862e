using FastLog.Broker.Tests.Harness;
using FastLog.Broker.Tests.Replication;
using FastLog.Configs;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Replication.Tiering;
using FastLog.Tiering;
using FastLog.Tiering.Objects;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Broker.Tests.Tiering;

/// <summary>
/// Tests with brokers that tier the topic "t" to a <see cref="MemoryStore"/>. The test says when a segment is closed,
/// and when local retention runs.
/// </summary>
public abstract class TieredTests : IAsyncLifetime
{
    private static readonly ReplicationConfig Quick = new() { FetchWaitMsMax = 20, FetchBackoffMs = 20 };

    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private readonly Dictionary<int, (ReplicaBroker Broker, TestClient Client)> _running = [];

    protected TieredTests() => Recorder = new TieringController(Controller);

    private protected TestController Controller { get; } = new();

    private protected TieringController Recorder { get; }

    private protected MemoryStore Store { get; } = new();

    /// <summary>For the brokers that start next. A chunk has three of the records that tests write.</summary>
    private protected TieringOptions Options { get; set; } = new() { ChunkBytes = 250, BackoffMsMax = 10 };

    private protected TieringConfig Config { get; set; } =
        LiveBrokerConfig.Defaults.In(MetadataImage.Empty("")).Tiering with { TaskIntervalMs = 5 };

    /// <summary>As all brokers that run have heard of it.</summary>
    private protected RemoteLog Remote =>
        Controller.BetweenChanges(() => Recorder.Metadata.Current).FindTopic("t")!.Remote!.LogOf(0);

    private protected int LeaderId => Controller["t"].Leader;

    /// <summary>A client of the leader.</summary>
    private protected TestClient Client => ClientOf(LeaderId);

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        foreach (var id in _running.Keys.ToList())
        {
            await StopAsync(id);
        }

        _scratch.Dispose();
    }

    /// <summary>The values that <see cref="Write"/> gives to a range of offsets.</summary>
    private protected static List<string> Values(int first, int end, string prefix = "v") =>
        [.. Enumerable.Range(first, end - first).Select(offset => $"{prefix}{offset:D3}")];

    private protected ReplicaBroker Broker(int id) => _running[id].Broker;

    private protected TestClient ClientOf(int id) => _running[id].Client;

    private protected Replica ReplicaOn(int id, int partition = 0) =>
        Broker(id).Replicas.Replicas.Single(replica => replica.Index == partition);

    private protected string? Problem => Broker(LeaderId).Tiering!.Problem;

    private protected string DiskOf(int id) => Path.Combine(_scratch.Path, "broker-" + id);

    private protected string NameOf(int segment, string suffix) =>
        new ObjectNames(Remote.Folder, 0).Of(Remote.Segments[segment], suffix);

    /// <summary>Waits until the leader has heard which offsets the store has, or has given that up.</summary>
    private protected void AwaitWritable(int partition = 0) => Assert.True(SpinWait.SpinUntil(
        () => Controller.BetweenChanges(() => !ReplicaOn(LeaderId, partition).AwaitsStore),
        Wait.Limit));

    /// <summary>Waits for a sweep that began after this call, by a leftover that it deletes.</summary>
    private protected async Task SweepAsync()
    {
        for (var round = 0; round < 2; round++)
        {
            var leftover = new ObjectNames(Remote.Folder, 0)
                .Of(Remote.Segments[^1] with { Id = Guid.NewGuid() }, ObjectNames.Log);
            Store.Objects[leftover] = [];
            await Wait.UntilAsync(() => !Store.Objects.ContainsKey(leftover));
        }
    }

    private protected void Start(int id) => Start(id, rack: null);

    private protected void Start(int id, string? rack)
    {
        var broker = new ReplicaBroker(
            id,
            DiskOf(id),
            Controller,
            Quick with { SelectsByRack = rack is not null },
            rack,
            tiering: (context, replicas) => new TieredStorage(
                context, replicas, Recorder.Metadata, Recorder, Store, () => Config, NullLogger.Instance, Options));
        _running[id] = (broker, broker.Connect());
    }

    private protected async Task StopAsync(int id)
    {
        Controller.Fence(id);
        _running.Remove(id, out var stopped);
        stopped.Client.Dispose();
        await stopped.Broker.DisposeAsync();
    }

    /// <summary>Starts brokers, and gives them a topic whose records leave the disk as soon as they may.</summary>
    private protected void Create(int[] replicas, params (string, string)[] configs)
    {
        CreateUntiered(replicas, configs);
        SwitchOn();
    }

    private protected void CreateUntiered(int[] replicas, params (string, string)[] configs)
    {
        Array.ForEach(replicas, Start);
        Controller.Create("t", replicas, [("local.retention.bytes", "0"), .. configs]);
    }

    private protected void SwitchOn() => Controller.Decide(image =>
        [RemoteRecords.Of(new RemoteFolder(Guid.NewGuid(), "t"), image.FindTopic("t")!.Id, RemoteFolderState.InUse)]);

    private protected void SwitchOff() => Controller.Decide(image =>
        [RemoteRecords.Of(Remote.Folder, image.FindTopic("t")!.Id, RemoteFolderState.Retired)]);

    private protected void Configure(string key, string value) => Controller.Decide(_ =>
    [
        new ConfigRecord
        {
            ResourceType = (sbyte)ConfigResourceType.Topic,
            ResourceName = "t",
            Name = key,
            Value = value,
        },
    ]);

    /// <summary>Lets an in-sync follower lead, and waits until it answers questions about offsets.</summary>
    private protected Task ElectAsync(int id)
    {
        Controller.Elect("t", id);
        return Wait.UntilAsync(() => ReplicaOn(id).Leading!.HasCommittedEpoch);
    }

    private protected void ElectUnclean(int id) => Controller.Change("t", record =>
        (record.Leader, record.Isr, record.LeaderRecoveryState) = (id, [id], PartitionImage.Recovering));

    /// <summary>Writes batches of one record each, whose value names its offset.</summary>
    private protected void Write(int count, string prefix = "v")
    {
        AwaitWritable();
        var first = (int)ReplicaOn(LeaderId).Log.LogEndOffset;
        Values(first, first + count, prefix).ForEach(value => Client.Produce("t", TestBatch.Of(value)));
    }

    private protected void Roll() => ReplicaOn(LeaderId).Log.Roll();

    /// <summary>Closes the leader's segment, and waits until the store has all.</summary>
    private protected Task UploadAsync()
    {
        Roll();
        return Wait.UntilAsync(() => Remote.EndOffset == ReplicaOn(LeaderId).Log.LogEndOffset);
    }

    /// <summary>Runs local retention until a broker's disk has nothing that the store has.</summary>
    private protected Task FreeDiskAsync(int id, int partition = 0) => Wait.UntilAsync(() =>
    {
        var replica = ReplicaOn(id, partition);
        replica.Log.DeleteOldSegments(replica.HighWatermark);
        return replica.Log.LogStartOffset >= replica.Remote!.EndOffset;
    });

    /// <summary>Writes segments of so many records, which then only the store has.</summary>
    private protected async Task WriteHistoryAsync(params int[] counts)
    {
        foreach (var count in counts)
        {
            Write(count);
            Roll();
        }

        await UploadAsync();
        await Task.WhenAll(Controller["t"].Isr.Select(id => FreeDiskAsync(id)));
    }

    /// <summary>Waits until the store has the recorded segments, the mark of their start, and nothing else.</summary>
    private protected Task NothingIsLeftOverAsync() => Wait.UntilAsync(() =>
    {
        var (remote, names) = (Remote, new ObjectNames(Remote.Folder, 0));
        string[] suffixes = [ObjectNames.Log, ObjectNames.Indexes, ObjectNames.Manifest];
        string[] mark = remote.StartOffset > 0 ? [names.OfStart(remote.StartOffset)] : [];
        return Store.Names.ToHashSet().SetEquals(
            remote.Segments.SelectMany(_ => suffixes, (segment, suffix) => names.Of(segment, suffix)).Concat(mark));
    });
}
