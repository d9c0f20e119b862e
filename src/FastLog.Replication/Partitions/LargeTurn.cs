using System.Buffers;
using FastLog.Records;

namespace FastLog.Replication.Partitions;

/// <summary>The right to hold one large batch of a log directory in memory, until it is disposed.</summary>
internal sealed class LargeTurn(SemaphoreSlim turns) : IDisposable
{
    public BatchReencoder Reencoder { get; } = new();

    /// <summary>The batch as it is to be stored; null if that is as it came.</summary>
    public ReadOnlySequence<byte>? Repacked { get; set; }

    public static async Task<LargeTurn> TakeAsync(SemaphoreSlim turns)
    {
        await turns.WaitAsync().ConfigureAwait(false);
        return new LargeTurn(turns);
    }

    public void Dispose()
    {
        Reencoder.Dispose();
        turns.Release();
    }
}
