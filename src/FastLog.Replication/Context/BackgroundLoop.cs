using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Context;

/// <summary>Does a step again and again until it is disposed. Each step says how many ms to pause behind it.</summary>
internal sealed class BackgroundLoop(
    ReplicationContext context, Func<CancellationToken, Task<int>> stepAsync, ILogger logger) : IAsyncDisposable
{
    private const int PauseAfterFailureMs = 10_000;

    private readonly CancellationTokenSource _stopping = new();
    private volatile TaskCompletionSource? _news;
    private Task _running = Task.CompletedTask;

    /// <summary>What it does, as the log calls it.</summary>
    public string Work { get; init; } = "Scrubbing or repair";

    public void Start(int pauseMs) => _running = context.Background.Run(() => RunAsync(pauseMs));

    /// <summary>Ends the pause, or the next one if a step is under way. To be called once before the start.</summary>
    public void Wake() => context.Background.Give(_news ??= context.Background.NewSignal());

    public async ValueTask DisposeAsync()
    {
        if (!_stopping.IsCancellationRequested)
        {
            await _stopping.CancelAsync().ConfigureAwait(false);
            await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _stopping.Dispose();
        }
    }

    private async Task RunAsync(int pauseMs)
    {
        var stopping = _stopping.Token;
        while (true)
        {
            var pause = Task.Delay(TimeSpan.FromMilliseconds(pauseMs), context.Time, stopping);
            await (_news is { } news ? Task.WhenAny(pause, news.Task).Unwrap() : pause).ConfigureAwait(false);
            _news = _news is null ? null : context.Background.NewSignal();
            try
            {
                pauseMs = await stepAsync(stopping).ConfigureAwait(false);
            }
            catch (SystemException failure) when (!stopping.IsCancellationRequested)
            {
                // Damaged files may surprise; one of them must not end the care for all others.
                logger.LogError(failure, "{Work} failed, and will be retried", Work);
                pauseMs = PauseAfterFailureMs;
            }
        }
    }
}
