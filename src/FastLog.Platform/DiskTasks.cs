using System.Diagnostics.CodeAnalysis;

namespace FastLog.Platform;

/// <summary>Runs a disk's work as a task, for callers off the hot paths. They go on in the pool.</summary>
public static class DiskTasks
{
    public static Task<T> RunAsync<T>(this IDiskQueue disk, DiskClass kind, Func<T> work)
    {
        var call = new Call<T>(work);
        disk.Queue(kind, call);
        return call.Task;
    }

    public static Task RunAsync(this IDiskQueue disk, DiskClass kind, Action work) => disk.RunAsync(kind, () =>
    {
        work();
        return true;
    });

    private sealed class Call<T>(Func<T> work)
        : TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously), IDiskWork
    {
        private T? _result;
        private Exception? _failure;

        [SuppressMessage("Design", "CA1031", Justification = "The task hands every failure to its caller.")]
        public void Run()
        {
            try
            {
                _result = work();
            }
            catch (Exception failure)
            {
                _failure = failure;
            }
        }

        public void Finish() => _ = _failure is null ? TrySetResult(_result!) : TrySetException(_failure);
    }
}
