using System.Diagnostics;
using FastLog.Interop.Chaos;

namespace FastLog.Interop.Failover;

/// <summary>The tries of one row, on as few clusters as will do.</summary>
internal sealed class RowRun(Row row, FailoverOptions options)
{
    // A node that flaps is taken back more slowly each time. From here on a new cluster is quicker.
    private static readonly TimeSpan RecoveryTimeMax = TimeSpan.FromSeconds(12);

    private readonly List<Attempt> _attempts = [];

    /// <summary>What is tried.</summary>
    public Row Row => row;

    /// <summary>The tries that came to their end.</summary>
    public IReadOnlyList<Attempt> Attempts => _attempts;

    /// <summary>Records that were acknowledged, and found on every replica afterwards.</summary>
    public int KeptCount { get; private set; }

    /// <summary>What ended the row early: something was lost, served wrongly, or never came back.</summary>
    public string? Failure { get; private set; }

    /// <summary>Tries the fault, and prints a line each time.</summary>
    public async Task RunAsync()
    {
        try
        {
            for (var cluster = 1; _attempts.Count < options.Tries; cluster++)
            {
                await using var stand = await Stand.StartAsync(
                    $"{row.Name}-{cluster}", haveDisks: true, [.. row.Properties, .. options.Properties], row.Layout);
                while (await TryAsync(stand) < RecoveryTimeMax && _attempts.Count < options.Tries)
                {
                }

                var verdict = await stand.Load.JudgeAsync();
                verdict.AssertNothingWrong();
                KeptCount += verdict.Acknowledged;
            }
        }
        catch (Exception e)
        {
            // The other rows go on.
            Failure = e is Xunit.Sdk.XunitException or FaultNotPossibleException ? e.Message : e.ToString();
            Console.WriteLine($"{DateTime.UtcNow:HH:mm:ss.fff} {row.Name} failed: {Failure}");
        }
    }

    // Returns how long it had to wait for the cluster, before the fault and after it.
    private async Task<TimeSpan> TryAsync(Stand stand)
    {
        var begunAt = Stopwatch.GetTimestamp();
        var victims = await stand.CastAsync(row.Role);
        var (castTime, struckAt) = (Stopwatch.GetElapsedTime(begunAt), DateTime.UtcNow);
        var attempt = await row.TryAsync(stand, victims, options.HoldTimeMax);
        _attempts.Add(attempt);
        Console.WriteLine($"{struckAt:HH:mm:ss.fff} {row.Name} {_attempts.Count}: node {victims.Leader.Id} (other "
            + $"{victims.Other.Id}, active controller {victims.ActiveController.Id}): {attempt}");
        return castTime + attempt.Back.Time;
    }
}
