using FastLog.Raft;
using FastLog.Raft.Log;
using FastLog.Records;

namespace FastLog.Metadata.Images;

/// <summary>
/// Follows the metadata log and has the newest image, on every node, whether it is the controller or not. What a change
/// asks of this node is done in memory before the image shows it. The data disks follow later.
/// </summary>
public sealed class MetadataPublisher : ILogFollower
{
    private readonly Action<MetadataDelta> _onChanged;
    private readonly MetadataTransaction _transaction = new();
    private readonly Lock _publishing = new();
    private Action<MetadataDelta>? _prepare;
    private MetadataDraft? _replay;
    private MetadataImage _committed;
    private MetadataImage _current;
    private long _bytesSinceSnapshot;
    private TaskCompletionSource? _nextImage;

    /// <summary>
    /// Something changed and <see cref="Current"/> shows it. Called while the log is followed: whoever listens is quick
    /// and does the rest elsewhere.
    /// </summary>
    public event Action<MetadataDelta>? Published;

    /// <summary>The quorum has another leader or epoch. Called as <see cref="Published"/> is.</summary>
    public event Action<LeaderAndEpoch>? LeaderChanged;

    /// <summary>Starts from an empty image.</summary>
    /// <param name="clusterId">The cluster's id.</param>
    /// <param name="onChanged">Does what a change asks for, just before it becomes <see cref="Current"/>; in
    /// order.</param>
    public MetadataPublisher(string clusterId, Action<MetadataDelta> onChanged)
    {
        ArgumentNullException.ThrowIfNull(onChanged);
        _onChanged = onChanged;
        _committed = _current = MetadataImage.Empty(clusterId);
        _replay = new MetadataDraft(_current);
    }

    /// <summary>The newest image.</summary>
    public MetadataImage Current => Volatile.Read(ref _current);

    /// <summary>The leader that was last told; null before the first.</summary>
    public LeaderAndEpoch? Leader { get; private set; }

    /// <summary>Size of all records that came since the last snapshot was read.</summary>
    public long BytesSinceSnapshot => Volatile.Read(ref _bytesSinceSnapshot);

    /// <summary>Completes when this node's healthy data disks have done what <see cref="Current"/> asks.</summary>
    public Func<Task> WhenSettledAsync { get; init; } = () => Task.CompletedTask;

    /// <summary>Where those go on who wait for an image.</summary>
    internal BackgroundWork Background { get; init; } = BackgroundWork.OnPool;

    /// <summary>What the log says: ahead of <see cref="Current"/> while a change is applied.</summary>
    internal MetadataImage Committed => Volatile.Read(ref _committed);

    /// <summary>Whether the log ends inside of a transaction, which a new controller aborts before anything
    /// else.</summary>
    internal bool IsInTransaction => _transaction.IsOpen;

    /// <inheritdoc/>
    public void OnSnapshot(MetadataSnapshot snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        // The records of offset 0 are those of the format tool. They count once a leader has put them into the log.
        var records = snapshot.EndOffset == 0 ? [] : snapshot.Values.Select(MetadataCodec.Decode).ToList();
        var draft = new MetadataDraft(MetadataImage.Empty(Current.ClusterId));
        draft.ApplySnapshot(records, snapshot.EndOffset, snapshot.Epoch);
        _transaction.Reset();
        Volatile.Write(ref _bytesSinceSnapshot, 0);
        if (_replay is null)
        {
            var after = draft.ToDelta().After;
            FeatureLevels.Check(after.Features);
            CheckNothingIsForgotten(Committed, after);
            Commit(MetadataDelta.Between(Committed, after));
        }
        else
        {
            _replay = draft;
        }
    }

    /// <inheritdoc/>
    public void OnCommitted(CommittedBatch batch)
    {
        // Before the node has caught up one draft takes all batches: a long log costs one copy of the image.
        var draft = _replay ?? new MetadataDraft(Committed);
        for (var i = 0; i < batch.Values.Count; i++)
        {
            _bytesSinceSnapshot += batch.Values[i].Length;
            var record = MetadataCodec.Decode(batch.Values[i]);
            _transaction.Apply(record, batch.BaseOffset + i, batch.Epoch, draft);
        }

        if (_replay is null)
        {
            Commit(draft.ToDelta());
        }
    }

    /// <inheritdoc/>
    public void OnCaughtUp()
    {
        Invariant.Check(_replay is not null, "a node catches up once");
        var delta = _replay.ToDelta();
        _replay = null;
        FeatureLevels.Check(delta.After.Features);
        Commit(delta);
    }

    /// <inheritdoc/>
    public void OnLeaderChanged(LeaderAndEpoch leader)
    {
        Leader = leader;
        LeaderChanged?.Invoke(leader);
    }

    /// <summary>Changes what this node was given, and has all who follow its configuration follow again. No record
    /// comes in between.</summary>
    /// <param name="change">Changes it; gets the newest image.</param>
    public TResult Reconfigure<TResult>(Func<MetadataImage, TResult> change)
    {
        ArgumentNullException.ThrowIfNull(change);
        lock (_publishing)
        {
            var result = change(Current);
            Publish(new MetadataDelta(Current, Current, [], [ConfigResource.AllBrokers]));
            return result;
        }
    }

    /// <summary>Waits until the newest image is as wanted. A change costs one signal, however many wait.</summary>
    /// <param name="isSo">Whether an image is.</param>
    /// <param name="cancellation">Gives up.</param>
    /// <returns>False when it was given up.</returns>
    public async Task<bool> WhenAsync(Func<MetadataImage, bool> isSo, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(isSo);
        while (!cancellation.IsCancellationRequested)
        {
            // Taken before the image is looked at: no change in between is missed.
            var fresh = Background.NewSignal();
            var next = Interlocked.CompareExchange(ref _nextImage, fresh, null) ?? fresh;
            if (isSo(Current))
            {
                return true;
            }

            await next.Task.WaitAsync(cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return false;
    }

    /// <summary>Reports all that the newest image has, as one change. Then it reports each change just before
    /// <see cref="Current"/> shows it, so that what is made of the changes is never older than the image.</summary>
    public void Prepare(Action<MetadataDelta> prepare)
    {
        lock (_publishing)
        {
            prepare(MetadataDelta.Between(MetadataImage.Empty(Current.ClusterId), Current));
            _prepare += prepare;
        }
    }

    // A running broker deletes the replicas that a snapshot lacks, while a start only sets them aside.
    private static void CheckNothingIsForgotten(MetadataImage before, MetadataImage after)
    {
        if (!DamagedLog.MayBeReplacedBetween(before.LastEpoch, after.LastEpoch))
        {
            return;
        }

        foreach (var (topic, index, partition) in before.AllPartitions())
        {
            if (after.FindTopic(topic.Id)?.FindPartition(index) is not { } kept
                || !Array.TrueForAll(partition.Replicas, kept.HasReplica))
            {
                throw new RaftException(
                    $"The controller has rebuilt its metadata without replicas of {topic.Name}-{index}. Start this "
                    + "node again: it then moves replicas that the metadata no longer lists to -stray folders");
            }
        }
    }

    private void Commit(MetadataDelta delta)
    {
        Volatile.Write(ref _committed, delta.After);
        Publish(delta);
    }

    private void Publish(MetadataDelta delta)
    {
        lock (_publishing)
        {
            _prepare?.Invoke(delta);
            try
            {
                _onChanged(delta);
            }
            finally
            {
                Volatile.Write(ref _current, delta.After);
            }

            Published?.Invoke(delta);
            if (Interlocked.Exchange(ref _nextImage, null) is { } next)
            {
                Background.Give(next);
            }
        }
    }
}
