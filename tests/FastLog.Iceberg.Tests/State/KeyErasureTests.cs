using FastLog.Iceberg.State;
using FastLog.Iceberg.Tests.Fakes;
using FastLog.Testing;

namespace FastLog.Iceberg.Tests.State;

public sealed class KeyErasureTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_key_is_deleted_only_once_compaction_has_a_deadline()
    {
        var (clock, attemptsCount) = (new ManualClock(), 0);
        await using var log = new MemoryLedgerLog();
        log.BeforeDeadline = () => ++attemptsCount == 1 ? throw new IOException("No answer.") : Task.CompletedTask;
        log.Add(LedgerRecord.OfSigningKey(Guid.Empty, new byte[32]) with { Key = $"token-key/{Guid.NewGuid():N}" });

        await Assert.ThrowsAsync<IOException>(DestroyAfterRestartAsync);
        Assert.True(await DestroyAfterRestartAsync());
        Assert.False(await DestroyAfterRestartAsync());

        Assert.Equal((2, 0), (attemptsCount, log.Compact()));

        async Task<bool> DestroyAfterRestartAsync()
        {
            await using var ledger = new TableLedger(log, clock);
            return await ledger.DestroyEncryptionKeysAsync(Token);
        }
    }
}
