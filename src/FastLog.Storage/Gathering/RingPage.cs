namespace FastLog.Storage.Gathering;

/// <summary>The chunks of one huge page of the <see cref="LookbackRing"/>.</summary>
internal sealed class RingPage
{
    private const int ChunkBytes = TailCache.ChunkBytes;

    public RingPage(Memory<byte> bytes)
    {
        (Bytes, Place, Chunks) = (bytes, new(this), new Chunk[bytes.Length / ChunkBytes]);
        for (var i = 0; i < Chunks.Length; i++)
        {
            Chunks[i] = new Chunk(bytes.Slice(i * ChunkBytes, ChunkBytes)) { Page = this };
        }
    }

    public Memory<byte> Bytes { get; }

    public Chunk[] Chunks { get; }

    public LinkedListNode<RingPage> Place { get; }

    /// <summary>When it last had its turn.</summary>
    public long Tick { get; set; }

    public bool IsAmongNewest { get; set; }

    public int SealedCount { get; set; }

    /// <summary>Whether its turn evicts nothing, and gives some chunks.</summary>
    public bool IsUnused => SealedCount == 0 && Array.Exists(Chunks, chunk => chunk.State == ChunkState.Free);

    /// <summary>Whether it has bytes by which a loss would show, even if their log is gone.</summary>
    public bool HasBytes => Array.Exists(Chunks, chunk => IsAtRest(chunk) && chunk.HasNotedBlocks);

    public bool HasLostBytes => Array.Exists(Chunks, chunk => IsAtRest(chunk) && chunk.HasLost(0, ChunkBytes));

    /// <summary>The only place that offers memory. The cache's lock is held, so that no chunk opens meanwhile.
    /// </summary>
    public void OfferAllButOpenChunks(IPageSource source)
    {
        for (int first = 0, at = 0; at <= Chunks.Length && !IsAmongNewest; at++)
        {
            if (at == Chunks.Length || Chunks[at].State == ChunkState.Open)
            {
                if (first < at)
                {
                    source.Offer(Bytes[(first * ChunkBytes)..(at * ChunkBytes)]);
                }

                first = at + 1;
            }
        }
    }

    /// <summary>Has the tails give back its sealed chunks. The caller holds no lock, so what it sees may be out of
    /// date. That does no harm, because a tail gives back only what its file has.</summary>
    public void Evict()
    {
        foreach (var chunk in Chunks)
        {
            if (chunk is { State: ChunkState.Sealed, Owner: { } tail })
            {
                tail.Evict(chunk.RunningIndex + ChunkBytes);
            }
        }
    }

    private static bool IsAtRest(Chunk chunk) => chunk.State is ChunkState.Sealed or ChunkState.Free;
}
