using FastLog.Security;

namespace FastLog.Proxy.Memory;

/// <summary>
/// Counts the records that the proxy holds for its callers. A user gets more only while that user holds less than is
/// still free. So one who is throttled, or writes to a partition without a leader, leaves room for the others.
/// </summary>
internal sealed class HeldBytes(long bytesMax, TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<KafkaPrincipal, long> _byUser = [];
    private long _bytes;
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
        for (var began = time.GetTimestamp(); ;)
        {
            if (TryTake(user, bytes) is { } lease)
            {
                return lease;
            }

            var left = patience - time.GetElapsedTime(began);
            await (left > TimeSpan.Zero ? WhenRoomAsync(user, left) : throw Shortage());
        }
    }

    /// <summary>Waits until it is worth asking again, or until that time is over.</summary>
    public async Task WhenRoomAsync(KafkaPrincipal user, TimeSpan patience)
    {
        Task released;
        lock (_gate)
        {
            released = HasRoomFor(user)
                ? Task.CompletedTask
                : (_released ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }

        await released.WaitAsync(patience, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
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
