using FastLog.Storage;

namespace FastLog.Replication.Tiering;

/// <summary>Something to do again and again, one run at a time. Its <see cref="ChorePool"/> keeps its state.</summary>
/// <param name="title">What it does, to stand before "fails".</param>
/// <param name="runAsync">One run; true when there is more to do at once.</param>
/// <param name="ended">Says that it is not wanted any more.</param>
internal sealed class Chore(string title, Func<Task<bool>> runAsync, CancellationToken ended)
{
    private volatile string? _problem;

    public string Title => title;

    /// <summary>The log whose disk it waits for; null when it needs none.</summary>
    public PartitionLog? Log { get; init; }

    public bool HasEnded => ended.IsCancellationRequested;

    /// <summary>Why the last run failed; null after one that did not.</summary>
    public string? Problem
    {
        get => _problem;
        set => _problem = value;
    }

    public bool IsUnderWay { get; set; }

    public int BackoffMs { get; set; }

    public long RetryAtMs { get; set; } = long.MinValue;

    public Task<bool> RunAsync() => runAsync();
}
