namespace FastLog.TestRunner;

/// <summary>
/// Decides which job starts next: the longest that has room. Each job runs as many classes at once as suits the cores.
/// </summary>
internal sealed class JobQueue(IEnumerable<Job> jobs, IReadOnlyDictionary<string, int> seconds)
{
    /// <summary>The second job uses the cores while the first starts, waits or runs its last class.</summary>
    public const int LanesCount = 2;

    private readonly List<Job> _queued = [.. jobs.OrderByDescending(job => seconds.GetValueOrDefault(job.Name))];

    public int Count => _queued.Count;

    /// <returns>Null when no job may start beside those that run.</returns>
    public Job? Take(IEnumerable<Job> running)
    {
        var next = _queued.Find(job => job.Lanes + running.Sum(other => other.Lanes) <= LanesCount);
        if (next is not null)
        {
            _queued.Remove(next);
        }

        return next;
    }
}
