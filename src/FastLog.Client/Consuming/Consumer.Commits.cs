using System.Collections.Immutable;
using FastLog.Client.Errors;
using FastLog.Protocol;
using Microsoft.Extensions.Logging;

namespace FastLog.Client;

/// <content>Committing.</content>
public sealed partial class Consumer
{
    private readonly GroupOffsets? _offsets;
    private readonly bool _commitsFirst;
    private readonly SemaphoreSlim _committing = new(1, 1);
    private readonly List<PartitionProgress> _toConfirm = [];
    private readonly Queue<FetchedRecords> _cleared = new();
    private Task? _autoCommits;

    /// <summary>Commits the position in every partition: all records that were read are processed, the application says, but
    /// for those that it has said not to have taken yet (<see cref="FetchedRecords.TakeUntil"/>, <see cref="RecordsAsync"/>).
    /// </summary>
    /// <param name="cancellationToken">Gives up; whether anything was committed is not known then.</param>
    /// <exception cref="KafkaException">As in <see cref="CommitAsync(IReadOnlyDictionary{TopicAndPartition, OffsetAndMetadata}, CancellationToken)"/>.</exception>
    public Task CommitAsync(CancellationToken cancellationToken = default) =>
        CommitAsync(Positions(), cancellationToken);

    /// <summary>Commits offsets, each that of the next record to be read; tries again while that may help, up to
    /// <see cref="ClientOptions.ApiTimeoutMs"/> (commitSync).</summary>
    /// <param name="offsets">What to commit.</param>
    /// <param name="cancellationToken">Gives up; whether anything was committed is not known then.</param>
    /// <exception cref="InvalidOperationException">The consumer has no group.</exception>
    /// <exception cref="KafkaException">RebalanceInProgress: the partitions may just be given to another member, read on and
    /// commit then; IllegalGeneration, UnknownMemberId, FencedMemberEpoch: they may have been; others.</exception>
    public Task CommitAsync(
        IReadOnlyDictionary<TopicAndPartition, OffsetAndMetadata> offsets, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(offsets);
        RequireGroup();
        return CommitExplicitAsync(offsets, Options.ApiTimeoutMs, cancellationToken);
    }

    /// <summary>Commits the position in every partition, or given offsets, with one attempt; need not be awaited (commitAsync).
    /// Commits take effect in the order they were made in.</summary>
    /// <param name="offsets">What to commit; null for all positions.</param>
    /// <exception cref="InvalidOperationException">The consumer has no group.</exception>
    /// <exception cref="KafkaException">From the returned task: whatever kept the offsets from being committed.</exception>
    public Task CommitOnceAsync(IReadOnlyDictionary<TopicAndPartition, OffsetAndMetadata>? offsets = null)
    {
        RequireGroup();
        return CommitExplicitAsync(offsets ?? Positions(), 0, Closing);
    }

    /// <summary>Goes back to what the group has committed, in every partition: after a transaction that was to commit what
    /// was read, and was aborted.</summary>
    /// <exception cref="InvalidOperationException">The consumer has no group.</exception>
    public void SeekToCommitted()
    {
        RequireGroup();
        lock (_gate)
        {
            foreach ((_, AssignedPartition partition) in _assigned)
            {
                partition.JumpToCommitted();
            }
        }

        OnChange();
    }

