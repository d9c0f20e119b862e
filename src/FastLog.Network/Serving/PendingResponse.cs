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

    /// <summary>The request's header, which the processor notes for its <see cref="IRequestWatcher"/>.</summary>
    public RequestHeader Header { get; set; }

    /// <summary>The topic that the request is mostly about, if its handler notes one.</summary>
    public string? Topic { get; set; }

    /// <summary>The follower that the request has waited for longest; null for none.</summary>
    public int? FollowerId { get; private set; }

    /// <summary>The size of the request.</summary>
    public long RequestBytes { get; internal set; }

    /// <summary>The size of the response, once it is completed.</summary>
    public long ResponseBytes { get; private set; }

    /// <summary>Where the request has spent its time.</summary>
    public PhaseTimes Spent => _times.Spent;

    /// <summary>The total of <see cref="Spent"/>, without a copy of it.</summary>
    public long SpentTicks => _times.Total;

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
    /// <param name="phase">What it waits for. A later call may name something else.</param>
    public void MarkWaiting(RequestPhase phase = RequestPhase.Coordinator) => _times.MarkWaiting(phase);

    /// <inheritdoc cref="RequestTimes.EndWaiting"/>
    public TimeSpan EndWaiting() => _times.EndWaiting();

    /// <summary>For so much of its wait for the disk, a write was durable here and waited for a follower.</summary>
    public void MarkWaitedFor(int followerId, long ms)
    {
        FollowerId = followerId;
        _times.MoveToReplicas(ms);
    }

    /// <summary>The response tells the client to wait, because it is beyond a quota.</summary>
    public void MarkThrottled(int ms) => _times.MarkThrottled(ms);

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
        ResponseBytes = _frame.MessageBytes;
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
        (Header, Topic, FollowerId, ResponseBytes) = (default, null, null, 0);
        _times = default;
        State = ResponseState.Free;
    }

    private Connection Owner() => Connection ?? throw new InvalidOperationException("a response was completed twice");
}
