using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Replication.Context;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Partitions;

/// <summary>
/// Replicates between this broker and others: has followed what others lead, and sees to it that followers of what is
/// led here are in sync or are taken out. <see cref="ReplicaRegistry"/> tells it what the metadata asks for, one change
/// at a time.
/// </summary>
public sealed class Replicator : IAsyncDisposable
{
    private static readonly TimeSpan HandoverLookPeriod = TimeSpan.FromMilliseconds(10);

    private readonly ReplicaRegistry _replicas;
    private readonly IReplicaFetchers _fetchers;
    private readonly ILogger _logger;
    private readonly ITimer _lagChecks;
    private bool _wasUnwell;

    /// <summary>Begins to replicate with the next image that the registry follows.</summary>
    /// <param name="context">What all replicas share.</param>
    /// <param name="replicas">The replicas of this broker, not opened yet.</param>
    /// <param name="fetchers">Fetch what others lead.</param>
    /// <param name="logger">Where trouble is told.</param>
    public Replicator(
        ReplicationContext context, ReplicaRegistry replicas, IReplicaFetchers fetchers, ILogger logger)
    {
        Context = context;
        _replicas = replicas;
        _fetchers = fetchers;
        _logger = logger;
        var period = TimeSpan.FromMilliseconds(Math.Max(1, context.Options.LagMsMax / 2));
        _lagChecks = context.Time.CreateTimer(_ => CheckLag(), null, period, period);
        replicas.Replicate(this);
    }

    /// <summary>What all replicas share.</summary>
    public ReplicationContext Context { get; }

    /// <summary>Another broker leads a replica of this one, or none does. A new epoch begins only once the writes of
    /// the role before have ended (<see cref="FollowerReplica.Stop"/>).</summary>
    public void Follow(Replica replica)
    {
        var image = replica.Image;
        var following = replica.Following;
        if (following?.LeaderEpoch == image.LeaderEpoch)
        {
            following.OnImage();
            return;
        }

        Invariant.Check(!(following?.LeaderEpoch > image.LeaderEpoch), "a follower's leader epoch never goes back");
        following?.Stop(ErrorCode.NotLeaderOrFollower);
        var follower = new FollowerReplica(replica, Context, _logger);
        replica.Follow(follower);
        if (image.Leader != PartitionImage.NoLeader)
        {
            _fetchers.Add(image.Leader, follower);
        }

        if (IsNeededForElection(replica))
        {
            Context.ReportSoon();
        }
    }

    /// <summary>Tells the controller where the logs end that an election may need, which leaders are
    /// refused or ready to hand over, and which losses are found or accepted.</summary>
    public void AddReports(BrokerHeartbeatRequest heartbeat)
    {
        _replicas.ReportRemains(heartbeat);
        foreach (var replica in _replicas.Replicas)
        {
            if (replica.Following is { Partition.Failure: ErrorCode.None } follower
                && (follower.RefusesLeader || replica.UnrecordedCut is not null || IsNeededForElection(replica))
                && !_replicas.IsAboutToBeLost(replica))
            {
                AddReport(heartbeat, replica, follower.LeaderEpoch).RefusesLeader = follower.RefusesLeader;
            }
            else if (replica.Leading is { } leading)
            {
                // A later loss may have the same offsets.
                var image = replica.Image;
                var acceptsLoss = image.Lost is not null && ReferenceEquals(image.Lost, leading.AcceptedLoss);
                var handoverEpoch = leading.Followers?.ReadyHandoverEpoch ?? -1;
                if (acceptsLoss || handoverEpoch >= 0 || replica.UnrecordedCut is not null)
                {
                    var report = AddReport(heartbeat, replica, leading.LeaderEpoch);
                    (report.AcceptsLoss, report.HandoverEpoch) = (acceptsLoss, handoverEpoch);
                    report.AcceptedEpoch = acceptsLoss ? image.PartitionEpoch : -1;
                }
            }
        }
    }

    /// <summary>This broker is about to stop: waits until its followers have all that it acknowledged, and
    /// acknowledges nothing without them any more.</summary>
    public async Task HandOverAsync()
    {
        Context.IsLeaving = true;
        var deadlineMs = Context.NowMs + Handover.WaitMsMax;
        while (Context.NowMs < deadlineMs && !PrepareHandovers(directoryId: null))
        {
            await Task.Delay(HandoverLookPeriod, Context.Time).ConfigureAwait(false);
        }
    }

