using FastLog.Coordination.Consumer;
using FastLog.Coordination.Groups;
using FastLog.Coordination.Runtime;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using NewTopic = FastLog.Protocol.Messages.CreateTopicsRequest.CreatableTopic;

namespace FastLog.Coordination.Streams;

/// <summary>
/// One heartbeat of a member that joins or stays. It gathers its records and tries them out on the group's state, so it
/// may still be refused until <see cref="WriteAndAnswer"/>.
/// </summary>
internal sealed class StreamsHeartbeat(
    GroupContext context, Turn turn, StreamsGroup group, StreamsGroupHeartbeatRequest request)
{
    // The members of a new group have epoch 1 while it waits for more, so its first assignment needs a later one.
    private const int WaitingEpoch = 1;

    private readonly StreamsGroupLimits _limits = context.Options.StreamsLimitsOf(group.Id);
    private readonly StreamsMember? _before = group.State.Find(request.MemberId);
    private readonly List<CoordinatorRecord> _records = [];
    private readonly TaskSet? _owned = request is { ActiveTasks: { } active, StandbyTasks: { } standby }
        ? TaskSet.Read(active, standby, entry => (entry.SubtopologyId, entry.Partitions))
        : null;

    private StreamsGroupState _state = group.State;

    private StreamsMember Member => _state.Members[request.MemberId];

    private TopologyLayout Layout => group.LayoutOf(_state.Topology!, turn.Topics);

    private bool IsJoining => request.MemberEpoch == 0;

    private bool IsRejoining => IsJoining && _before is not null;

    /// <summary>Whether the last answer was lost. It is given again, and nothing moves before it has arrived.</summary>
    private bool IsBehind => !IsJoining && request.MemberEpoch != _before!.Epoch;

    private long AssignsFromMs => group.IsEmpty ? turn.NowMs + _limits.InitialRebalanceDelayMs : group.AssignsFromMs;

    private bool IsAssignmentOutdated => _state.GroupEpoch > _state.AssignmentEpoch;

    /// <summary>Works out what the heartbeat changes; null unless it is refused.</summary>
    /// <param name="origin">Who sent it.</param>
    /// <param name="topology">That of a member that joins.</param>
    public Refusal? Decide(RequestOrigin origin, StreamsTopology? topology)
    {
        if (IsBehind && !_before!.Current.IsOneAnswerBehind(request.MemberEpoch, _owned))
        {
            return Refusal.FencedEpoch("streams", request.MemberEpoch, _before.Epoch);
        }

        if ((TakeTopology(topology) ?? CheckOwned()) is { } refusal)
        {
            return refusal;
        }

        MoveEpoch(TakeMetadata(origin));
        if (IsAssignmentOutdated && turn.NowMs >= AssignsFromMs)
        {
            Assign();
        }

        Reconcile();
        return null;
    }

    /// <summary>Carries the decision out, and gives the internal topics that the group waits for.</summary>
    public IReadOnlyList<NewTopic> WriteAndAnswer(Action<StreamsGroupHeartbeatResponse> reply)
    {
        var shutdownAskedBy = group.ShutdownAskedBy ?? (request.ShutdownApplication ? request.MemberId : null);
        var assignsFromMs = AssignsFromMs;
        if (_records.Count == 0)
        {
            Remember(turn);
        }
        else
        {
            _records.ForEach(turn.Write);
            turn.OnAppended(Remember);
        }

        turn.Answer(reply, NewResponse(shutdownAskedBy));
        return Layout.MissingTopics;

        void Remember(Turn done)
        {
            var stored = (StreamsGroup)context.Groups.Find(group.Id)!;
            (stored.ShutdownAskedBy, stored.AssignsFromMs) = (shutdownAskedBy, assignsFromMs);
            stored.RestartSession(Member, done.NowMs);
        }
    }

    private static MessageList<StreamsGroupHeartbeatResponse.TaskIds> ListOf(TaskSet tasks, TaskRole role)
    {
        MessageList<StreamsGroupHeartbeatResponse.TaskIds> list = [];
        foreach (var partitions in tasks.BySubtopology(role))
        {
            var entry = list.Add();
            entry.SubtopologyId = partitions.Key;
            entry.Partitions.AddRange(partitions);
        }

        return list;
    }

    private void Write(CoordinatorRecord record)
    {
        _state = _state.After(record);
        _records.Add(record);
    }

    private Refusal? TakeTopology(StreamsTopology? topology)
    {
        if (_state.Topology is { } known)
        {
            return topology is null || topology.Epoch < known.Epoch || topology.IsLike(known)
                ? null
                : new Refusal(ErrorCode.InvalidRequest, "Topology updates are not supported yet.");
        }

        if (topology is null)
        {
            return Refusal.UnknownMember(request.MemberId, group.Id);
        }

        Write(StreamsRecords.Topology(group.Id, topology));
        return null;
    }

    /// <summary>A member may own a task that is no more if it was given that task, as when a topic shrinks.</summary>
    private Refusal? CheckOwned()
    {
        if (_owned is null || Layout.Fault is not null)
        {
            return null;
        }

        var counts = Layout.Tasks.ToDictionary(part => part.Id, part => part.TasksCount);
        foreach (var task in _owned.Except(_before?.Current.Held ?? TaskSet.Empty).Tasks)
        {
            var reason = !counts.TryGetValue(task.Subtopology, out var count)
                ? $"Subtopology {task.Subtopology} does not exist in the topology."
                : (uint)task.Partition >= count
                    ? $"Task {task.Partition} for subtopology {task.Subtopology} is invalid. Number of tasks for this "
                        + $"subtopology: {count}"
                    : null;
            if (reason is not null)
            {
                return new Refusal(ErrorCode.InvalidRequest, reason);
            }
        }

        return null;
    }

    /// <returns>Whether the member is new or has changed.</returns>
    private bool TakeMetadata(RequestOrigin origin)
    {
        var known = _before?.Metadata ?? new StreamsMemberMetadata();
        var metadata = new StreamsMemberMetadata
        {
            RackId = request.RackId ?? known.RackId,
            ClientId = origin.ClientId,
            ClientHost = origin.ClientHost,
            RebalanceTimeoutMs =
                request.RebalanceTimeoutMs == -1 ? known.RebalanceTimeoutMs : request.RebalanceTimeoutMs,
            TopologyEpoch = request.Topology?.Epoch ?? known.TopologyEpoch,
            ProcessId = request.ProcessId ?? known.ProcessId,
            Endpoint = request.UserEndpoint is { } endpoint ? (endpoint.Host, endpoint.Port) : known.Endpoint,
            Tags = request.ClientTags is { } tags
                ? ClientTags.Of(tags.Select(tag => (tag.Key, tag.Value)))
                : known.Tags,
        };
        if (metadata == _before?.Metadata)
        {
            return false;
        }

        Write(StreamsRecords.Member(group.Id, request.MemberId, metadata));
        return true;
    }

    private void MoveEpoch(bool hasMemberChanged)
    {
        var readyEpoch = Layout.Fault is null ? Layout.Topology.Epoch : -1;
        var basis = new EpochBasis(Layout.Hash, readyEpoch, _limits.StandbyReplicas);
        if (hasMemberChanged || basis != _state.Basis
            || (IsRejoining && Reconciliation<TaskSet>.NeedsEpochToRejoin(Member.Current, _state.GroupEpoch)))
        {
            Write(StreamsRecords.GroupEpoch(group.Id, Math.Max(_state.GroupEpoch, WaitingEpoch) + 1, basis));
            var cause = _before is null ? RebalanceCause.Joined
                : hasMemberChanged ? RebalanceCause.MemberChanged
                : RebalanceCause.Rejoined;
            var rebalance = hasMemberChanged || IsRejoining
                ? new Rebalance(cause, request.MemberId, Member.Metadata.ClientId, Member.Metadata.ClientHost)
                : new Rebalance(RebalanceCause.TopicsChanged);
            rebalance.NoteWhenAppended(turn, context, group.Id);
        }
    }

    /// <summary>Writes what changes of the target assignment. A topology that is not ready has no tasks.</summary>
    private void Assign()
    {
        var members = _state.Members.Values
            .Select(member => new TaskTaker(member.Id, member.Metadata.ProcessId, _state.TargetOf(member.Id))).ToList();
        foreach (var (memberId, tasks) in StickyTaskAssignor.Assign(members, Layout.Tasks, _limits.StandbyReplicas))
        {
            if (!_state.Targets.TryGetValue(memberId, out var previous) || !previous.Equals(tasks))
            {
                Write(StreamsRecords.Target(group.Id, memberId, tasks));
            }
        }

        Write(StreamsRecords.TargetEpoch(group.Id, _state.GroupEpoch));
    }

    private void Reconcile()
    {
        var member = Member;
        var targetEpoch = Math.Max(_state.AssignmentEpoch, WaitingEpoch);
        var reconciliation =
            new Reconciliation<TaskSet>(targetEpoch, _state.TargetOf(member.Id), _owned, IsOwnedFinal: false);
        if (IsBehind || (!IsJoining && reconciliation.RevokesUnknown(member.Current)
            && group.Sessions.Of(member.Id).TryRetell(targetEpoch)))
        {
            return;
        }

        var holders = new TaskHolders(_state, member);
        var next = IsRejoining
            ? reconciliation.Rejoin(member.Current, holders)
            : reconciliation.Next(member.Current, holders);
        if (!ReferenceEquals(next, member.Current))
        {
            Write(StreamsRecords.Current(group.Id, member.With(next)));
        }
    }

    private StreamsGroupHeartbeatResponse NewResponse(string? shutdownAskedBy)
    {
        var endpoints = group.EndpointsOf(_state, Layout);
        var response = new StreamsGroupHeartbeatResponse
        {
            MemberId = Member.Id,
            MemberEpoch = Member.Epoch,
            HeartbeatIntervalMs = _limits.HeartbeatIntervalMs,
            Status = [.. Statuses(shutdownAskedBy).Select(status => new StreamsGroupHeartbeatResponse.StatusData
            {
                StatusCode = (sbyte)status.Status,
                StatusDetail = status.Detail,
            })],
            EndpointInformationEpoch = endpoints.Epoch,
            PartitionsByUserEndpoint =
                endpoints.Epoch == request.EndpointInformationEpoch ? null : [.. endpoints.Entries],
        };

        // A client says what it owns after every failure, so it hears again of tasks whose answer it has missed.
        var assigned = Member.Current.Assigned;
        if (IsJoining || IsBehind || !assigned.Equals(_before!.Current.Assigned) || _owned?.Equals(assigned) == false)
        {
            response.ActiveTasks = ListOf(assigned, TaskRole.Active);
            response.StandbyTasks = ListOf(assigned, TaskRole.Standby);
            response.WarmupTasks = [];
        }

        return response;
    }

    private IEnumerable<(StreamsStatus Status, string Detail)> Statuses(string? shutdownAskedBy)
    {
        if (Member.Metadata.TopologyEpoch < Layout.Topology.Epoch)
        {
            yield return (StreamsStatus.StaleTopology, $"The member's topology epoch {Member.Metadata.TopologyEpoch} "
                + $"is behind the group's topology epoch {Layout.Topology.Epoch}.");
        }

        if (IsAssignmentOutdated)
        {
            yield return (
                StreamsStatus.AssignmentDelayed, "Assignment delayed due to the configured initial rebalance delay.");
        }

        if (Layout.Fault is { } fault)
        {
            yield return fault;
        }

        if (shutdownAskedBy is not null)
        {
            yield return (StreamsStatus.ShutdownApplication, $"Streams group member {shutdownAskedBy} encountered a "
                + "fatal error and requested a shutdown for the entire application.");
        }
    }
}
