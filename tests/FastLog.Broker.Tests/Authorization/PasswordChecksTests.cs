using System.Net;
using FastLog.Broker.Authentication;

namespace FastLog.Broker.Tests.Authorization;

public sealed class PasswordChecksTests
{
    private readonly PasswordChecks _checks = new(TimeProvider.System);
    private int _hashesCount;

    [Fact]
    public async Task A_password_is_hashed_once_for_as_long_as_the_same_is_stored()
    {
        var outcomes = await Task.WhenAll(
            Enumerable.Range(0, 100).Select(index => CheckAsync(index % 2 == 0 ? "right" : "stale", stored: [1])));

        Assert.Equal((50, 2), (outcomes.Count(secret => secret is not null), _hashesCount));
        Assert.Null(await CheckAsync("right", stored: []));
    }

    [Fact]
    public async Task Guesses_that_pile_up_are_refused_without_a_hash()
    {
        var goOn = new TaskCompletionSource();
        var first = Task.Run(() => CheckAsync("guess", stored: [1], goOn.Task));
        await Wait.UntilAsync(() => Volatile.Read(ref _hashesCount) == 1);
        var guesses = Enumerable.Range(0, 500).Select(index => CheckAsync($"guess {index}", stored: [1])).ToList();

        goOn.SetResult();

        Assert.All(await Task.WhenAll([first, .. guesses]), Assert.Null);
        Assert.InRange(_hashesCount, 1, 20);
        Assert.NotNull(await CheckAsync("right", stored: [1]));
    }

    private Task<byte[]?> CheckAsync(string password, byte[] stored, Task? held = null) =>
        _checks.CheckAsync("alice", password, stored, IPAddress.Loopback, () =>
        {
            Interlocked.Increment(ref _hashesCount);
            held?.Wait();
            return password == "right" && stored.Length > 0 ? stored : null;
        }).AsTask();
}
