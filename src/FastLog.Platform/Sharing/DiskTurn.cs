namespace FastLog.Platform.Sharing;

/// <summary>The right to have one piece of background work at a device. It is disposed once, when the piece is done.
/// </summary>
public readonly struct DiskTurn(DiskDevice? device, BacklogKind kind, int sizeInBytes) : IDisposable
{
    public void Dispose() => device?.EndTurn(kind, sizeInBytes);

    /// <summary>Disposes the turn when the piece is done, however that ends.</summary>
    public void EndAfter(Task done)
    {
        if (device is not null)
        {
            _ = EndAfterAsync(done);
        }
    }

    private async Task EndAfterAsync(Task done)
    {
        await done.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Dispose();
    }
}
