using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Security.Cryptography;
using System.Text;

namespace FastLog.Broker.Authentication;

/// <summary>
/// Keeps the cost of HTTP's passwords low. Each request brings its password, and hashing one takes milliseconds. So a
/// right password is remembered for as long as the cluster stores the same for its user. Others are hashed one at a
/// time, and wrong ones take at most a quarter of a core.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore holds nothing unless its wait handle is asked for.")]
internal sealed class PasswordChecks(TimeProvider time)
{
    private const int UsersMax = 100_000;
    private const int PauseFactor = 3;

    private readonly byte[] _key = RandomNumberGenerator.GetBytes(32);
    private readonly ConcurrentDictionary<string, (byte[] Proof, byte[] Secret)> _right = new();
    private readonly SemaphoreSlim _turn = new(1);

    // An address has one check in the line for the turn, so one that guesses passwords delays mostly itself.
    private readonly SemaphoreSlim[] _addresses = [.. Enumerable.Range(0, 256).Select(_ => new SemaphoreSlim(1))];

    /// <summary>Checks a password, or finds that this was done.</summary>
    /// <param name="name">The user.</param>
    /// <param name="password">What the request says.</param>
    /// <param name="stored">All that the cluster now stores of that user's passwords.</param>
    /// <param name="address">Where the request comes from.</param>
    /// <param name="check">Hashes the password. It returns what is stored of it, or null if it is wrong.</param>
    public async ValueTask<byte[]?> CheckAsync(
        string name, string password, byte[] stored, IPAddress address, Func<byte[]?> check)
    {
        var proof = HMACSHA256.HashData(_key, (byte[])[.. stored, .. Encoding.UTF8.GetBytes(password)]);
        if (FindRight(name, proof) is { } known)
        {
            return known;
        }

        var line = _addresses[address.GetHashCode() & (_addresses.Length - 1)];
        await line.WaitAsync().ConfigureAwait(false);
        await _turn.WaitAsync().ConfigureAwait(false);
        try
        {
            return FindRight(name, proof) ?? await HashAsync(name, proof, check).ConfigureAwait(false);
        }
        finally
        {
            _turn.Release();
            line.Release();
        }
    }

    private byte[]? FindRight(string name, byte[] proof) =>
        _right.TryGetValue(name, out var right) && CryptographicOperations.FixedTimeEquals(right.Proof, proof)
            ? right.Secret
            : null;

    private async Task<byte[]?> HashAsync(string name, byte[] proof, Func<byte[]?> check)
    {
        var began = time.GetTimestamp();
        if (check() is not { } secret)
        {
            await Task.Delay(PauseFactor * time.GetElapsedTime(began), time).ConfigureAwait(false);
            return null;
        }

        if (_right.Count >= UsersMax)
        {
            _right.Clear();
        }

        _right[name] = (proof, secret);
        return secret;
    }
}
