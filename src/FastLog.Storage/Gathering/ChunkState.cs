namespace FastLog.Storage.Gathering;

/// <summary>What a chunk is used for.</summary>
public enum ChunkState
{
    Free,

    /// <summary>Its page of the ring has had its turn, and it is among the next to be lent.</summary>
    Ready,

    /// <summary>It is appended to or written out, so the kernel must not be offered its memory.</summary>
    Open,

    /// <summary>The file has its bytes. It stays for readers.</summary>
    Sealed,
}
