using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using FastLog.Platform;

namespace FastLog.Broker.Authentication;

/// <summary>
/// Keeps the cost of HTTP's passwords low. Each request brings its password, and hashing one takes milliseconds. So the
/// outcome is remembered for as long as the cluster stores the same for that user. Passwords are hashed one at a time,
/// and wrong ones take at most a quarter of a core.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore holds nothing unless its wait handle is asked for.")]
internal sealed class PasswordChecks(TimeProvider time)
{
    private const int RememberedMax = 20_000;
    private const int PauseFactor = 3;

    // An address whose last passwords were all wrong is guessing. Its further checks would only hold connections.
    private const int GuessesCount = 8;

    private readonly byte[] _key = NewKey();
    private readonly ConcurrentDictionary<UInt128, byte[]> _right = new();
    private readonly ConcurrentDictionary<UInt128, byte[]> _wrong = new();
    private readonly SemaphoreSlim _turn = new(1);

    // An address has one check in the line for the turn, so one that guesses passwords delays mostly itself.
    private readonly Line[] _lines = [.. Enumerable.Range(0, 256).Select(_ => new Line())];

    /// <summary>Checks a password, or finds that this was done.</summary>
    /// <param name="name">The user.</param>
    /// <param name="password">What the request says.</param>
    /// <param name="stored">All that the cluster now stores of that user's passwords.</param>
    /// <param name="address">Where the request comes from.</param>
    /// <param name="check">Hashes the password. It returns what is stored of it, or null if it is wrong.</param>
    public async ValueTask<byte[]?> CheckAsync(
        string name, string password, byte[] stored, IPAddress address, Func<byte[]?> check)
    {
        var text = $"{Convert.ToHexString(stored)} {name.Length} {name}{password}";
        var proof = BitConverter.ToUInt128(HMACSHA256.HashData(_key, Encoding.UTF8.GetBytes(text)));
        if (_right.TryGetValue(proof, out var secret) || _wrong.ContainsKey(proof))
        {
            return secret;
        }

        var line = _lines[address.GetHashCode() & (_lines.Length - 1)];
        if (!await line.TryEnterAsync().ConfigureAwait(false))
        {
            return null;
        }

        await _turn.WaitAsync().ConfigureAwait(false);
        try
        {
            return _right.TryGetValue(proof, out secret) || _wrong.ContainsKey(proof)
                ? secret
                : await HashAsync(line, proof, check).ConfigureAwait(false);
        }
        finally
        {
            _turn.Release();
            line.Leave();
        }
    }

    private static byte[] NewKey()
    {
        var key = new byte[32];
        NodeEnvironment.Current.FillSecret(key);
        return key;
    }

    private async Task<byte[]?> HashAsync(Line line, UInt128 proof, Func<byte[]?> check)
    {
        var began = time.GetTimestamp();
        var secret = check();
        var outcomes = secret is null ? _wrong : _right;
        if (outcomes.Count >= RememberedMax)
        {
            outcomes.Clear();
        }

        outcomes[proof] = secret ?? [];
        line.WrongCount = secret is null ? line.WrongCount + 1 : 0;
        if (secret is null)
        {
            await Task.Delay(PauseFactor * time.GetElapsedTime(began), time).ConfigureAwait(false);
        }

        return secret;
    }

    /// <summary>The checks of some addresses.</summary>
    [SuppressMessage("Design", "CA1001", Justification = "A semaphore holds nothing without its wait handle.")]
    private sealed class Line
    {
        private readonly SemaphoreSlim _turn = new(1);
        private int _waitingCount;

        /// <summary>How many passwords in a row were wrong.</summary>
        public long WrongCount { get; set; }

        private bool IsOverrun => WrongCount >= GuessesCount && Volatile.Read(ref _waitingCount) > GuessesCount;

        public async Task<bool> TryEnterAsync()
        {
            Interlocked.Increment(ref _waitingCount);
            await _turn.WaitAsync().ConfigureAwait(false);
            Interlocked.Decrement(ref _waitingCount);
            if (!IsOverrun)
            {
                return true;
            }

            Leave();
            return false;
        }

        public void Leave() => _turn.Release();
    }
}
