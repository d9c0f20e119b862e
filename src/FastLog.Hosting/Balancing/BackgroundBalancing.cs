using FastLog.Client;
using FastLog.Cluster;
using FastLog.Cluster.Balancing;
using FastLog.Cluster.Health;
using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Operations.Balancing;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Hosting.Balancing;

/// <summary>Shows a controller's <see cref="AutoBalancer"/> the cluster every few seconds, and carries out its steps.
/// While balancing is off, it looks at one key and does nothing else.</summary>
internal sealed class BackgroundBalancing : IAsyncDisposable
{
    private const string LoggerName = "fastlog.Balancing";
    private const long LookPeriodMsMax = 2000;
    private const int ReportsPerInterval = 4;

    private readonly ClusterNode _node;
    private readonly ILogger _log;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;
    private Parts? _parts;

    public BackgroundBalancing(ClusterNode node, ILoggerFactory loggers, TimeProvider time)
    {
        _node = node;
        _log = node.Events.Listen(loggers).CreateLogger(LoggerName);
        _time = time;
        _running = node.Config.IsController ? RunAsync() : Task.CompletedTask;
    }

    /// <summary>Ends it. A plan that has begun goes on, and the next active controller finishes it.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
#pragma warning disable CA1031 // Whatever is wrong with balancing, the node serves on.
            try
            {
                var period = TimeSpan.FromMilliseconds(Math.Min(LookPeriodMsMax, _node.Config.Balance.IntervalMs));
                await Task.Delay(period, _time, _stop.Token).ConfigureAwait(false);
                var image = _node.Controller.Current;
                var config = _node.LiveConfig.In(image).Balance;
                if (config.IsEnabled || image.FindConfigs(ConfigResource.AllBrokers).ContainsKey(BalanceConfig.PlanKey))
                {
                    await LookAsync(image, config).ConfigureAwait(false);
                }
                else
                {
                    (_parts, _node.Balancing) = (null, BalancingReport.Off);
                }
            }
            catch (OperationCanceledException) when (_stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception failure)
            {
                _log.LogError(failure, "Automatic balancing failed, and will try again");
            }
#pragma warning restore CA1031
        }
    }

    private async Task LookAsync(MetadataImage image, BalanceConfig config)
    {
        var isActive = _node.Controller.IsActive;
        _parts ??= new(new(), new());
        var reports = isActive
            ? _node.Loads.Collect(config.IntervalMs / ReportsPerInterval)
            : new Dictionary<int, LoadReport>();
        var (brokers, partitions) = _parts.Survey.Read(image, reports, config, _node.Config.Values);
        var settings = new BalanceSettings(
            config.IsEnabled, config.IntervalMs, config.BrokerGoneMs, config.DiskPercentMax,
            config.ThrottleBytesPerSecond);
        var nowMs = (long)_time.GetElapsedTime(0).TotalMilliseconds;
        var plan = PlanChanges.PlanIn(image);
        var step = _parts.Balancer.Next(new(nowMs, isActive, settings, brokers, partitions, plan));
        if (step is BeginPlan or ThrottlePlan or EndPlan)
        {
            var refusal = await _node.Controller
                .ChangeReplicasAsync(newest => IsWanted(newest) ? PlanChanges.Of(newest, step) : null, _stop.Token)
                .ConfigureAwait(false);
            if (refusal is not null)
            {
                _log.LogWarning("Automatic balancing changes nothing this time: {Reason}", refusal);
                return;
            }
        }

        Tell(step, plan);

        bool IsWanted(MetadataImage newest) => step is not BeginPlan || _node.LiveConfig.In(newest).Balance.IsEnabled;
    }

    private void Tell(BalanceStep step, BalancePlan? plan)
    {
        switch (step)
        {
            case BeginPlan { Plan: var begun }:
                plan = begun;
                _log.LogInformation(
                    ClusterEvents.Of("balance-started"),
                    "Started {Goal}: {Partitions}; {Bytes} bytes to copy",
                    begun.Text,
                    HealthCheck.Some(begun.Moves.Select(move => move.Partition).ToList()),
                    begun.CopyBytes);
                break;
            case EndPlan { WhyCancelled: { } why }:
                _log.LogWarning(ClusterEvents.Of("balance-cancelled"), "Cancelled {Goal}: {Reason}", plan!.Text, why);
                plan = null;
                break;
            case EndPlan:
                _log.LogInformation(ClusterEvents.Of("balance-finished"), "Finished a plan for {Goal}", plan!.Text);
                plan = null;
                break;
            case { Status: { State: BalancingState.Stuck, Text: var text } } when text != _node.Balancing.Text:
                _log.LogWarning(ClusterEvents.Of("balance-stuck"), "Automatic balancing is stuck: {Reason}", text);
                break;
        }

        var (state, words) = step.Status;
        _node.Balancing = new(state.ToString(), words, state == BalancingState.Off ? 0 : plan?.Moves.Count ?? 0);
    }

    // In a type of their own, so that a node that never balances never loads them.
    private sealed record Parts(AutoBalancer Balancer, ClusterSurvey Survey);
}
