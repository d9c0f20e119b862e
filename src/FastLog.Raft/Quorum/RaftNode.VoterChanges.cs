using FastLog.Protocol;

namespace FastLog.Raft.Quorum;

/// <content>
/// Changes of the voters (KIP-853): one at a time, each committed by the new voters before the next, so that the
/// majorities of any two sets in use have a voter in common.
/// </content>
internal sealed partial class RaftNode
{
    private void OnVoterChange(long callerId, RaftRequest request)
    {
        var error = CheckLeads(request is RaftRequest.UpdateVoter { Epoch: var epoch } ? epoch : Epoch);
        if (error != ErrorCode.None || _leader is not { } leader)
        {
            Reply(callerId, request, error);
            return;
        }

        if (request is RaftRequest.UpgradeVoters upgrade)
        {
            OnUpgrade(callerId, leader, upgrade);
            return;
        }

        if (Refuse(leader, request) is { } refusal)
        {
            Reply(callerId, request, refusal.Error, refusal.Message);
            return;
        }

        if (request is RaftRequest.UpdateVoter update)
        {
            // The voter does not wait for it: it asks again when the log still names its old place.
            WriteVoters(Voters.With(update.Voter));
            Reply(callerId, request, ErrorCode.None);
            return;
        }

        var add = request as RaftRequest.AddVoter;
        leader.Change = new VoterChange(callerId, request, _nowMs + (add?.TimeoutMs ?? _options.RequestTimeoutMs));
        if (add is not null)
        {
            // A voter that cannot read the quorum's records would follow it no further, and count all the same.
            leader.Change.VersionsRequestId = Send(add.Voter.Id, add.Voter.EndPoints, new RaftRequest.ApiVersions());
        }
    }

    // The voters stay the same nodes, so the majorities do too. Their fetches have told their directories.
    private void OnUpgrade(long callerId, LeaderState leader, RaftRequest.UpgradeVoters upgrade)
    {
        // A node without a controller listener stays alone: there is nothing to write down.
        if (_log.KRaftVersion > 0 || _options.EndPoints.IsEmpty)
        {
            Reply(callerId, upgrade, ErrorCode.None);
            return;
        }

        var named = new VoterSet(Voters.Voters.Select(voter => voter.Id == Self.Id ? AsVoter : voter with
        {
            Key = new ReplicaKey(voter.Id, DirectoryOf(leader, voter)),
        }));
        if (named.Voters.FirstOrDefault(voter => voter.Key.DirectoryId == Guid.Empty) is { } unheard)
        {
            var cause = $"Voter {unheard.Id} has not reported its directory id: all voters must be running";
            Reply(callerId, upgrade, ErrorCode.InvalidUpdateVersion, cause);
        }
        else if (leader.Change is not null || leader.HighWatermark < 0)
        {
            Reply(
                callerId,
                upgrade,
                ErrorCode.RequestTimedOut,
                "The quorum leader must first commit its pending metadata records. Try again shortly");
        }
        else if (upgrade.ValidateOnly)
        {
            Reply(callerId, upgrade, ErrorCode.None);
        }
        else
        {
            // Answered when the voters, which follow the version in one batch, are committed.
            leader.Change = new VoterChange(callerId, upgrade, _nowMs + _options.RequestTimeoutMs)
            {
                WrittenOffset = _log.End.Offset + 1,
            };
            leader.NameDirectories(named);
            WriteVoters(named, kraftVersion: 1);
        }
    }

    // A voter that has fallen silent may come back with another disk, and would have no vote then.
    private Guid DirectoryOf(LeaderState leader, Voter voter) =>
        leader.Find(Voters, voter.Key) is { } progress && _nowMs - progress.FetchedMs < _options.FetchTimeoutMs
            ? progress.DirectoryId
            : Guid.Empty;

    private void OnVersionsAnswered(long requestId, RaftResponse.ApiVersions? response)
    {
        if (_leader is not { Change: { } change } leader || change.VersionsRequestId != requestId)
        {
            return;
        }

        // With static voters the first change takes the quorum to version 1.
        var needed = Math.Max(_log.KRaftVersion, (short)1);
        if (response is { Error: ErrorCode.None } && response.KRaftVersionMax >= needed)
        {
            change.KRaftVersionMax = response.KRaftVersionMax;
            return;
        }

        leader.Change = null;
        var (error, cause) = response is { Error: ErrorCode.None }
            ? (ErrorCode.InvalidRequest,
                $"The new voter supports kraft.version {response.KRaftVersionMax} at most, "
                + $"but the quorum uses version {needed}")
            : (ErrorCode.RequestTimedOut, "The new voter does not respond at its advertised address");
        Reply(change.CallerId, change.Request, error, cause);
    }

