using FastLog.Platform;

namespace FastLog.Simulation.Machines;

public sealed class SimulatedEnvironmentTests
{
    private static readonly Dictionary<string, Func<Task>> WaysToThePool = new()
    {
        ["Run"] = () => NodeEnvironment.Current.Run(() => { }),
        ["RunAfter"] = () => NodeEnvironment.Current.RunAfter(Task.CompletedTask, _ => { }),
        ["ForceYielding"] = async () => await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding),
        ["RunContinuationsAsynchronously"] = () =>
        {
            var signal = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            NodeEnvironment.Current.Queue(given => given.SetResult(), signal);
            return signal.Task;
        },
        ["SemaphoreSlim"] = () =>
        {
            var semaphore = new SemaphoreSlim(0);
            NodeEnvironment.Current.Queue(released => released.Release(), semaphore);
            return semaphore.WaitAsync(new CancellationTokenSource().Token);
        },
        ["CancelAsync"] = () =>
        {
            var source = new CancellationTokenSource();
            var delay = Task.Delay(Timeout.InfiniteTimeSpan, NodeEnvironment.Current.Time, source.Token);
            _ = source.CancelAsync();
            return delay;
        },
    };

    private readonly SimulatedWorld _world = new(seed: 1);
    private readonly SimulatedEnvironment _environment;

    public SimulatedEnvironmentTests() =>
        _environment = new(_world.Clock, _world.Random, (delayMs, action) => _world.After(delayMs, () => Do(action)))
        {
            DelayMsOf = _ => 10,
        };

    public static TheoryData<string> Ways => [.. WaysToThePool.Keys];

    [Theory]
    [MemberData(nameof(Ways))]
    public void Work_for_the_pool_becomes_a_later_event_of_the_machine(string way)
    {
        (NodeEnvironment, int)? place = null;
        Do(() => _ = WaitAsync());
        Assert.Null(place);

        RunASecond();

        Assert.Equal((_environment, Environment.CurrentManagedThreadId), place);
        Assert.NotSame(_environment, NodeEnvironment.Current);

        async Task WaitAsync()
        {
            await WaysToThePool[way]().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            place = (NodeEnvironment.Current, Environment.CurrentManagedThreadId);
        }
    }

    [Fact]
    public void A_worker_takes_turns_when_it_is_woken_or_due_until_it_is_closed()
    {
        List<long> turnsMs = [];
        var worker = _environment.CreateWorker("worker", () =>
        {
            turnsMs.Add(_world.NowMs - SimulatedWorld.BeginMs);
            return 100;
        });
        worker.Wake();
        worker.Wake();
        _world.After(50, worker.Wake);
        _world.After(200, worker.Close);

        RunASecond();

        Assert.Equal([10, 60, 170], turnsMs);
    }

    private void RunASecond() => _world.RunUntil(_world.NowMs + 1000, () => false);

    private void Do(Action action)
    {
        using var scope = _environment.Enter();
        action();
    }
}
