namespace FastLog.Platform;

/// <summary>The queues of a node that must move. Health and metrics name a queue by its kind.</summary>
public enum QueueKind
{
    Disk,
    Write,
    Metadata,
    Controller,
    Coordinator,
    Fetcher,
    Upload,
    MirrorSync,
}
