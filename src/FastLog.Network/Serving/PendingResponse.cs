using FastLog.Protocol;

namespace FastLog.Network;

/// <summary>
/// The response that a request waits for. Written to by one thread at a time; completed once, by any thread.
/// </summary>
/// <remarks>
/// Pooled: after one of the completing calls the object belongs to the next request and must not be touched.
/// Responses leave in the order of their requests, whatever the order of completion. If the connection died meanwhile,
/// completing drops what was written and releases its file regions.
/// </remarks>
public sealed class PendingResponse
{
    private readonly FrameOutput _frame;
    private RequestTimes _times;

    internal PendingResponse(BlockPool pool) => _frame = new FrameOutput(pool);

    /// <summary>Where the response is written: header and body, without the size field.</summary>
    public IMessageOutput Output => _frame;

    internal FrameOutput Frame => _frame;

    internal Connection? Connection { get; set; }

    internal PendingResponse? Next { get; set; }

    internal ResponseState State { get; set; }

    /// <summary>What the request, and its response once completed, count against the bounds.</summary>
    internal long ChargedBytes { get; set; }

    /// <summary>The part of them that counts only against the bound of the connection; null before
    /// <see cref="MarkStored"/>.</summary>
    internal long? StoredBytes { get; set; }

    /// <summary>The part that counts against the bound of all connections too.</summary>
    internal long SharedBytes => ChargedBytes - (StoredBytes ?? 0);

    /// <summary>Whether they count against the bound of writes.</summary>
    internal bool IsWrite { get; set; }

    internal string? CloseReason { get; private set; }

    /// <summary>When what happened to the request.</summary>
    internal ref RequestTimes Times => ref _times;

    /// <summary>
    /// The request is handled and waits from here on: for a disk, for records, for other threads. To be called before
    /// another thread may complete the response.
    /// </summary>
    public void MarkWaiting() => _times.MarkWaiting();

    /// <summary>The request is a follower's fetch, whose time may be measured apart from that of consumers.</summary>
    public void MarkFollower() => _times.IsOfFollower = true;

    /// <summary>
    /// Requests behind this one wait until it is finished, even those of its stream: its handler has not done yet what
    /// they may depend on. To be called by the handler before it returns.
    /// </summary>
    public void HoldFollowing() => Owner().Queue.HoldFollowing();

    /// <summary>
    /// The request's records are in their logs, so its bytes no longer count against the bound that all connections
    /// share. A write that waits for a slow follower then holds up only its own connection.
    /// </summary>
    /// <param name="waitingBytes">What the handler keeps until it completes the response.</param>
    public void MarkStored(long waitingBytes) => Owner().Admission.ReleaseStored(this, waitingBytes);

    /// <summary>The response is written; it leaves when all before it have left.</summary>
    public void Complete()
    {
        _frame.Seal();
        _times.MarkCompleted();
        Owner().Queue.Complete(this, ResponseState.Ready);
    }

    /// <summary>The request gets no response (produce with acks=0).</summary>
    public void CompleteWithoutResponse()
    {
        _frame.Clear();
        _times.MarkCompleted();
        Owner().Queue.Complete(this, ResponseState.NoResponse);
    }

    /// <summary>The connection is closed when all requests before this one were answered.</summary>
    /// <param name="reason">For the log.</param>
    public void CloseConnection(string reason)
    {
        _frame.Clear();
        CloseReason = reason;
        _times.MarkCompleted();
        Owner().Queue.Complete(this, ResponseState.Close);
    }

    internal void Reset()
    {
        _frame.Clear();
        Connection = null;
        Next = null;
        (ChargedBytes, StoredBytes) = (0, null);
        CloseReason = null;
        _times = default;
        State = ResponseState.Free;
    }

    private Connection Owner() => Connection ?? throw new InvalidOperationException("a response was completed twice");
}
