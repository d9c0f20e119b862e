using FastLog.Client;
using FastLog.Operations;
using FastLog.Operations.Mirrors;
using FastLog.Protocol;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Mirrors;

/// <summary>Runs the operations behind <c>fastlog mirror</c> and <c>cluster health</c>, and holds what they say
/// against the timeline of the source.</summary>
internal sealed class StandbyOperator(
    SimulatedWorld world, OperatorMachine machine, BrokerCluster source, BrokerCluster target, SourceTimeline timeline)
{
    public const string HealthyNote = "health is ok";
    public const string MovedNote = "the switch has moved a group forward";

    private const string Name = "standby";

    private readonly MirrorLink _link =
        new(Name, machine.Connect(target), machine.Connect(source)) { Time = machine.Clock };

    public bool IsWatching { get; set; } = true;

    /// <summary>Since when health has last vouched for the copy.</summary>
    public long VouchedSinceMs { get; private set; }

    /// <summary>What health or the switch has last complained of.</summary>
    public string Complaint => string.Join("; ", Problems.Concat(Progress.Obstacles));

    private IReadOnlyList<string> Problems { get; set; } = [];

    private SwitchProgress Progress { get; } = new();

    public Task CreateAsync(bool reverses)
    {
        var settings = new MirrorSettings { SyncIntervalMs = world.Pick([300, 1_000, 5_000]) };
        return machine.RetryAsync(async () =>
        {
            // The manual's advice for a topic that has grown here since the switch: delete it, and it is copied again.
            // A topic that came too late for a failover goes too, or the ACLs that cover it would stay this side's.
            foreach (var grown in target.Image.Topics.Where(topic => !topic.IsInternal
                && topic.PartitionsCount > (source.Image.FindTopic(topic.Name)?.PartitionsCount ?? 0)).ToList())
            {
                await _link.Here.DeleteTopicAsync(grown.Name);
            }

            var change = new MirrorChange(target.Image.Mirrors.Count == 0 ? MirrorAction.Create : MirrorAction.Update)
            {
                BootstrapServers = OperatorMachine.AddressOf(source),
                Notes = [settings.ToNote()],
            };
            var plan = await MirrorPlan.MakeAsync(_link, settings, change, reverses, default);
            await plan.CarryOutAsync(default);
            world.History.Note($"MIRROR is created at site {target.Plan.Site}: {string.Join("; ", plan.Warnings)}");
            if (plan.Warnings.Find(warning => !warning.EndsWith("is mirrored already", StringComparison.Ordinal))
                is { } other)
            {
                throw new KafkaException(ErrorCode.InvalidRequest, other);
            }
        });
    }

    public async Task WatchAsync()
    {
        while (IsWatching)
        {
            await machine.TryAsync(CheckHealthAsync);
            await machine.PauseAsync(world.Random.Next(400));
        }
    }

    public async Task PromoteAsync()
    {
        long? sinceMs = null;
        await SwitchAsync(async () =>
        {
            var startedMs = world.NowMs;
            var promotion = new Promotion(_link, [], Progress) { QuietTime = TimeSpan.FromSeconds(1) };
            var promoting = promotion.RunAsync(default);
            var waitedMs = startedMs;
            for (; !promoting.IsCompleted && !Progress.HasBegun; await machine.PauseAsync(50))
            {
                waitedMs = world.NowMs;
            }

            await ((Task)promoting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            sinceMs ??= !Progress.HasBegun ? null
                : promoting is { IsCompletedSuccessfully: true, Result.ComparedMs: { } ageMs } ? waitedMs - ageMs
                : startedMs;
            return await promoting;
        });
        await machine.RetryAsync(() => CheckAsync("promote has passed", sinceMs!.Value, isSwitched: true));
    }

    public Task FailOverAsync() => SwitchAsync(async () =>
    {
        var topics = (await _link.Here.DescribeMirrorAsync(Name)).Topics;
        return await MirrorSwitch.RunAsync(
            _link.Here, Name, topics, MirrorSwitch.Failover, Progress, machine.Clock, default);
    });

    /// <summary>Runs a switch until it asks for no other run, and checks that the group is within its log.</summary>
    private async Task SwitchAsync(Func<Task<SwitchReport>> run)
    {
        await machine.RetryAsync(async () =>
        {
            var report = await run();
            if (report.MovedForward.Count > 0)
            {
                world.History.Note($"MIRROR {MovedNote}");
            }

            if (report.Warnings.Any(warning => warning.Contains("run this again", StringComparison.Ordinal))
                || target.Image.Topics.Any(topic => topic.Mirror is { IsSwitched: false }))
            {
                throw new KafkaException(ErrorCode.InvalidRequest, string.Join("; ", report.Warnings));
            }
        });
        await machine.RetryAsync(async () =>
        {
            var committed = await CommittedAsync();
            var (start, end) = (await OffsetAsync(StartPosition.Earliest), await OffsetAsync(StartPosition.Latest));
            if (committed >= 0 && (committed < start || committed > end))
            {
                throw new SimulationFailure($"the switch leaves the group at {committed}, not in {start} to {end}");
            }
        });
    }

    private async Task CheckHealthAsync()
    {
        var askedMs = world.NowMs;
        var status = MirrorStatus.Of(await _link.Here.DescribeMirrorAsync(Name));
        Problems = status.Problems;
        if (Problems.FirstOrDefault(text => text.Contains("Exception: ", StringComparison.Ordinal)) is { } crash)
        {
            throw new SimulationFailure($"the sync has thrown: {crash}");
        }

        if (status is { IsHealthy: true, State: MirrorState.Mirroring })
        {
            var lagMs = status.ComparedMs ?? throw new SimulationFailure("health is ok without a comparison");
            await CheckAsync($"{HealthyNote}, compared {lagMs} ms ago", askedMs - lagMs, isSwitched: false);
        }
    }

    private async Task CheckAsync(string claim, long sinceMs, bool isSwitched)
    {
        var committed = await CommittedAsync();
        var schemas = new TopicAndPartition(InternalTopics.Schemas, 0);
        var schemasEnd = (await _link.Here.ListOffsetsAsync([new(schemas, StartPosition.Latest)]))[schemas].Offset;
        if (!IsWatching && !isSwitched)
        {
            return;
        }

        world.History.Note($"MIRROR {claim}");
        if (timeline.FindOutdated(target.Image, committed, schemasEnd, sinceMs) is { } outdated)
        {
            throw new SimulationFailure($"{claim}, but {outdated}");
        }

        VouchedSinceMs = sinceMs;
    }

    private async Task<long> CommittedAsync() =>
        (await _link.Here.ListGroupOffsetsAsync([Administrator.Group]))[Administrator.Group]
            .GetValueOrDefault(Administrator.Read, new(-1)).Offset;

    private async Task<long> OffsetAsync(StartPosition position) =>
        (await _link.Here.ListOffsetsAsync([new(Administrator.Read, position)]))[Administrator.Read].Offset;
}
