using System.IO.Pipelines;
using FastLog.Security;

namespace FastLog.Proxy.Memory;

/// <summary>
/// Counts the records that the proxy holds for its callers. A user gets more only while that user holds less than is
/// still free. So one who is throttled, or writes to a partition without a leader, leaves room for the others.
/// </summary>
internal sealed class HeldBytes(long bytesMax, TimeProvider time)
{
    private const int StillLooksMax = 12;

    private static readonly TimeSpan StillTime = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly Dictionary<KafkaPrincipal, long> _byUser = [];
    private long _bytes;
    private long _refusalsCount;
    private TaskCompletionSource? _released;

    public static ProxyException Shortage() => new(
        ProxyError.TooManyRequests,
        "The proxy holds too many records of this user already, and has taken none of these. Try again later.");

    /// <summary>Takes the bytes if the user may have more. The last request that is taken may exceed the bound.
    /// </summary>
    public Lease? TryTake(KafkaPrincipal user, long bytes)
    {
        lock (_gate)
        {
            if (!HasRoomFor(user))
            {
                _refusalsCount++;
                return null;
            }

            _bytes += bytes;
            _byUser[user] = _byUser.GetValueOrDefault(user) + bytes;
            return new(this, user, bytes);
        }
    }

    /// <summary>The same, but waits for room.</summary>
    /// <exception cref="ProxyException">There was none in that time.</exception>
    public async ValueTask<Lease> TakeAsync(KafkaPrincipal user, long bytes, TimeSpan patience)
    {
        for (var began = time.GetTimestamp(); ; await WhenRoomAsync(user, began, patience))
        {
            if (TryTake(user, bytes) is { } lease)
            {
                return lease;
            }
        }
    }

    /// <summary>Waits until the user may have more.</summary>
    /// <exception cref="ProxyException">That has not come about within that time after that timestamp.</exception>
    public async Task WhenRoomAsync(KafkaPrincipal user, long began, TimeSpan patience)
    {
        while (FindWait(user) is { } released)
        {
            var left = patience - time.GetElapsedTime(began);
            await released.WaitAsync(left > TimeSpan.Zero ? left : throw Shortage(), time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Waits for a caller to read a piece of an answer whose records count here. A caller that does not is
    /// closed after five seconds if somebody finds no room meanwhile, and otherwise after a minute.</summary>
    public async ValueTask WaitForReaderAsync(ValueTask<FlushResult> sending, Action close)
    {
        var (sent, refusalsCount) = (sending.AsTask(), Volatile.Read(ref _refusalsCount));
        for (var looks = 1; !sent.IsCompleted; looks++)
        {
            await ((Task)sent).WaitAsync(StillTime, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!sent.IsCompleted && (looks >= StillLooksMax || refusalsCount != Volatile.Read(ref _refusalsCount)))
            {
                close();
            }
        }

        await sent;
    }

    private Task? FindWait(KafkaPrincipal user)
    {
        lock (_gate)
        {
            return HasRoomFor(user)
                ? null
                : (_released ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    private bool HasRoomFor(KafkaPrincipal user) => _byUser.GetValueOrDefault(user) < bytesMax - _bytes;

    private void Release(KafkaPrincipal user, long bytes)
    {
        lock (_gate)
        {
            _bytes -= bytes;
            if ((_byUser[user] = _byUser.GetValueOrDefault(user) - bytes) == 0)
            {
                _byUser.Remove(user);
            }

            _released?.SetResult();
            _released = null;
        }
    }

    /// <summary>Bytes that count until it is disposed, once.</summary>
    public sealed class Lease(HeldBytes held, KafkaPrincipal user, long bytes) : IDisposable
    {
        private long _bytes = bytes;

        /// <summary>Adds bytes that have turned out to be needed too.</summary>
        /// <exception cref="ProxyException">The user may have no more.</exception>
        public void Grow(long moreBytes) => _bytes += (held.TryTake(user, moreBytes) ?? throw Shortage())._bytes;

        public void Dispose() => held.Release(user, _bytes);
    }
}
