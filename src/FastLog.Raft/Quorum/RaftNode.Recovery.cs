using FastLog.Protocol;

namespace FastLog.Raft.Quorum;

/// <content>
/// A voter that may have less than it promised. A record that it helped to commit may now be on one other voter only,
/// so its own log is no measure for candidates until it has caught up with a leader.
/// </content>
internal sealed partial class RaftNode
{
    // So many fetch and election timeouts are left to the voters to elect one of their own.
    private const int StandInTimeoutsCount = 4;

    private readonly Promises _promised;

    // The voters that have told their epochs since the start, and where the logs end of those that have asked.
    private readonly HashSet<int> _heard = [];
    private readonly Dictionary<int, OffsetAndEpoch> _logEnds = [];

    // This node may have voted in any epoch up to here, and forgotten it.
    private int _doubtedEpoch;
    private bool _hasHeardOfHistory;
    private int _surveysCount;
    private long? _leaderlessSinceMs;

    /// <summary>Whether this node has all that it promised.</summary>
    public Standing Standing { get; private set; }

    /// <summary>Ids of the voters that may count: those before a change too, until it is committed.</summary>
    internal IEnumerable<int> VoterIds => Voters.Voters
        .Concat(_log.VotersOffset >= CommittedOffset ? _log.VotersBefore?.Voters ?? [] : [])
        .Select(voter => voter.Id)
        .Distinct();

    // Who has forgotten its epoch could help a deposed leader to commit. So it takes no records before it has heard so
    // many voters that one of them was in every majority that it was in.
    private bool MustSurvey => Standing != Standing.Whole
        && _promised.Voters.IsEmpty
        && _log is { Voters: null, End.Offset: 0 }
        && IsVoter
        && _heard.Count <= Voters.Count - Voters.Majority;

    private bool MayStandIn => _options.CanVote
        && Standing == Standing.Whole
        && _log.Voters is { } voters
        && voters.Find(Self.Id) is null;

    private Server? NextToSurvey()
    {
        if (!MustSurvey)
        {
            return null;
        }

        List<Voter> unheard = [.. Voters.Voters.Where(voter => voter.Id != Self.Id && !_heard.Contains(voter.Id))];
        var next = unheard[_surveysCount++ % unheard.Count];
        return new Server(next.Id, next.EndPoints);
    }

    private void NoteAnswer(int nodeId, RaftResponse response)
    {
        var tellsEpoch = response.Error is ErrorCode.None
            or ErrorCode.NotLeaderOrFollower
            or ErrorCode.FencedLeaderEpoch
            or ErrorCode.UnknownLeaderEpoch;
        if (tellsEpoch && nodeId >= 0)
        {
            _heard.Add(nodeId);
        }
    }

    private void NoteAsker(int nodeId, int epoch, OffsetAndEpoch logEnd)
    {
        if (Standing == Standing.Whole || nodeId < 0)
        {
            return;
        }

        if (!_logEnds.ContainsKey(nodeId))
        {
            _doubtedEpoch = Math.Max(_doubtedEpoch, epoch);
        }

        _logEnds[nodeId] = logEnd;
        _hasHeardOfHistory |= logEnd.Offset > 0;
    }

    // Whether this node may help a log to lead, be it its own.
    private bool MayElect(OffsetAndEpoch logEnd, bool mayHaveVoted) =>
        Standing == Standing.Whole || IsFounding(logEnd) || (!mayHaveVoted && IsLongestOfAll(logEnd));

    private bool IsFounding(OffsetAndEpoch logEnd) =>
        Standing == Standing.Blank && !_hasHeardOfHistory && logEnd.Offset == 0 && _log.End.Offset == 0;

    // What was committed is on another voter too, and so in a log that is behind none of them.
    private bool IsLongestOfAll(OffsetAndEpoch logEnd)
    {
        List<int> others = [.. (_promised.Voters.IsEmpty ? VoterIds : _promised.Voters).Where(id => id != Self.Id)];
        return others.Count > 0
            && logEnd >= _promised.Committed
            && others.TrueForAll(id => _logEnds.TryGetValue(id, out var end) && logEnd >= end);
    }

    // An epoch that this node began, and of which the voters have not heard, gets no leader unless it asks again.
    private bool TellsOfNoLeader(RaftResponse response) => response.Error == ErrorCode.NotLeaderOrFollower
        || (response.Error == ErrorCode.UnknownLeaderEpoch
            && (_state.VotedId, _state.LeaderId) == (Self.Id, QuorumState.NoNode));

    // Around a change of voters the longest log may be that of a controller which it does not name: a new voter counts
    // before it has fetched the record that adds it. It wins by the voters' votes alone, and resigns when they have it.
    private void StandInIfNobodyLeads()
    {
        var patienceMs = StandInTimeoutsCount * ((long)_options.FetchTimeoutMs + _options.ElectionTimeoutMs);
        _leaderlessSinceMs ??= _nowMs;
        if (MayStandIn && _nowMs - _leaderlessSinceMs >= patienceMs)
        {
            _leaderlessSinceMs = null;
            BecomeProspective();
        }
    }

    // All that was committed with this node's help is below the high watermark that a leader tells after its start.
    private void RecoverIfCaughtUp()
    {
        if (IsCaughtUp && _log.DurableEndOffset >= _firstHighWatermark)
        {
            Standing = Standing.Whole;
        }
    }
}
