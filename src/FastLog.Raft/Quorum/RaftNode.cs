using System.Collections.Immutable;
using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Raft.Quorum;

/// <summary>
/// KRaft's rules for one node, voter or observer, as a state machine without clock, disk, network or random source:
/// inputs go in, and <see cref="TakeOutputs"/> says what to store, send and apply. One thread at a time.
/// <code>
/// Unattached   to Prospective   no leader was found until the election time
///              to Follower      somebody names the leader
/// Prospective  to Candidate     a majority would vote for this node
///              to Follower      no majority would, and the last leader is known
///              to Unattached    no majority would, or the vote goes to another node
/// Candidate    to Leader        a majority voted for this node
///              to Unattached    no majority did: the next try comes after a random time, longer with each one
///              to Follower      another node leads the epoch
/// Leader       to Resigned      a majority has not fetched for too long, the node stops, or it votes no more
/// Follower     to Prospective   the leader was not heard in time, or resigned
/// Resigned     to Unattached    the election time has come
/// any of them  to Unattached    a newer epoch is seen without its leader
///              to Follower      a newer epoch is seen with its leader
/// </code>
/// Observers are unattached or followers, and keep asking for the leader while it is silent. A controller among them
/// stands only to hand on a log that the voters may need.
/// </summary>
internal sealed partial class RaftNode
{
    private const long Never = long.MaxValue;

    private readonly RaftNodeOptions _options;
    private readonly IRaftLogView _log;
    private readonly Dictionary<long, SentRequest> _sent = [];

    private List<RaftOutput> _outputs = [];
    private QuorumState _state;
    private LeaderAndEpoch _toldLeader = new(QuorumState.NoNode, 0);
    private long _nowMs;
    private long _lastRequestId;

    // An output changes the log: what the view tells is old until the next input.
    private bool _isLogChanging;

    /// <summary>Starts from what was stored. A node that led before the restart begins as one that resigned, as it may
    /// have forgotten records of its epoch; the only voter leads the next epoch at once.</summary>
    /// <param name="options">Who this node is.</param>
    /// <param name="stored">What <c>quorum-state</c> held.</param>
    /// <param name="log">The log as it is.</param>
    /// <param name="nowMs">The time on a clock that never goes back.</param>
    /// <param name="promised">What others count on; null when it is no more than the log and the state show.</param>
    public RaftNode(
        RaftNodeOptions options, QuorumState stored, IRaftLogView log, long nowMs, Promises? promised = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(stored);
        ArgumentNullException.ThrowIfNull(log);
        _options = options;
        _log = log;
        _nowMs = nowMs;
        _promised = promised ?? Promises.None;
        Standing = _promised.Standing;
        _committedAtStart = Standing == Standing.Whole ? Math.Min(_promised.Committed.Offset, log.End.Offset) : 0;
        _hasHeardOfHistory = stored.LeaderId != QuorumState.NoNode;

        // The log may be ahead of the file when the file was lost; an epoch must never be used a second time.
        _state = log.End.Epoch > stored.LeaderEpoch ? new QuorumState { LeaderEpoch = log.End.Epoch } : stored;
        _fetchedHighWatermark = log.LatestSnapshot?.Offset ?? -1;
        Start();
        Advance();
    }

    /// <summary>What this node is at the moment.</summary>
    public RaftRole Role { get; private set; }

    /// <summary>The epoch it is in.</summary>
    public int Epoch => _state.LeaderEpoch;

    /// <summary>The leader of <see cref="Epoch"/> as far as known, or <see cref="QuorumState.NoNode"/>.</summary>
    public int LeaderId => _state.LeaderId == Self.Id && Role != RaftRole.Leader ? QuorumState.NoNode : _state.LeaderId;

    /// <summary>Who votes: what the log names last, committed or not, or the static voters.</summary>
    public VoterSet Voters => _log.Voters ?? _options.StaticVoters;

    /// <summary>The kraft.version that the log names last, committed or not.</summary>
    public short KRaftVersion => _log.KRaftVersion;

    /// <summary>Records below it are committed; -1 while that is not known.</summary>
    public long HighWatermark { get; private set; } = -1;

    /// <summary>Whether this node has all that was committed when it first fetched from a leader.</summary>
    public bool IsCaughtUp => _firstHighWatermark >= 0 && HighWatermark >= _firstHighWatermark;

