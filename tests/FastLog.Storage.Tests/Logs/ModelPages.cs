namespace FastLog.Storage.Tests.Logs;

/// <summary>Memory for lookback, whose offers go to a test instead of the kernel.</summary>
internal sealed class ModelPages(Action<Memory<byte>> offer) : IPageSource
{
    public long TakenBytes { get; private set; }

    public Memory<byte> PieceAt(long position, int sizeInBytes)
    {
        TakenBytes += sizeInBytes;
        return new byte[sizeInBytes];
    }

    public void Renew(Memory<byte> piece) => piece.Span.Clear();

    public void Offer(Memory<byte> piece) => offer(piece);
}