    /// <summary>Has leaders acknowledge nothing without their followers for a while.</summary>
    /// <param name="directoryId">The log directory whose leaders are about to be replaced; null for all.</param>
    /// <returns>Whether the followers have all that was acknowledged before.</returns>
    public bool PrepareHandovers(Guid? directoryId)
    {
        var isReady = true;
        foreach (var partition in _replicas.Partitions)
        {
            if (directoryId is null || partition.Replica.Image.DirectoryOf(Context.NodeId) == directoryId)
            {
                isReady &= partition.Followers?.PrepareHandover() ?? true;
            }
        }

        return isReady;
    }

    /// <summary>An operator accepts what a partition that is led here went on without.</summary>
    /// <returns>False when the metadata names no such loss.</returns>
    public bool TryAcceptLoss(TopicPartition partition, LostOffsets lost)
    {
        if (_replicas.FindReplica(partition) is not { Leading: { } leading, Image.Lost: var named } || named != lost)
        {
            return false;
        }

        leading.AcceptedLoss = named;
        Context.ReportSoon();
        return true;
    }

    /// <summary>Follows what the node makes of its own health and that of others; called several times a second, by
    /// one caller at a time.</summary>
    /// <param name="ailments">Who is kept out of the in-sync replicas.</param>
    /// <param name="isOutOfDate">Whether this broker ails, and cannot get metadata that others have.</param>
    /// <param name="rivals">Who may lead in its place.</param>
    /// <param name="cutOffFrom">The brokers that it does not hear, while it hears no node at all.</param>
    public void StepBack(Ailments ailments, bool isOutOfDate, Rivals rivals, IReadOnlyList<int> cutOffFrom)
    {
        var hasOtherAilments = ailments != Context.Ailments;
        (Context.Ailments, Context.Rivals) = (ailments, rivals);
        var isUnwell = rivals != Rivals.None
            || cutOffFrom.Count > 0
            || ailments.Lasting.Any(ailment => ailment.NodeId == Context.NodeId);
        foreach (var replica in isUnwell || _wasUnwell ? _replicas.Replicas : [])
        {
            var image = replica.Image;
            var ailment = ailments.Find(image, Context.NodeId);
            if (replica.Leading is { } leading)
            {
                // Without rivals these looks may end, so no doubt must be left over.
                var mayBeReplaced = rivals != Rivals.None && leading.MayBeReplaced(rivals);
                var hasLasted = leading.NoteDoubt(mayBeReplaced, Context.NowMs);
                var isCutOff = image.Isr.Any(cutOffFrom.Contains);
                leading.TurnAway(
                    isOutOfDate && ailment is not null && image.Isr.Length > 1 ? TurnedAway.Everybody
                    : hasLasted || (mayBeReplaced && isCutOff) ? TurnedAway.Producers
                    : isCutOff ? TurnedAway.AcksAll
                    : TurnedAway.Nobody);
            }
            else if (replica.Following is { } following)
            {
                following.Partition.NoteDoubt(following.MayBeLeftBehind(rivals), Context.NowMs);
            }

            replica.Following?.FreeFetches(ailment is { Kind: AilmentKind.SlowDisk, DirectoryId: not null });
        }

        if (hasOtherAilments || isUnwell || _wasUnwell)
        {
            _replicas.CountChange();
        }

        _wasUnwell = isUnwell;
    }

    /// <summary>Ends all fetching; the registry is to be closed after.</summary>
    public async ValueTask DisposeAsync()
    {
        await _lagChecks.DisposeAsync().ConfigureAwait(false);
        await _fetchers.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Has followers leave the in-sync replicas that have not kept up.</summary>
    internal void CheckLag()
    {
        foreach (var partition in _replicas.Partitions)
        {
            partition.Followers?.CheckLag();
        }
    }

    private BrokerHeartbeatRequest.ReplicaLog AddReport(
        BrokerHeartbeatRequest heartbeat, Replica replica, int leaderEpoch)
    {
        var report = heartbeat.Replicas.Add();
        (report.TopicId, report.PartitionIndex, report.LeaderEpoch) = (replica.TopicId, replica.Index, leaderEpoch);
        var condition = replica.Condition;
        (report.LastEpoch, report.EndOffset) = condition.EndInElection(replica.Image, Context.NodeId);
        report.HighWatermark = condition.CommittedEnd;
        report.LostEndOffset = replica.TellsLostEnd(Context.NodeId) ? replica.LostEndOffset : -1;
        if (replica.UnrecordedCut is { } cut)
        {
            (report.CutFirstOffset, report.CutEndOffset) = cut;
        }

        return report;
    }

    // A leader may be named and not have come back from an outage.
    private bool IsNeededForElection(Replica replica) =>
        replica.Image.Leader == PartitionImage.NoLeader
        || replica.Image.Succession.FormerIsr.Contains(Context.NodeId)
        || replica.HasUnrecordedLoss(Context.NodeId);
}
