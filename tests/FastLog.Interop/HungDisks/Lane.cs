using System.Diagnostics;
using FastLog.Interop.Failover;

namespace FastLog.Interop.HungDisks;

/// <summary>Repeats the step of one partition, group or transactional id, and knows its longest pause.</summary>
/// <param name="activity">What it does; lanes of one activity share a column of the table.</param>
/// <param name="subject">What it does that to.</param>
/// <param name="step">Is given a new number each time. A step that the cluster fails does not end a pause.</param>
internal sealed class Lane(string activity, string subject, Func<int, CancellationToken, Task> step)
{
    private static readonly TimeSpan RestTime = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private long _finishedBeganAt;
    private long _pausedAt;
    private TimeSpan _longest;
    private volatile string _failure = "";

    public string Activity => activity;

    /// <summary>Whether it has finished a step that began after this timestamp.</summary>
    public bool HasGoneOn(long since) => Volatile.Read(ref _finishedBeganAt) > since;

    /// <summary>Forgets the pauses so far.</summary>
    public void BeginWatch()
    {
        lock (_lock)
        {
            (_pausedAt, _longest, _failure) = (Stopwatch.GetTimestamp(), TimeSpan.Zero, "");
        }
    }

    /// <summary>The longest pause since <see cref="BeginWatch"/>, which may be the one that still lasts.</summary>
    public Stall LongestPause()
    {
        lock (_lock)
        {
            var open = Stopwatch.GetElapsedTime(_pausedAt);
            return open > _longest ? new Stall(open, IsOver: false) : new Stall(_longest, IsOver: true);
        }
    }

    public async Task RunAsync(CancellationToken stop)
    {
        for (var number = 0; !stop.IsCancellationRequested; number++)
        {
            try
            {
                await Task.Delay(RestTime, stop);
                var beganAt = Stopwatch.GetTimestamp();
                await step(number, stop).WaitAsync(stop);
                lock (_lock)
                {
                    (_longest, _pausedAt, _finishedBeganAt) = (LongestPause().Time, Stopwatch.GetTimestamp(), beganAt);
                }
            }
            catch (Exception e) when (e is Client.KafkaException or Confluent.Kafka.KafkaException)
            {
                _failure = $" ({e.Message})";
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                return;
            }
        }
    }

    public override string ToString() => $"{activity}, {subject}: {LongestPause()} s{_failure}";
}