    /// <summary>What the group has committed.</summary>
    /// <param name="partitions">Any partitions, assigned or not.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>The offsets; partitions without one are missing.</returns>
    /// <exception cref="InvalidOperationException">The consumer has no group.</exception>
    /// <exception cref="KafkaException">GroupAuthorizationFailed, ...</exception>
    public async Task<IReadOnlyDictionary<TopicAndPartition, OffsetAndMetadata>> CommittedAsync(
        IReadOnlyCollection<TopicAndPartition> partitions, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(partitions);
        RequireGroup();
        return await _coordinator!.AskAsync(
            connection => _offsets!.FetchAsync(connection, partitions, Identity(), cancellationToken),
            Options.ApiTimeoutMs,
            GroupErrors.OffsetFetch,
            cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The positions for a producer that commits them in its transaction.</summary>
    internal Task<IReadOnlyDictionary<TopicAndPartition, OffsetAndMetadata>> OffsetsForTransactionAsync(
        CancellationToken cancellationToken)
    {
        RequireGroup();
        if (Options.EnableAutoCommit)
        {
            throw new InvalidOperationException(
                "the consumer commits automatically, outside the transaction: set EnableAutoCommit to false");
        }

        ImmutableDictionary<string, Guid> topicIds = _topicIds;
        return OfSameTopicsAsync(Positions(), topicIds, isFreshNeeded: false, cancellationToken);
    }

    private GroupIdentity Identity() => _session?.Identity ?? GroupIdentity.Nobody;

    private Dictionary<TopicAndPartition, OffsetAndMetadata> Positions()
    {
        RequireGroup();
        Dictionary<TopicAndPartition, OffsetAndMetadata> positions = [];
        lock (_gate)
        {
            foreach ((TopicAndPartition name, AssignedPartition partition) in _assigned)
            {
                if (partition.At(partition.Taken) is { Offset: >= 0 } taken)
                {
                    partition.Progress!.ConfirmUpTo(taken.Offset, taken.LeaderEpoch);
                    positions[name] = partition.Progress.Confirmed;
                }
            }
        }

        return positions;
    }

    /// <summary>Commits for the application. Automatic commits stay at or above that from the call on, unless it fails.
    /// </summary>
    private async Task CommitExplicitAsync(
        IReadOnlyDictionary<TopicAndPartition, OffsetAndMetadata> offsets,
        int timeoutMs,
        CancellationToken cancellationToken)
    {
        ForEachProgress(offsets.Keys, (name, progress) => progress.Explicit = offsets[name]);
        try
        {
            await CommitAsync(new(offsets, _topicIds), timeoutMs, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            ForEachProgress(
                offsets.Keys,
                (name, progress) => progress.Explicit = progress.Explicit == offsets[name] ? null : progress.Explicit);
            throw;
        }
    }

    private Task CommitAsync(OffsetsRead read, int timeoutMs, CancellationToken cancellationToken) =>
        read.Offsets.Count == 0
            ? Task.CompletedTask
            : CommitInTurnAsync(() => read, timeoutMs, GroupErrors.OffsetCommit, checksTopics: false, cancellationToken);

    /// <summary>Commits one after the other: a late attempt of an earlier one must not undo a later one.</summary>
    /// <param name="take">Says what to commit when its turn has come.</param>
    /// <param name="timeoutMs">How long to retry; 0 for one attempt.</param>
    /// <param name="reactionTo">The table of errors.</param>
    /// <param name="checksTopics">Whether to ask anew which topics there are, however short ago that was.</param>
    /// <param name="cancellationToken">Gives up.</param>
    private async Task CommitInTurnAsync(
        Func<OffsetsRead> take,
        int timeoutMs,
        Func<ErrorCode, Reaction> reactionTo,
        bool checksTopics,
        CancellationToken cancellationToken)
    {
        await _committing.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            OffsetsRead read = take();
            IReadOnlyDictionary<TopicAndPartition, OffsetAndMetadata> offsets = read.Offsets;
            if (offsets.Count == 0)
            {
                return;
            }

            // Until there is an answer nobody knows, and not after a failure either.
            ForEachProgress(offsets.Keys, static (_, progress) => progress.Committed = PartitionProgress.Unknown);
            int epoch = -1;
            await _coordinator!.AskAsync(
                async connection =>
                {
                    offsets = await OfSameTopicsAsync(read.Offsets, read.TopicIds, checksTopics, cancellationToken).ConfigureAwait(false);
                    GroupIdentity identity = Identity();
                    epoch = identity.Epoch;
                    return offsets.Count == 0
                        || await _offsets!.CommitAsync(connection, offsets, identity, cancellationToken).ConfigureAwait(false);
                },
                timeoutMs,
                error => error == ErrorCode.StaleMemberEpoch && Identity().Epoch > epoch ? Reaction.Retry : reactionTo(error),
                cancellationToken).ConfigureAwait(false);
            ForEachProgress(offsets.Keys, (name, progress) => progress.Committed = offsets[name].Offset);
        }
        finally
        {
            _committing.Release();
        }
    }

    private void ForEachProgress(IEnumerable<TopicAndPartition> partitions, Action<TopicAndPartition, PartitionProgress> change)
    {
        lock (_gate)
        {
            foreach (TopicAndPartition name in partitions)
            {
                if (_assigned.GetValueOrDefault(name)?.Progress is { } progress)
                {
                    change(name, progress);
                }
            }
        }
    }

    /// <summary>Commits what automatic commits may, where it is not committed yet. What fails is read again by whoever gets
    /// the partition, and no reason to stop.</summary>
    internal async Task CommitQuietlyAsync(int timeoutMs, CancellationToken cancellationToken)
    {
        try
        {
            // What is due is found in turn: found earlier, it could undo a commit that the application makes meanwhile.
            await CommitInTurnAsync(Due, timeoutMs, GroupErrors.AutomaticCommit, checksTopics: true, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (Exception e) when (e is KafkaException or OperationCanceledException or ObjectDisposedException)
        {
            Options.Logger.LogWarning("group {GroupId}: offsets were not committed: {Reason}", Options.GroupId, e.Message);
        }
    }

    private OffsetsRead Due()
    {
        Dictionary<TopicAndPartition, OffsetAndMetadata> due = [];
        lock (_gate)
        {
            // Without an epoch it would commit as no member at all, and an empty group takes that from anybody.
            if (_session is { Identity.Epoch: < 0 })
            {
                return new(due, _topicIds);
            }

            foreach ((TopicAndPartition name, AssignedPartition partition) in _assigned)
            {
                OffsetAndMetadata offset = partition.Progress!.NotBelowExplicit(
                    partition.At(_commitsFirst ? partition.Taken : partition.Progress.FinishedOffset));
                if (offset.Offset >= 0 && offset.Offset != partition.Progress.Committed)
                {
                    due[name] = offset;
                }
            }

            return new(due, _topicIds);
        }
    }

    private async Task CommitEverySoOftenAsync()
    {
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(Math.Max(1, Options.AutoCommitIntervalMs)), Options.TimeProvider);
        try
        {
            while (await timer.WaitForNextTickAsync(Closing).ConfigureAwait(false))
            {
                await CommitQuietlyAsync(Options.AutoCommitIntervalMs, Closing).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            // Closed.
        }
    }

    private void ConfirmLocked()
    {
        if (_toConfirm.Count > 0)
        {
            foreach (PartitionProgress progress in _toConfirm)
            {
                progress.Confirm();
            }

            _toConfirm.Clear();
        }
    }

    private static void LendLocked(FetchedRecords records)
    {
        AssignedPartition partition = records.Assigned;
        partition.OnDelivered(records);
        if (partition.Progress is { } progress)
        {
            records.LoanNumber = progress.Lend(records.NextOffset, records.LeaderEpoch);
        }
    }

    /// <summary>At most once: commits what was fetched, and only then lets it be read. False when there is nothing.</summary>
    private async Task<bool> CommitFetchedAsync(CancellationToken cancellationToken)
    {
        List<FetchedRecords> fetched = [];
        Dictionary<TopicAndPartition, OffsetAndMetadata> offsets = [];
        lock (_gate)
        {
            while (_fetched.TryDequeue(out FetchedRecords? records))
            {
                fetched.Add(records);
                if (records.Generation == records.Assigned.Generation)
                {
                    offsets[records.Assigned.Name] = records.Assigned.Progress!.NotBelowExplicit(
                        new OffsetAndMetadata(records.NextOffset, records.LeaderEpoch));
                }
            }
        }

        bool isCommitted = false;
        try
        {
            await CommitAsync(new(offsets, _topicIds), Options.ApiTimeoutMs, cancellationToken).ConfigureAwait(false);
            isCommitted = true;
        }
        catch (KafkaException e) when (GroupErrors.OffsetCommit(e.ErrorCode) == Reaction.AwaitRebalance)
        {
            // What is still ours after it is fetched again; the reader has a step to do first.
            Options.Logger.LogDebug("group {GroupId}: {Reason}", Options.GroupId, e.Message);
        }
        finally
        {
            Clear(fetched, isCommitted);
        }

        return fetched.Count > 0;
    }

    private void Clear(List<FetchedRecords> fetched, bool isCommitted)
    {
        List<FetchedRecords> dropped = [];
        lock (_gate)
        {
            foreach (FetchedRecords records in fetched)
            {
                AssignedPartition partition = records.Assigned;
                if (isCommitted && !_isDisposed)
                {
                    _cleared.Enqueue(records);
                    continue;
                }

                dropped.Add(records);
                if (records.Generation == partition.Generation)
                {
                    partition.CutBackTo(partition.Position);
                }
            }
        }

        dropped.ForEach(records => records.Dispose());
        if (!isCommitted)
        {
            OnChange();
        }
    }

    /// <summary>What to commit, and the ids of the topics as they were when it was read.</summary>
    private readonly record struct OffsetsRead(
        IReadOnlyDictionary<TopicAndPartition, OffsetAndMetadata> Offsets, ImmutableDictionary<string, Guid> TopicIds);
}
