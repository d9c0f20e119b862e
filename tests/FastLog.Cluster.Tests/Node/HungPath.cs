namespace FastLog.Cluster.Tests.Node;

/// <summary>Calls to the files under a path hang until this is disposed.</summary>
internal sealed class HungPath : IDisposable
{
    private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _released = new();

    public HungPath(SimulatedFileSystem files, string prefix, string? onlyCall = null) => files.OnCall = (call, path) =>
    {
        if (path.StartsWith(prefix, StringComparison.Ordinal) && call == (onlyCall ?? call))
        {
            _reached.TrySetResult();
            _released.Task.Wait();
        }
    };

    /// <summary>Completes when a call hangs.</summary>
    public Task Reached => _reached.Task.WaitAsync(Wait.Timeout());

    public void Dispose() => _released.TrySetResult();
}
