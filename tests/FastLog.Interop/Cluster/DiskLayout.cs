namespace FastLog.Interop.Cluster;

/// <summary>What a node has beside its first log directory.</summary>
[Flags]
internal enum DiskLayout
{
    Plain = 0,
    SecondDirectory = 1,
    JournalVolume = 2,
}
