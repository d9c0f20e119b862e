namespace FastLog.Platform;

/// <summary>Takes work that may wait for a disk.</summary>
public interface IDiskQueue
{
    /// <summary>Has the work done on a thread of the disk. The call returns at once and allocates nothing.</summary>
    void Queue(DiskClass kind, IDiskWork work);
}
