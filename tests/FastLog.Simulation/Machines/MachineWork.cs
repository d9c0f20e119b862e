using FastLog.Records;
using FastLog.Storage;

namespace FastLog.Simulation.Machines;

/// <summary>What production code leaves to the threads of the pool, as events of one boot of a machine.</summary>
internal sealed class MachineWork(SimulatedWorld world, SimulatedMachine machine) : BackgroundWork
{
    private readonly int _boot = machine.BootsCount;

    // Given in an event of its own, a signal lets those go on at once who waited for it, on the one thread there is.
    public override TaskCreationOptions Signals => TaskCreationOptions.None;

    /// <summary>How long work waits until it begins.</summary>
    public Func<int> RunDelayMs { get; init; } = () => 0;

    /// <summary>How long a signal is on its way, so that a later one may overtake it.</summary>
    public Func<int> SignalDelayMs { get; init; } = () => 0;

    /// <summary>Whether the task of some work lasts as long as the work, and has its failure to read or write.
    /// Otherwise it is complete at once, and every failure ends the history.</summary>
    public bool TellsEnd { get; init; }

    public override Task Run(Func<Task> work)
    {
        var ended = TellsEnd ? new TaskCompletionSource() : null;
        Plan(RunDelayMs(), () => machine.Begin(ended is null ? work : () => TellEndAsync(work, ended)));
        return ended?.Task ?? Task.CompletedTask;
    }

    public override void Give(TaskCompletionSource signal) => Plan(SignalDelayMs(), () => signal.TrySetResult());

    public override void Give<T>(TaskCompletionSource<T> signal, T result) =>
        Plan(SignalDelayMs(), () => signal.TrySetResult(result));

    private static async Task TellEndAsync(Func<Task> work, TaskCompletionSource ended)
    {
        try
        {
            await work();
            ended.SetResult();
        }
        catch (Exception failure) when (failure is IOException or LogUnavailableException)
        {
            ended.SetException(failure);
        }
    }

    private void Plan(int delayMs, Action action) => world.After(delayMs, () => machine.Do(_boot, action));
}
