namespace FastLog.Platform;

/// <summary>A piece of work for a <see cref="DiskExecutor"/>. Neither method may throw.</summary>
public interface IDiskWork
{
    /// <summary>Calls the disk, and may hang with it. So it holds no lock that other threads of the node need, and
    /// waits neither for another disk nor for the network.</summary>
    void Run();

    /// <summary>Tells the outcome, on the same thread. It must not wait for anything, not even for this disk. The
    /// thread offers a <see cref="Records.FollowUp"/> meanwhile.</summary>
    void Finish();
}
