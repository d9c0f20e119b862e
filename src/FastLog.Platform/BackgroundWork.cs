using FastLog.Platform;

namespace FastLog.Records;

/// <summary>
/// Where work goes on that its caller does not wait for: on the pool of the <see cref="NodeEnvironment"/>. A test of
/// one part may hold the work back.
/// </summary>
public class BackgroundWork
{
    /// <summary>The threads of the pool.</summary>
    public static BackgroundWork OnPool { get; } = new();

    /// <summary>Whoever waits for a signal goes on elsewhere, and not on the thread that gives it: that one may hold a
    /// lock, or have a disk to serve.</summary>
    public virtual TaskCreationOptions Signals => TaskCreationOptions.RunContinuationsAsynchronously;

    /// <summary>Begins some work.</summary>
    public virtual Task Run(Func<Task> work) => NodeEnvironment.Current.Run(work);

    /// <summary>Gives a signal, unless it was given already.</summary>
    public virtual void Give(TaskCompletionSource signal) => signal.TrySetResult();

    /// <summary>Gives a signal with a result, unless it was given already.</summary>
    public virtual void Give<T>(TaskCompletionSource<T> signal, T result) => signal.TrySetResult(result);

    /// <summary>Something that others can wait for; it is given by <see cref="Give"/>.</summary>
    public TaskCompletionSource NewSignal() => new(Signals);

    /// <summary>Turns a callback into a task.</summary>
    /// <param name="begin">Runs at once, and gets the callback. The first result counts.</param>
    public Task<T> ExpectAsync<T>(Action<Action<T>> begin)
    {
        var signal = new TaskCompletionSource<T>(Signals);
        begin(result => Give(signal, result));
        return signal.Task;
    }
}
