namespace FastLog.Network;

/// <summary>
/// A name for requests of one connection that may overlap: a request starts when all before it are finished, except for
/// those of its own stream. Requests may share a stream if no client can tell whether they overlapped.
/// </summary>
public sealed class RequestStream
{
    /// <summary>Whether the requests of other connections may wait for these, so that a short one has to be taken even
    /// while those fill the memory.</summary>
    public bool IsWaitedFor { get; init; }

    /// <summary>Whether these requests count against <see cref="NetworkOptions.WriteBytesMax"/>.</summary>
    public bool IsOfWrites { get; init; }
}
