using FastLog.Client;
using FastLog.Operations.Presence;

namespace FastLog.Server.Commands.Health;

/// <summary>How <c>cluster health</c>, <c>safe-to-stop</c> and <c>restart</c> run their checks: with a client of their
/// own, after a roll call, and once more if the controller is lost meanwhile.</summary>
internal static class ClusterProbe
{
    private const int AnswerTimeoutMs = 10_000;

    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    /// <param name="options">Where the cluster is.</param>
    /// <param name="name">The check that fails if the cluster does not answer.</param>
    /// <param name="checkAsync">What follows a roll call.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public static Task<CheckReport> RunAsync(
        ClientOptions options,
        string name,
        Func<AdminClient, Attendance, CancellationToken, Task<CheckReport>> checkAsync,
        CancellationToken cancellationToken) =>
        RunAsync(options, checkAsync, failure => CheckReport.Of([Unanswered.Check(name, failure)]), cancellationToken);

    /// <summary>The same for any result, where <paramref name="unanswered"/> stands in for a missing answer.</summary>
    public static async Task<T> RunAsync<T>(
        ClientOptions options,
        Func<AdminClient, Attendance, CancellationToken, Task<T>> checkAsync,
        Func<KafkaException, T> unanswered,
        CancellationToken cancellationToken)
    {
        options = options with { RequestTimeoutMs = AnswerTimeoutMs, ApiTimeoutMs = AnswerTimeoutMs };
        await using var admin = new AdminClient(options);
        try
        {
            var attendance = await TakeRollAsync(admin, options.TimeProvider, cancellationToken).ConfigureAwait(false);
            if (attendance.IsStale)
            {
                return await checkAsync(admin, attendance, cancellationToken).ConfigureAwait(false);
            }

            // Without a controller the checks would wait out one timeout after the other, and hold up their client.
            await using var watcher = new AdminClient(options);
            using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var checking = checkAsync(admin, attendance, over.Token);
            var losing = AwaitLossAsync(watcher, options.TimeProvider, over.Token);
            var first = await Task.WhenAny(checking, losing).ConfigureAwait(false);
            await over.CancelAsync().ConfigureAwait(false);
            await Task.WhenAll(checking, losing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var report = first == checking
                ? checking
                : checkAsync(watcher, await losing.ConfigureAwait(false), cancellationToken);
            return await report.ConfigureAwait(false);
        }
        catch (KafkaException e)
        {
            return unanswered(e);
        }
    }

    private static Task<Attendance> TakeRollAsync(
        AdminClient admin, TimeProvider time, CancellationToken cancellationToken) =>
        RollCall.TakeAsync(admin, TimeSpan.FromMilliseconds(AnswerTimeoutMs), time, cancellationToken);

    /// <exception cref="KafkaException">No broker answers any more.</exception>
    private static async Task<Attendance> AwaitLossAsync(
        AdminClient admin, TimeProvider time, CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(LookPeriod, time, cancellationToken).ConfigureAwait(false);
            if (await TakeRollAsync(admin, time, cancellationToken).ConfigureAwait(false) is { IsStale: true } lost)
            {
                return lost;
            }
        }
    }
}
