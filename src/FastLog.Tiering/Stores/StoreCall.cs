using FastLog.Platform;

namespace FastLog.Tiering.Stores;

/// <summary>One call of a <see cref="WatchedStore"/>. It runs the attempts of the call, and of each of its steps.
/// </summary>
/// <param name="StallMsMax">For how long an attempt may make no progress.</param>
/// <param name="FirstPause">See <see cref="StoreRetries"/>.</param>
/// <param name="Time">The clock.</param>
/// <param name="BeforeRetryAsync">Awaited after each pause. What it throws ends the retries.</param>
internal sealed record StoreCall(int StallMsMax, TimeSpan FirstPause, TimeProvider Time, Func<Task> BeforeRetryAsync)
{
    /// <summary>Makes attempts until one succeeds, or <see cref="StoreRetries"/> allows no more.</summary>
    /// <param name="askAsync">One attempt.</param>
    /// <param name="isRepeatable">Whether it is safe to repeat it after a failure; null when it always is.</param>
    /// <param name="cancellation">Cancels attempts and pauses.</param>
    public async Task RunAsync(
        Func<StoreAttempt, Task> askAsync, Predicate<IOException>? isRepeatable, CancellationToken cancellation)
    {
        var retries = new StoreRetries(FirstPause);
        while (await TryAsync().ConfigureAwait(false) is { } pause)
        {
            await Task.Delay(pause, Time, cancellation).ConfigureAwait(false);
            await BeforeRetryAsync().ConfigureAwait(false);
        }

        async Task<TimeSpan?> TryAsync()
        {
            using var attempt = new StoreAttempt(this, Time);
            try
            {
                await attempt.RunAsync(askAsync, cancellation).ConfigureAwait(false);
                return null;
            }
            catch (IOException failure) when (!attempt.HasFailedStep && isRepeatable?.Invoke(failure) != false)
            {
                var jitter = NodeEnvironment.Current.Random.NextDouble();
                if (retries.PauseAfter(failure, attempt.HasStalled, jitter) is { } next)
                {
                    return next;
                }

                throw;
            }
        }
    }
}
