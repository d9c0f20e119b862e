using FastLog.Raft;
using FastLog.Raft.Log;
using FastLog.Raft.Quorum;
using FastLog.Simulation.Machines;
using FastLog.Storage;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Simulation.Quorum;

/// <summary>
/// A machine that runs one replica of the metadata log, as production does: the same state machine, log and directory.
/// What differs is who calls: the simulated clock, network and disk.
/// </summary>
internal sealed class QuorumNode : SimulatedMachine, ILogListener
{
    public const string Root = "/data";

    public static readonly string Folder = $"{Root}/{MetadataLog.Partition}";

    private readonly QuorumCluster _cluster;
    private readonly Queue<Action> _toApply = new();
    private LogDirectory? _directory;
    private QuorumReplica? _replica;
    private QuorumWire? _wire;
    private ITimer? _alarm;
    private long _alarmMs;
    private bool _isSyncPlanned;
    private bool _isMoreDurable;

    public QuorumNode(SimulatedWorld world, QuorumCluster cluster, int id)
        : base(world, id)
    {
        _cluster = cluster;
        Self = new ReplicaKey(id, world.NewId());
        EndPoint = new QuorumEndPoint("CONTROLLER", HostOf(id), 9093);
    }

    /// <summary>This node, and the directory it has now.</summary>
    public ReplicaKey Self { get; private set; }

    public QuorumEndPoint EndPoint { get; }

    /// <summary>The voters as this node's log named them last, also while it is down.</summary>
    public VoterSet Voters { get; private set; } = VoterSet.Empty;

    /// <summary>The voters before the last change, which a crash may bring back.</summary>
    public VoterSet VotersBefore { get; private set; } = VoterSet.Empty;

    /// <summary>The state made of the log; null while the node is down.</summary>
    public RegisterFollower? Follower { get; private set; }

    public PartitionLog? Log { get; private set; }

    public RaftNode? Rules => _replica?.Node;

    /// <summary>Whether it has ever held a record that it knew to be committed.</summary>
    public bool HasCommitted { get; private set; }

    /// <summary>Whether its log was whole when it last ran. Until then it may have forgotten records.</summary>
    public bool IsWhole { get; private set; }

    /// <summary>The lowest durable end of the log since this was set.</summary>
    public long DurableEndLow { get; set; }

    /// <summary>Whether its files may be damaged, so that an error in its log is no bug.</summary>
    public bool MayBeDamaged { get; set; }

    public static string HostOf(int id) => $"node-{id}";

    /// <summary>Puts the snapshot on the empty disk with which a cluster begins whose log names its voters.</summary>
    public void Format(VoterSet voters)
    {
        Disk.CreateDirectory(Folder);
        using (var file = Disk.Open($"{Folder}/{MetadataSnapshot.NameOf(default)}", FileOpenMode.CreateOrTruncate))
        {
            SnapshotWriter.Write(file, default, voters, kraftVersion: 1, [], ManualClock.StartMs);
        }

        Disk.SyncAll("/");
    }

    /// <summary>Another node asks something, or an operator.</summary>
    public void OnAsked(RaftRequest request, Action<RaftResponse> answer) =>
        Feed(replica => replica.OnRequest(_wire!.Receive(request, answer), request, Clock.NowMs));

    /// <summary>The answer to a request of this process; null when none came.</summary>
    public void OnAnswer(long requestId, RaftResponse? response)
    {
        Feed(replica =>
        {
            if (response is null)
            {
                replica.OnFailure(requestId, Clock.NowMs);
            }
            else
            {
                replica.OnResponse(requestId, response, Clock.NowMs);
            }
        });
    }

    /// <summary>The node is told not to wait for another one.</summary>
    public void OnPeerSilent(int nodeId) => Feed(replica => replica.OnPeerSilent(nodeId, Clock.NowMs));

