using System.Diagnostics;
using System.Text;
using FastLog.Client;
using FastLog.Hosting;
using FastLog.Network;
using FastLog.Operations.Mirrors;
using FastLog.Protocol;
using FastLog.Security.Authorization;
using FastLog.Server.Tests.Advice;

namespace FastLog.Server.Tests.Mirrors;

/// <summary>A cluster of one node. Mirrors reach it through a relay, and the test directly.</summary>
internal sealed class Site : IAsyncDisposable
{
    public const string MirrorName = "m";

    public static readonly TopicAndPartition T0 = new("t", 0);
    public static readonly MirrorSettings Quick = new() { SyncIntervalMs = 50 };

    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private readonly ReservedPorts _ports = new(2);
    private readonly AdminClient _fromAfar;

    public Site()
    {
        Relay = new Relay(_ports[1]);
        Admin = new AdminClient(new() { BootstrapServers = Address });
        _fromAfar = new AdminClient(new() { BootstrapServers = Relay.Address });
    }

    public Relay Relay { get; }

    public AdminClient Admin { get; }

    public NodeHost Node { get; private set; } = null!;

    public string Address => $"127.0.0.1:{_ports[0]}";

    public string Folder => _scratch.Path;

    public async Task StartAsync(params string[] properties) => Node = await NodeHost.StartAsync(
        Path.Combine(Folder, "data"),
        [
            $"listeners=PLAINTEXT://{Address},FAR://127.0.0.1:{_ports[1]}",
            $"advertised.listeners=PLAINTEXT://{Address},FAR://{Relay.Address}",
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,FAR:PLAINTEXT",
            ScratchDirectory.SmallJournal,
            "offsets.topic.num.partitions=1",
            "transaction.state.log.num.partitions=1",
            "share.coordinator.state.topic.num.partitions=1",
            "group.initial.rebalance.delay.ms=0",
            .. properties,
        ]);

    public MirrorLink LinkTo(Site source) => new(MirrorName, Admin, source._fromAfar);

    public async Task<MirrorPlan> MirrorAsync(Site source, bool reverses = false, MirrorSettings? settings = null)
    {
        settings ??= Quick;
        var change = new MirrorChange(Node.Server.Image.Mirrors.Count == 0 ? MirrorAction.Create : MirrorAction.Update)
        {
            BootstrapServers = source.Relay.Address,
            Notes = [settings.ToNote()],
        };
        var plan = await MirrorPlan.MakeAsync(LinkTo(source), settings, change, reverses, Wait.Timeout());
        await plan.CarryOutAsync(Wait.Timeout());
        return plan;
    }

    public Task<MirrorDescription> DescribeAsync() => Admin.DescribeMirrorAsync(MirrorName);

    public async Task<SwitchReport> FailOverAsync(params string[] topics) => await MirrorSwitch.RunAsync(
        Admin,
        MirrorName,
        MirrorSwitch.Choose(await DescribeAsync(), topics),
        MirrorSwitch.Failover,
        new(),
        TimeProvider.System,
        Wait.Timeout());

    public Task UntilCopiedAsync(long end, string topic = "t") => Wait.UntilAsync(async () =>
        (await DescribeAsync()).Topics.Any(one => one.Name == topic && one.Partitions[0].EndOffset == end));

    public Task UntilProblemAsync(string text) => Wait.UntilAsync(
        async () => MirrorStatus.Of(await DescribeAsync()).Problems.Any(problem => problem.Contains(text)), text);

    public Task UntilNoticeAsync(string text) => Wait.UntilAsync(
        async () => MirrorStatus.Of(await DescribeAsync()).Notices.Any(notice => notice.Contains(text)), text);

    public async Task<IReadOnlyList<string>> ProblemsAsync() => MirrorStatus.Of(await DescribeAsync()).Problems;

    /// <summary>Waits for a complete comparison that begins after this call.</summary>
    public Task UntilComparedAsync()
    {
        var watch = Stopwatch.StartNew();
        return Wait.UntilAsync(
            async () => watch.ElapsedMilliseconds > MirrorStatus.Of(await DescribeAsync()).ComparedMs);
    }

    public Task UntilAclsAsync(params AclBinding[] acls) =>
        Wait.UntilAsync(async () => (await Admin.DescribeAclsAsync(new())).ToHashSet().SetEquals(acls));

    public async Task WriteAsync(int count, string topic = "t")
    {
        await using var producer = new Producer(new() { BootstrapServers = Address });
        for (var number = 0; number < count; number++)
        {
            var bytes = Encoding.UTF8.GetBytes($"{number}");
            await producer.ProduceAsync(topic, new() { Key = bytes, Value = bytes, Partition = 0 });
        }
    }

    /// <summary>Writes one record to <see cref="T0"/> in a transaction that stays open.</summary>
    public async Task<Producer> BeginTransactionAsync()
    {
        var producer = new Producer(new() { BootstrapServers = Address, TransactionalId = "open" });
        await producer.InitTransactionsAsync();
        await producer.BeginTransactionAsync();
        await producer.ProduceAsync(T0.Topic, new() { Value = new byte[1], Partition = 0 });
        return producer;
    }

    public Task CommitAsync(long offset, string topic = "t") => Admin.AlterGroupOffsetsAsync(
        "g", new Dictionary<TopicAndPartition, OffsetAndMetadata> { [new(topic, 0)] = new(offset) });

    public async Task<long> CommittedAsync(string topic = "t") =>
        (await Admin.ListGroupOffsetsAsync(["g"]))["g"].GetValueOrDefault(new(topic, 0), new(-1)).Offset;

    public Task UntilCommittedAsync(long offset, string topic = "t") =>
        Wait.UntilAsync(async () => await CommittedAsync(topic) == offset, $"the group is at {offset}");

    public Task StartQueueAtAsync(long offset) =>
        Admin.AlterShareGroupOffsetsAsync("queue", new Dictionary<TopicAndPartition, long> { [T0] = offset });

    public async Task<long> QueueStartAsync() =>
        (await Admin.ListShareGroupOffsetsAsync("queue")).TryGetValue(T0, out var start) ? start.StartOffset : -1;

    public Task SetAsync(string key, string value, string topic = "t") =>
        Admin.IncrementalAlterConfigsAsync(ConfigResourceType.Topic, topic, [new(key, ConfigChangeKind.Set, value)]);

    public async Task<string?> ConfigAsync(string key, string topic = "t") =>
        (await Admin.DescribeConfigsAsync(ConfigResourceType.Topic, topic)).Single(entry => entry.Name == key).Value;

    public async ValueTask DisposeAsync()
    {
        await _fromAfar.DisposeAsync();
        await Admin.DisposeAsync();
        Relay.Dispose();
        await Node.DisposeAsync();
        _ports.Dispose();
        _scratch.Dispose();
    }
}
