using FastLog.Platform;
using FastLog.Records;

namespace FastLog.Tiering;

/// <summary>
/// Lets uploads begin in the order in which they ask, each when those before it are paid for. Nobody waits within a
/// request, because a store ends one that is silent. Thread-safe.
/// </summary>
/// <param name="bytesPerSecond">The rate as it is now.</param>
/// <param name="time">The clock.</param>
/// <param name="background">Where the next upload goes on.</param>
public sealed class UploadQuota(Func<long> bytesPerSecond, TimeProvider time, BackgroundWork background)
{
    // So soon a rate that was raised takes effect.
    private const double PauseMsMax = 1000;

    private readonly TokenBucket _quota = new(fillMs: 1000);
    private Task _lastTurn = Task.CompletedTask;
    private double _heldAtMs = double.NegativeInfinity;

    /// <summary>How long ago an upload last waited for the rate; infinite if none has.</summary>
    public double HeldAgoMs => NowMs - Volatile.Read(ref _heldAtMs);

    private double NowMs => time.GetElapsedTime(0).TotalMilliseconds;

    /// <summary>Waits until an upload may begin, and counts its bytes.</summary>
    public Task TakeAsync(long bytes, CancellationToken cancellation) =>
        TakeInTurnAsync(bytes, cancellation).WaitAsync(cancellation);

    /// <summary>Takes back bytes that a failed upload has not sent.</summary>
    public void Refund(long bytes) => _quota.Take(-bytes, bytesPerSecond(), NowMs);

    private async Task TakeInTurnAsync(long bytes, CancellationToken cancellation)
    {
        var turn = background.NewSignal();
        try
        {
            await Interlocked.Exchange(ref _lastTurn, turn.Task).ConfigureAwait(false);
            while (_quota.WaitMs(bytesPerSecond(), NowMs) is > 0 and var ms)
            {
                Volatile.Write(ref _heldAtMs, NowMs);
                await Task.Delay(TimeSpan.FromMilliseconds(Math.Min(Math.Ceiling(ms), PauseMsMax)), time, cancellation)
                    .ConfigureAwait(false);
            }

            cancellation.ThrowIfCancellationRequested();
            _quota.Take(bytes, bytesPerSecond(), NowMs);
        }
        finally
        {
            background.Give(turn);
        }
    }
}
