namespace FastLog.Interop.HungDisks;

/// <summary>How a device hangs.</summary>
internal enum Hang
{
    /// <summary>Every call that changes its file system waits. A sync does not, because nothing is dirty.</summary>
    Freeze,

    /// <summary>Its block device stands still. Syncs and direct writes wait, and other calls only by chance.</summary>
    Stall,
}