    private Refusal? Refuse(LeaderState leader, RaftRequest request)
    {
        if (leader.Change is not null || leader.HighWatermark <= _log.VotersOffset || leader.HighWatermark < 0)
        {
            return new Refusal(ErrorCode.RequestTimedOut, "An earlier change of the voters is not committed yet");
        }

        // A quorum of one can name its voter by itself; of several static voters the directories are not known.
        var canGrow = request is RaftRequest.AddVoter && Voters.Count == 1 && !_options.EndPoints.IsEmpty;
        if (_log.KRaftVersion == 0 && !canGrow)
        {
            return new Refusal(
                ErrorCode.UnsupportedVersion, "The voters are static (kraft.version 0): they cannot be changed");
        }

        return request switch
        {
            RaftRequest.AddVoter { Voter: var voter } => RefuseNew(voter),
            RaftRequest.RemoveVoter { Key: var key } => RefuseRemoval(key),
            RaftRequest.UpdateVoter { Voter: var voter } => RefuseUpdate(voter),
            _ => new Refusal(ErrorCode.InvalidRequest, "Not a change of the voters"),
        };
    }

    private Refusal? RefuseNew(Voter voter) =>
        Voters.Find(voter.Id) is not null
            ? new Refusal(ErrorCode.DuplicateVoter, $"Node {voter.Id} is already a voter")
            : RefuseIncomplete(voter);

    private Refusal? RefuseUpdate(Voter voter) =>
        Voters.Find(voter.Id)?.Key != voter.Key
            ? new Refusal(ErrorCode.VoterNotFound, $"Node {voter.Id} with this directory id is not a voter")
            : RefuseIncomplete(voter);

    private Refusal? RefuseRemoval(ReplicaKey key)
    {
        if (Voters.Find(key.Id)?.Key != key)
        {
            return new Refusal(ErrorCode.VoterNotFound, $"Node {key.Id} with this directory id is not a voter");
        }

        return Voters.Count == 1
            ? new Refusal(ErrorCode.InvalidRequest, $"Node {key.Id} is the only voter: add another one first")
            : null;
    }

    private static Refusal? RefuseIncomplete(Voter voter) =>
        voter.Id < 0 || voter.Key.DirectoryId == Guid.Empty || voter.EndPoints.IsDefaultOrEmpty
            ? new Refusal(ErrorCode.InvalidRequest, "A voter needs an id, a directory id and an endpoint")
            : null;

    private void AdvanceVoterChange(LeaderState leader)
    {
        if (leader.Change is not { } change)
        {
            return;
        }

        if (change.WrittenOffset >= 0 && leader.HighWatermark > change.WrittenOffset)
        {
            leader.Change = null;
            Reply(change.CallerId, change.Request, ErrorCode.None);
        }
        else if (_nowMs >= change.DeadlineMs)
        {
            leader.Change = null;
            var cause = change.WrittenOffset >= 0
                ? "The change of voters is written, but not committed yet: it may still take effect"
                : "The new voter has not caught up with the log";
            Reply(change.CallerId, change.Request, ErrorCode.RequestTimedOut, cause);
        }
        else if (change.WrittenOffset < 0
            && leader.HighWatermark > _log.VotersOffset
            && (change.Request is not RaftRequest.AddVoter || change.KRaftVersionMax is not null))
        {
            WriteChange(leader, change);
        }
    }

    private void WriteChange(LeaderState leader, VoterChange change)
    {
        if (_log.KRaftVersion == 0)
        {
            // Static voters are in no log: the first change begins with the one there is.
            WriteVoters(new VoterSet([AsVoter]), kraftVersion: 1);
            return;
        }

        var voters = change.Request switch
        {
            RaftRequest.RemoveVoter remove => Voters.Without(remove.Key.Id),
            RaftRequest.AddVoter add when HasCaughtUp(leader, add.Voter.Key) =>
                Voters.With(add.Voter with { KRaftVersionMax = change.KRaftVersionMax ?? 0 }),
            _ => null,
        };
        if (voters is not null)
        {
            change.WrittenOffset = _log.End.Offset;
            WriteVoters(voters);
            if (change.Request is RaftRequest.AddVoter { AckWhenCommitted: false })
            {
                // The next change still waits until this one is committed.
                leader.Change = null;
                Reply(change.CallerId, change.Request, ErrorCode.None);
            }
        }
    }

    private void WriteVoters(VoterSet voters, short? kraftVersion = null) =>
        ChangeLog(new RaftOutput.AppendControl(
            new ControlBatch(Epoch) { KRaftVersion = kraftVersion, Voters = voters }));

    // A voter that lacks much would hold up every commit that needs it.
    private bool HasCaughtUp(LeaderState leader, ReplicaKey key) =>
        leader.Find(Voters, key) is { } progress
        && progress.LogEndOffset >= leader.HighWatermark
        && _nowMs - progress.FetchedMs < _options.FetchTimeoutMs;

    private sealed record Refusal(ErrorCode Error, string Message);
}