    /// <summary>Appends a batch if this node leads; it is acknowledged once it comes back committed.</summary>
    public void Append(IReadOnlyList<ReadOnlyMemory<byte>> values)
    {
        Feed(replica =>
        {
            if (!Follower!.IsLeader)
            {
                return;
            }

            try
            {
                var epoch = Follower.Leader.Epoch;
                var offset = replica.Append(epoch, values, mayUseReserve: false, Clock.NowMs);
                World.History.Note($"{Id} appends {values.Count} at {offset} in epoch {epoch}");
                Follower.Await(offset, epoch, values, _cluster.Mistake.AcknowledgesTooEarly);
            }
            catch (NotLeaderException)
            {
                // Another leads by now.
            }
        });
    }

    /// <summary>Makes a snapshot of what is applied, and stores it a little later, as another thread would.</summary>
    public void TakeSnapshot()
    {
        if (Follower is not { BatchesCount: > 0 } follower)
        {
            return;
        }

        var values = _cluster.Mistake.Snapshot(follower.ToSnapshot());
        var end = follower.Applied;
        After(World.Random.Next(50), () =>
        {
            // It could take the last batch with it that can be compared with the leader's.
            if (_cluster.Checks.HasGoneBack)
            {
                return;
            }

            World.History.Note($"{Id} stores a snapshot up to {Wording.Of(end)}");
            Feed(replica =>
        {
            if (replica.PrepareSnapshot(end, values) is { } write)
            {
                write();
                replica.KeepSnapshot(end);
            }
        });
        });
    }

    /// <summary>The disk is lost, and with it the votes and the log: what comes back is another replica.</summary>
    public void LoseDisk()
    {
        LosePower();
        ReplaceDisk();
        Self = Self with { DirectoryId = _cluster.Mistake.DirectoryIdOfEmptied(Self.DirectoryId) ?? World.NewId() };
        Voters = VotersBefore = VoterSet.Empty;
    }

    /// <summary>The same among static voters, who cannot tell one directory from another.</summary>
    public void EmptyDirectory()
    {
        ReplaceDisk();
        _cluster.Checks.Elections.OnEmptied(Self);
    }

    void ILogListener.OnAppended(PartitionLog log, long logEndOffset)
    {
        if (!_isSyncPlanned)
        {
            _isSyncPlanned = true;
            After(World.Random.Next(_cluster.Plan.SyncMsMax + 1), Sync);
        }
    }

    void ILogListener.OnDurableEndAdvanced(PartitionLog log, long durableEndOffset) => _isMoreDurable = true;

    void ILogListener.OnFailed(PartitionLog log, Exception failure)
    {
        // A log takes a power cut in the middle of a change for a failure, but its machine has ended by then.
        if (failure is not SimulatedCrashException)
        {
            throw new SimulationFailure($"the log of node {Id} failed: {failure}");
        }
    }