    /// <summary>When <see cref="OnTime"/> has to be called at the latest.</summary>
    public long NextTimeMs { get; private set; }

    private ReplicaKey Self => _options.Self;

    private bool IsVoter => _options.CanVote && Voters.Contains(Self);

    // A voter that was removed may alone have the record that says so. The others may not win without its vote, which
    // it cannot give to a shorter log, so it stands once more and commits the record.
    private bool MayStand => IsVoter
        || (_options.CanVote
            && _log.VotersBefore?.Contains(Self) == true
            && _log.VotersOffset >= Math.Max(0, HighWatermark));

    /// <summary>What has to be done, in order, before the next input; the list is the caller's.</summary>
    public IReadOnlyList<RaftOutput> TakeOutputs()
    {
        if (_outputs.Count == 0)
        {
            return [];
        }

        var taken = _outputs;
        _outputs = [];
        return taken;
    }

    /// <summary>Time has passed.</summary>
    /// <param name="nowMs">The time.</param>
    public void OnTime(long nowMs)
    {
        Begin(nowMs);
        Advance();
    }

    /// <summary>Another node or an operator asks something; the answer is an output, at once or later.</summary>
    /// <param name="callerId">Names the request in its answer; never used twice.</param>
    /// <param name="request">The request.</param>
    /// <param name="nowMs">The time.</param>
    public void OnRequest(long callerId, RaftRequest request, long nowMs)
    {
        ArgumentNullException.ThrowIfNull(request);
        Begin(nowMs);
        if (request.ClusterId is not null && request.ClusterId != _options.ClusterId)
        {
            Reply(
                callerId,
                request,
                ErrorCode.InconsistentClusterId,
                $"This node belongs to cluster {_options.ClusterId}, "
                + $"but the request is for cluster {request.ClusterId}");
        }
        else
        {
            Handle(callerId, request);
        }

        Advance();
    }

    /// <summary>An answer came.</summary>
    /// <param name="requestId">The request.</param>
    /// <param name="response">The answer.</param>
    /// <param name="nowMs">The time.</param>
    public void OnResponse(long requestId, RaftResponse response, long nowMs)
    {
        ArgumentNullException.ThrowIfNull(response);
        Begin(nowMs);
        if (_sent.Remove(requestId, out var sent))
        {
            HandleResponse(requestId, sent, response);
        }

        Advance();
    }

    /// <summary>A request was not answered: the connection failed or the time is up.</summary>
    /// <param name="requestId">The request.</param>
    /// <param name="nowMs">The time.</param>
    public void OnFailure(long requestId, long nowMs)
    {
        Begin(nowMs);
        if (_sent.Remove(requestId, out var sent))
        {
            HandleFailure(requestId, sent);
        }

        Advance();
    }

    /// <summary>The log is longer, shorter or durable further than before.</summary>
    /// <param name="nowMs">The time.</param>
    public void OnLogChanged(long nowMs) => OnTime(nowMs);

    /// <summary>Whether this node leads an epoch and may append records of its own.</summary>
    /// <param name="epoch">The epoch.</param>
    public bool CanAppend(int epoch) => Role == RaftRole.Leader && epoch == Epoch;

    /// <summary>The node stops: a leader names its successors. Others need do nothing.</summary>
    /// <param name="nowMs">The time.</param>
    public void Resign(long nowMs)
    {
        Begin(nowMs);
        if (Role == RaftRole.Leader)
        {
            BecomeResigned();
        }

        Advance();
    }

    private void Begin(long nowMs)
    {
        Invariant.Check(_outputs.Count == 0, "all outputs are carried out before the next input");
        _nowMs = Math.Max(_nowMs, nowMs);
        _isLogChanging = false;
    }

    // A step may end in another role, which has steps of its own.
    private void Advance()
    {
        int changes;
        do
        {
            changes = _roleChanges;
            NextTimeMs = Role switch
            {
                RaftRole.Leader => Lead(),
                RaftRole.Follower => Follow(),
                RaftRole.Prospective or RaftRole.Candidate => Stand(),
                _ => AwaitLeader(),
            };
        }
        while (changes != _roleChanges);
        TellLeader();
    }

    private readonly record struct SentRequest(int To, RaftRequest Request);
}
