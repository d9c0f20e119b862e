using FastLog.Platform;
using FastLog.Raft.Log;
using FastLog.Raft.Quorum;
using FastLog.Raft.Running;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Raft;

/// <summary>
/// The metadata quorum as one node takes part in it. The rules run over the log while the follower is given what is
/// committed, as that may open thousands of partitions, and votes and fetches must not wait for it.
/// <para>Lifecycle: <see cref="OpenAsync"/>, then anything on any thread; dispose of it before the log's directory is
/// closed. A log or disk that fails ends it for good (<see cref="Failed"/>).</para>
/// </summary>
public sealed partial class MetadataQuorum : IMetadataQuorum, ILogListener, IAsyncDisposable
{
    private readonly PartitionLog _log;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly long _startedAt;
    private readonly PendingAppends _appends;
    private readonly QuorumPeers _peers;
    private readonly QuorumThreads _threads;
    private Voter? _discoveredLeader;

    private MetadataQuorum(
        PartitionLog log,
        MetadataQuorumOptions options,
        ILogFollower follower,
        IRaftTransport? transport,
        TimeProvider time,
        ILogger logger)
    {
        _log = log;
        _logger = logger;
        _time = time;
        _startedAt = time.GetTimestamp();
        _threads = new QuorumThreads(Fail);
        _appends = new PendingAppends(follower, _threads.NoteApplied);
        _peers = new QuorumPeers(transport, options.RequestTimeoutMs, time, logger) { OnAnswered = OnAnswered };
        _alarm = time.CreateTimer(_ => OnAlarm(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Completes with the reason when this node can take part no more: a disk failed, or the metadata could
    /// not be applied. The process is to end then.</summary>
    public Task<RaftException> Failed => _failed.Task;

    /// <inheritdoc/>
    public LeaderAndEpoch Leader => _declinesLead ? OtherLeader : _appends.Leader;

    /// <inheritdoc/>
    public long EndOffset => _log.LogEndOffset;

    /// <inheritdoc/>
    public long HighWatermark => _replica?.Node.HighWatermark ?? -1;

    /// <inheritdoc/>
    public VoterSet Voters => Volatile.Read(ref _voters);

    /// <inheritdoc/>
    public short KRaftVersion => Volatile.Read(ref _kraftVersion);

    private long NowMs => (long)_time.GetElapsedTime(_startedAt).TotalMilliseconds;

    /// <summary>Takes part in the quorum. The only voter leads and has applied everything when this returns; others
    /// hear of a leader through the follower.</summary>
    /// <param name="directory">The log directory for <see cref="MetadataLog.Partition"/>, not open yet.</param>
    /// <param name="files">The disk the log lies on.</param>
    /// <param name="options">Who this node is.</param>
    /// <param name="follower">Keeps the state that the records make.</param>
    /// <param name="transport">The way to other nodes; null for a node that has none and can only lead alone.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logger">Where elections are told.</param>
    /// <exception cref="RaftException">The log, a snapshot or the quorum state cannot be used, or the log is of a
    /// quorum with others and there is no way to them.</exception>
    public static async Task<MetadataQuorum> OpenAsync(
        LogDirectory directory,
        IFileSystem files,
        MetadataQuorumOptions options,
        ILogFollower follower,
        IRaftTransport? transport,
        TimeProvider time,
        ILogger<MetadataQuorum> logger)
    {
        ArgumentNullException.ThrowIfNull(directory);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(time);
        StoredLog stored;
        using (directory.Disk.Borrow())
        {
            stored = new LogOpening(directory, files, options.Log, options.Node, logger).Open();
        }

        var quorum = new MetadataQuorum(stored.Log, options, follower, transport, time, logger);
        try
        {
            using var access = directory.Disk.Borrow();
            quorum.Start(stored, files, options, transport);
            return quorum;
        }
        catch
        {
            await quorum.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <inheritdoc/>
    public ValueTask<long> AppendAsync(
        int epoch, IReadOnlyList<ReadOnlyMemory<byte>> values, bool mayUseReserve, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(values);
        cancellation.ThrowIfCancellationRequested();
        return new ValueTask<long>(AskAsync<long>((replica, appended) =>
            _appends.Add(replica.Append(epoch, values, mayUseReserve, NowMs), epoch, appended)));
    }

    /// <inheritdoc/>
    public async Task<RaftResponse> HandleAsync(RaftRequest request, CancellationToken cancellation)
    {
        var (callerId, answer) = _peers.Receive(cancellation);
        Post(replica => replica.OnRequest(callerId, request, NowMs));
        return await UnlessEndedAsync(answer).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public Task<QuorumDescription?> DescribeAsync() =>
        AskAsync<QuorumDescription?>((replica, described) => described.SetResult(replica.Node.Describe(NowMs)));

    /// <inheritdoc/>
    public async Task SnapshotAsync(OffsetAndEpoch end, IReadOnlyList<ReadOnlyMemory<byte>> values)
    {
        var write = await AskAsync<Action?>((replica, prepared) =>
            prepared.SetResult(replica.PrepareSnapshot(end, values))).ConfigureAwait(false);
        if (write is null)
        {
            return;
        }

        // Not on the thread of the quorum: a large one takes its time.
        await _log.Disk.RunAsync(DiskClass.Maintenance, write).ConfigureAwait(false);
        await AskAsync<bool>((replica, kept) =>
        {
            replica.KeepSnapshot(end);
            kept.SetResult(true);
        }).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public void Resign(int epoch) => Post(replica =>
    {
        if (replica.Node.CanAppend(epoch))
        {
            replica.Resign(NowMs);
        }
    });

    /// <inheritdoc/>
    public Voter? FindLeader(int leaderId) =>
        Voters.Find(leaderId)
        ?? (Volatile.Read(ref _discoveredLeader) is { } leader && leader.Id == leaderId ? leader : null);

    /// <summary>Leaves the quorum: a leader of others names its successors first. Appends that wait fail.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 1)
        {
            return;
        }

        if (_replica is not null && Voters.Count > 1 && !_ended.Task.IsCompleted)
        {
            // What is asked after it is answered after it.
            Resign(Leader.Epoch);
            await Task.WhenAny(DescribeAsync(), _ended.Task).ConfigureAwait(false);
            await _peers.Farewells.ConfigureAwait(false);
        }

        _log.Listener = null;
        _threads.Dispose();
        _alarm.Dispose();
        _ended.TrySetResult(new RaftException($"{_log.DirectoryPath}: the node is shutting down"));
        _peers.Dispose();
        using var access = _log.Disk.Borrow();
        _replica?.Dispose();
    }
}