    protected override void OnStart()
    {
        _cluster.Mistake.BeforeStart(this);
        var options = new LogDirectoryOptions
        {
            ClusterId = QuorumCluster.ClusterId,
            NodeId = Id,
            NewDirectoryId = Self.DirectoryId,
            CommitJournalBytes = _cluster.Plan.CommitJournalBytes,
            SpaceReserveBytes = 0,
        };
        ILogger logger = MayBeDamaged ? NullLogger.Instance : World;
        _directory = LogDirectory.OpenWith(Root, options, Disk, Clock, logger, startsFlusher: false);
        var config = MetadataLog.Config with { SegmentBytes = _cluster.Plan.SegmentBytes, FileDeleteDelayMs = 1_000 };
        var rules = _cluster.OptionsOf(this);
        var stored = new LogOpening(_directory, Disk, _cluster.Mistake.Keep(config), rules, logger).Open();
        stored = stored with { Promises = _cluster.Mistake.Recall(stored.Promises) };
        World.History.Note($"{Id} finds its log {stored.Promises.Standing}, up to {stored.Log.LogEndOffset}");
        Log = stored.Log;
        Log.Listener = this;
        Follower = new RegisterFollower(Self, _cluster.Checks);
        _wire = _cluster.Connect(this);
        _alarmMs = long.MaxValue;
        _alarm = Clock.CreateTimer(
            _ => OnAlarm(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _replica = QuorumReplica.Open(stored, Disk, rules, Follower, _wire, Clock, logger, Clock.NowMs, Apply);
        _replica.Retention = _cluster.Plan.Retention;
        Feed(_ => { });
    }

    protected override void OnStop()
    {
        _replica?.Resign(Clock.NowMs);
        _replica?.Dispose();
        _directory?.DisposeAsync().AsTask().GetAwaiter().GetResult();
    }

    protected override void OnEnd()
    {
        _alarm?.Dispose();
        (_directory, _replica, _wire, _alarm, Follower, Log) = (null, null, null, null, null, null);
        _isSyncPlanned = _isMoreDurable = false;
        _toApply.Clear();
    }

    // Whoever keeps the state has a thread of its own in production: it is behind, but keeps the order.
    private void Apply(Action action)
    {
        if (_cluster.Plan.ApplyMsMax == 0)
        {
            action();
            return;
        }

        _toApply.Enqueue(action);
        After(World.Random.Next(_cluster.Plan.ApplyMsMax), ApplyNext);
    }

    private void ApplyNext()
    {
        var batchesCount = Follower!.BatchesCount;
        _toApply.Dequeue()();
        MaySnapshot(batchesCount);
    }

    private void MaySnapshot(int batchesBefore)
    {
        if (Follower!.BatchesCount > batchesBefore && World.Happens(_cluster.Plan.SnapshotChance))
        {
            TakeSnapshot();
        }
    }

    private void NoteVoters(VoterSet voters)
    {
        if (!ReferenceEquals(voters, Voters)
            && !voters.Voters.Select(voter => voter.Key).SequenceEqual(Voters.Voters.Select(voter => voter.Key)))
        {
            VotersBefore = Voters;
        }

        Voters = voters;
    }

    private void OnAlarm()
    {
        // The same time may be named again.
        _alarmMs = long.MaxValue;
        Feed(replica => replica.OnTime(Clock.NowMs));
    }

    private void Sync()
    {
        _isSyncPlanned = false;
        _directory!.RunFlusher();
        _directory.RunCatchUp();
        if (_isMoreDurable)
        {
            _isMoreDurable = false;
            Feed(replica => replica.OnDurable(Clock.NowMs));
        }
    }

    // After every input: look what became of it, and when the next one is due.
    private void Feed(Action<QuorumReplica> input)
    {
        if (_replica is not { } replica)
        {
            return;
        }

        var batchesCount = Follower!.BatchesCount;
        try
        {
            input(replica);
        }
        catch (RaftException refusal) when (replica.HasFailed)
        {
            if (!_cluster.Checks.HasGoneBack)
            {
                throw new SimulationFailure($"node {Id} ends to keep what was committed: {refusal.Message}");
            }

            Kill();
            return;
        }

        var rules = replica.Node;
        HasCommitted |= Math.Min(rules.HighWatermark, Log!.DurableEndOffset) > 0;
        IsWhole = rules.Standing == Standing.Whole;
        DurableEndLow = Math.Min(DurableEndLow, Log.DurableEndOffset);
        NoteVoters(rules.Voters);
        if (rules.Role == RaftRole.Leader && !_cluster.Checks.HasGoneBack)
        {
            _cluster.Checks.Elections.OnLeader(Self, rules.Epoch);
        }

        if (rules.NextTimeMs != _alarmMs)
        {
            _alarmMs = rules.NextTimeMs;
            var delayMs = Math.Clamp(_alarmMs - Clock.NowMs, 0, int.MaxValue);
            _alarm!.Change(TimeSpan.FromMilliseconds(delayMs), Timeout.InfiniteTimeSpan);
        }

        MaySnapshot(batchesCount);
    }
}
