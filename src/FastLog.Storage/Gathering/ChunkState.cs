namespace FastLog.Storage.Gathering;

/// <summary>What a chunk of a <see cref="LookbackRing"/> is used for.</summary>
public enum ChunkState
{
    Free,

    /// <summary>It is among the next to be lent.</summary>
    Ready,

    /// <summary>It is appended to or written out, so the kernel must not be offered its pages.</summary>
    Open,

    /// <summary>The file has its bytes. It stays for readers.</summary>
    Sealed,
}
