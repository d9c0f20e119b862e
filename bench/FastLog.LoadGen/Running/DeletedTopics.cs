using System.Diagnostics;
using FastLog.Load.Measuring;
using FastLog.LoadGen.Targets;

namespace FastLog.LoadGen.Running;

/// <summary>Waits until the files of deleted topics are gone. A broker answers first and removes them later, which
/// would be in the middle of the next broker's run.</summary>
internal sealed class DeletedTopics(Commentary progress, TimeSpan timeMax)
{
    /// <summary>Kafka removes nothing in the first 30 seconds after its start.</summary>
    public static readonly TimeSpan TimeMaxDefault = TimeSpan.FromSeconds(35);

    /// <summary>The disk may have no room for two runs of a minute. Kafka's default delay is a minute too.</summary>
    public static readonly TimeSpan TimeMaxOfLongRuns = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly HashSet<Target> _givenUp = [];

    public async Task WaitAsync(Target target, string topic, CancellationToken cancellationToken)
    {
        if (target.Pids.Count == 0)
        {
            progress.Note($"{target.Name} has no pid=N, so its CPU is unknown and its deletions were not waited for.");
        }

        var folders = target.Pids.SelectMany(DataFolders.Of).ToList();
        var startedAt = Stopwatch.GetTimestamp();
        while (!_givenUp.Contains(target) && !cancellationToken.IsCancellationRequested && folders.Any(HasTopic))
        {
            if (Stopwatch.GetElapsedTime(startedAt) >= timeMax)
            {
                _givenUp.Add(target);
                progress.Note($"{target.Name} removes the files of deleted topics late, during other runs: "
                    + "start it with log.segment.delete.delay.ms=100.");
            }

            await Task.Delay(Pause, CancellationToken.None);
        }

        bool HasTopic(string folder) =>
            Directory.Exists(folder) && Directory.EnumerateDirectories(folder, $"{topic}-*").Any();
    }
}
