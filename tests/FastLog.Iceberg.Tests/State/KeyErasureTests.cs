using FastLog.Iceberg.State;
using FastLog.Iceberg.Tests.Fakes;
using FastLog.Testing;

namespace FastLog.Iceberg.Tests.State;

public sealed class KeyErasureTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Compaction_is_forced_an_hour_after_the_deletion_despite_restarts_and_failures()
    {
        var (clock, attemptsCount) = (new ManualClock(), 0);
        await using var log = new MemoryLedgerLog();
        log.BeforeHasten = () => ++attemptsCount == 1 ? throw new IOException("No answer.") : Task.CompletedTask;
        log.Add(LedgerRecord.OfTokenKey(TokenKeyUse.Encryption, Guid.NewGuid(), new byte[32]));

        Assert.True(await DestroyAfterRestartAsync());
        Assert.False(await DestroyAfterRestartAsync());
        Assert.Equal(0, attemptsCount);

        clock.Advance(TimeSpan.FromHours(1));
        await Assert.ThrowsAsync<IOException>(DestroyAfterRestartAsync);
        await DestroyAfterRestartAsync();
        await DestroyAfterRestartAsync();

        Assert.Equal((2, 0), (attemptsCount, log.Compact()));

        async Task<bool> DestroyAfterRestartAsync()
        {
            await using var ledger = new TableLedger(log, clock);
            return await ledger.DestroyEncryptionKeysAsync(Token);
        }
    }
}
