namespace FastLog.Interop.HungDisks;

/// <summary>The devices of a node.</summary>
internal enum Device
{
    /// <summary>The data disk that has the metadata log too.</summary>
    First,

    /// <summary>A data disk with partitions only.</summary>
    Second,

    /// <summary>The volume with the journals of both.</summary>
    Journal,
}
