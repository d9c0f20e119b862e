namespace FastLog.TestRunner;

/// <summary>
/// Decides which job starts next: the longest that has room. Each job runs as many classes at once as suits the cores.
/// Two jobs that wait and two that compute run side by side, so that one fills the gaps of the other.
/// </summary>
internal sealed class JobQueue(IEnumerable<Job> jobs, IReadOnlyDictionary<string, int> seconds)
{
    private const int JobsOfOneKindMax = 2;

    private readonly List<Job> _queued = [.. jobs.OrderByDescending(job => seconds.GetValueOrDefault(job.Name))];

    public int Count => _queued.Count;

    /// <returns>Null when no job may start beside those that run.</returns>
    public Job? Take(IEnumerable<Job> running)
    {
        var next = _queued.Find(job => running.Count(other => other.Computes == job.Computes) < JobsOfOneKindMax);
        if (next is not null)
        {
            _queued.Remove(next);
        }

        return next;
    }
}
