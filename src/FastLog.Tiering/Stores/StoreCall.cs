using FastLog.Platform;

namespace FastLog.Tiering.Stores;

/// <summary>One call of a <see cref="WatchedStore"/>. It runs the attempts of the call, and of each of its steps.
/// </summary>
/// <param name="stallMsMax">For how long an attempt may make no progress.</param>
/// <param name="firstPause">See <see cref="StoreRetries"/>.</param>
/// <param name="time">The clock.</param>
/// <param name="beforeRetryAsync">Awaited after each pause. What it throws ends the retries.</param>
public sealed class StoreCall(int stallMsMax, TimeSpan firstPause, TimeProvider time, Func<Task> beforeRetryAsync)
{
    private volatile bool _hasFinishedStep;

    public int StallMsMax => stallMsMax;

    /// <summary>Makes attempts until one succeeds, or <see cref="StoreRetries"/> allows no more.</summary>
    /// <param name="askAsync">One attempt.</param>
    /// <param name="isRepeatable">Whether it is safe to repeat it after a failure; null when it always is.</param>
    /// <param name="cancellation">Cancels attempts and pauses.</param>
    public async Task RunAsync(
        Func<StoreAttempt, Task> askAsync, Predicate<IOException>? isRepeatable, CancellationToken cancellation)
    {
        var retries = new StoreRetries(firstPause, stallMsMax, isMidway: _hasFinishedStep);
        while (await TryAsync().ConfigureAwait(false) is { } pause)
        {
            await Task.Delay(pause, time, cancellation).ConfigureAwait(false);
            await beforeRetryAsync().ConfigureAwait(false);
        }

        async Task<TimeSpan?> TryAsync()
        {
            using var attempt = new StoreAttempt(this, time);
            try
            {
                await attempt.RunAsync(askAsync, cancellation).ConfigureAwait(false);
                _hasFinishedStep = true;
                return null;
            }
            catch (IOException failure) when (!attempt.HasFailedStep && isRepeatable?.Invoke(failure) != false)
            {
                var jitter = NodeEnvironment.Current.Random.NextDouble();
                if (retries.PauseAfter(failure, attempt.HasStalled, attempt.AskedPause, jitter) is { } next)
                {
                    return next;
                }

                throw;
            }
        }
    }
}
