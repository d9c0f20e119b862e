using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace FastLog.Testing;

/// <summary>Waits for conditions, and fails when one never comes: the limit is for tests that are broken.</summary>
public static class Wait
{
    private const int PauseMsMax = 25;

    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    // Who spins for longer only takes a core from what is waited for.
    private static readonly TimeSpan SpinTime = TimeSpan.FromMilliseconds(20);

    /// <param name="condition">Asked again and again.</param>
    /// <param name="what">What the failure names; the condition's own text unless a test says it better.</param>
    public static Task UntilAsync(
        Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        UntilAsync(() => Task.FromResult(condition()), what);

    /// <summary>The same for a condition that is asked over the network.</summary>
    public static async Task UntilAsync(
        Func<Task<bool>> condition, [CallerArgumentExpression(nameof(condition))] string what = "")
    {
        var startedAt = Stopwatch.GetTimestamp();
        while (!await condition())
        {
            CheckLimit(startedAt, what);
            await Task.Delay(PauseMs(startedAt));
        }
    }

    /// <summary>The same on the calling thread.</summary>
    public static void Until(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "")
    {
        var startedAt = Stopwatch.GetTimestamp();
        while (!condition())
        {
            CheckLimit(startedAt, what);
            Thread.Sleep(Stopwatch.GetElapsedTime(startedAt) < SpinTime ? 0 : PauseMs(startedAt));
        }
    }

    /// <summary>For calls that take a token instead.</summary>
    public static CancellationToken Timeout() => new CancellationTokenSource(Limit).Token;

    // Asking a broker a thousand times a second would take the processor from the work that is waited for.
    private static int PauseMs(long startedAt) =>
        Math.Clamp((int)Stopwatch.GetElapsedTime(startedAt).TotalMilliseconds / 10, 1, PauseMsMax);

    private static void CheckLimit(long startedAt, string what) =>
        Assert.True(Stopwatch.GetElapsedTime(startedAt) < Limit, "did not happen: " + what);
}
