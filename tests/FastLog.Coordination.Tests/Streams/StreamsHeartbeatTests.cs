using FastLog.Coordination.Runtime;
using FastLog.Coordination.Streams;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using static FastLog.Coordination.Tests.Streams.StreamsBench;

namespace FastLog.Coordination.Tests.Streams;

public sealed class StreamsHeartbeatTests : IDisposable
{
    private const string All = "0_0 0_1 0_2 0_3";

    private readonly StreamsBench _streams = new();

    public void Dispose() => _streams.Dispose();

    [Fact]
    public void A_task_moves_only_when_its_owner_has_given_it_up()
    {
        var first = _streams.Send(Join("a"));
        Assert.Equal((2, All, 5_000), (first.MemberEpoch, TasksOf(first)!.ToString(), first.HeartbeatIntervalMs));
        Assert.Equal("", TasksOf(_streams.Send(Join("b")))!.ToString());

        var told = _streams.Send(Stay("a", 2));
        Assert.Equal("0_0 0_1", TasksOf(told)!.ToString());
        _streams.Send(Stay("a", told.MemberEpoch, TasksOf(first)));
        Assert.Null(TasksOf(_streams.Obey("b")));
        Assert.Equal("Reconciling", _streams.Group.StateName);

        _streams.Obey("a");
        Assert.Equal("0_2 0_3", TasksOf(_streams.Obey("b"))!.ToString());
        Assert.Equal("Stable", _streams.Group.StateName);
    }

    [Fact]
    public void A_host_that_cannot_be_written_is_refused_and_the_shard_goes_on()
    {
        // Each byte that is not UTF-8 is read as a character of three bytes.
        var request = Join("a");
        request.UserEndpoint = new() { Host = new string('\uFFFD', 11_000), Port = 80 };

        Assert.Equal(ErrorCode.InvalidRequest, _streams.Send(request).ErrorCode);
        Assert.Equal(ErrorCode.None, _streams.Send(Join("b")).ErrorCode);
    }

    [Fact]
    public void The_group_holds_the_inputs_of_active_tasks_and_no_changelog()
    {
        _streams.Send(Join("a"));

        Assert.Equal([("t", 0), ("t", 1), ("t", 2), ("t", 3)], _streams.Bench.Shard.ListAssigned(_streams.Group));
    }

    [Fact]
    public void A_quiet_heartbeat_writes_nothing_and_a_lost_answer_is_given_again()
    {
        _streams.Send(Join("a"));
        var end = _streams.Bench.Log.EndOffset;

        Assert.Null(TasksOf(_streams.Send(Stay("a", 2))));
        Assert.Equal(All, TasksOf(_streams.Send(Stay("a", 2, TaskSet.Empty)))!.ToString());
        Assert.Equal(end, _streams.Bench.Log.EndOffset);

        var owned = _streams.Member("a").Current.Assigned;
        _streams.Send(Join("b"));
        _streams.Send(Stay("a", 2));
        var again = _streams.Send(Stay("a", 2, owned));
        Assert.Equal((3, "0_0 0_1"), (again.MemberEpoch, TasksOf(again)!.ToString()));
        Assert.Equal(ErrorCode.FencedMemberEpoch, _streams.Send(Stay("a", 2)).ErrorCode);
        Assert.Equal(ErrorCode.FencedMemberEpoch, _streams.Send(Stay("a", 4)).ErrorCode);
    }

    [Fact]
    public void An_empty_group_waits_for_more_members()
    {
        _streams.Limits = _streams.Limits with { InitialRebalanceDelayMs = 3_000 };
        var first = _streams.Send(Join("a"));
        Assert.Equal((1, ""), (first.MemberEpoch, TasksOf(first)!.ToString()));
        _streams.Bench.Time.Advance(2_999);
        Assert.Equal([StreamsStatus.AssignmentDelayed], StatusOf(_streams.Send(Join("b"))));

        _streams.Bench.Time.Advance(1);

        Assert.Empty(StatusOf(_streams.Obey("a")));
        Assert.Equal("0_0 0_2", _streams.Assigned("a"));
    }

    [Fact]
    public void A_silent_member_is_removed_and_so_is_one_that_keeps_its_tasks()
    {
        _streams.Send(Join("a"));
        _streams.Send(Join("b"));
        var epoch = _streams.Send(Stay("a", 2)).MemberEpoch;
        _streams.Bench.Time.Advance(RebalanceTimeoutMs - 1);
        Assert.Equal(ErrorCode.None, _streams.Send(Stay("a", epoch)).ErrorCode);
        _streams.Bench.Time.Advance(1);
        Assert.Equal(ErrorCode.UnknownMemberId, _streams.Send(Stay("a", epoch)).ErrorCode);
        Assert.Equal(All, TasksOf(_streams.Obey("b"))!.ToString());

        _streams.Bench.Time.Advance(45_000);

        Assert.Equal("Empty", _streams.Group.StateName);
    }

    [Fact]
    public void Standby_tasks_follow_the_setting_and_take_over()
    {
        _streams.Send(Join("a"));
        _streams.Send(Join("b"));
        _streams.Limits = _streams.Limits with { StandbyReplicas = 2 };
        _streams.Settle();
        Assert.Equal("0_0s 0_1s 0_2 0_3", _streams.Assigned("b"));

        Assert.Equal(-1, _streams.Send(Stay("a", -1)).MemberEpoch);
        _streams.Settle();

        Assert.Equal(All, _streams.Assigned("b"));
    }

    [Fact]
    public void Tasks_wait_for_their_topics_and_go_with_them()
    {
        _streams.Bench.Topics = _streams.Bench.Topics.Without("t").Without("log");
        var lacking = Assert.Single(_streams.Send(Join("a")).Status!);
        Assert.Equal((1, "Source topics t are missing."), (lacking.StatusCode, lacking.StatusDetail));
        Assert.Equal(("NotReady", 0), (_streams.Group.StateName, _streams.Missing.Count));

        _streams.Bench.Topics = _streams.Bench.Topics.With("t", 2);
        Assert.Equal([StreamsStatus.MissingInternalTopics], StatusOf(_streams.Obey("a")));
        Assert.Equal(("log", 2), (_streams.Missing[0].Name, _streams.Missing[0].NumPartitions));

        _streams.Bench.Topics = _streams.Bench.Topics.With("log", 2);
        Assert.Equal("0_0 0_1", TasksOf(_streams.Obey("a"))!.ToString());

        _streams.Bench.Topics = _streams.Bench.Topics.With("t", 3);
        Assert.Equal([StreamsStatus.IncorrectlyPartitionedTopics], StatusOf(_streams.Obey("a")));
        Assert.Equal("", _streams.Assigned("a"));
    }

    [Fact]
    public void The_first_topology_stays()
    {
        var newer = Join("a");
        newer.Topology!.Epoch = 1;
        _streams.Send(newer);

        Assert.Equal([StreamsStatus.StaleTopology], StatusOf(_streams.Send(Join("b", "b", Part("0", "u")))));
        var other = Join("c", "c", Part("0", "u"));
        other.Topology!.Epoch = 1;
        var refused = _streams.Send(other);
        Assert.Equal(
            (ErrorCode.InvalidRequest, "Topology updates are not supported yet."),
            (refused.ErrorCode, refused.ErrorMessage));
    }

    [Fact]
    public void A_wish_to_shut_down_reaches_all_and_ends_with_the_last_member()
    {
        _streams.Send(Join("a"));
        _streams.Send(Join("b"));
        var leave = Stay("a", -1);
        leave.ShutdownApplication = true;
        _streams.Send(leave);

        Assert.Equal([StreamsStatus.ShutdownApplication], StatusOf(_streams.Obey("b")));
        _streams.Send(Stay("b", -1));
        Assert.Empty(StatusOf(_streams.Send(Join("c"))));
    }

    [Fact]
    public void An_endpoint_is_told_with_the_partitions_of_all_its_threads_whenever_they_change()
    {
        foreach (var (member, port) in new[] { ("a", 1), ("b", 1), ("c", 2) })
        {
            var join = Join(member, $"p{port}");
            join.UserEndpoint = new() { Host = "h", Port = (ushort)port };
            _streams.Send(join);
        }

        _streams.Settle();
        var told = _streams.Obey("a");
        Assert.Equal(
            [(1, 3), (2, 1)],
            told.PartitionsByUserEndpoint!.Select(entry =>
                ((int)entry.UserEndpoint.Port, Assert.Single(entry.ActivePartitions).Partitions.Count)));
        var knowing = Stay("a", told.MemberEpoch);
        knowing.EndpointInformationEpoch = told.EndpointInformationEpoch;
        Assert.Null(_streams.Send(knowing).PartitionsByUserEndpoint);

        _streams.Send(Stay("c", -1));

        Assert.Single(_streams.Send(knowing).PartitionsByUserEndpoint!);
    }

    [Fact]
    public void An_old_epoch_commits_only_for_tasks_that_the_member_has_had_ever_since()
    {
        _streams.Send(Join("a"));
        _streams.Send(Join("b"));
        _streams.Settle();
        _streams.Send(Stay("b", -1));
        _streams.Settle();
        var epoch = _streams.Member("a").Epoch;

        Assert.Equal(ErrorCode.None, Commit("a", 2, partition: 0));
        Assert.Equal(ErrorCode.StaleMemberEpoch, Commit("a", epoch - 1, partition: 3));
        Assert.Equal(ErrorCode.None, Commit("a", epoch, partition: 3));
        Assert.Equal(ErrorCode.StaleMemberEpoch, Commit("a", epoch + 1, partition: 0));
        Assert.Equal(ErrorCode.UnknownMemberId, Commit("b", 3, partition: 3));
        Assert.Equal(ErrorCode.UnknownMemberId, Commit("", -1, partition: 0));
        Assert.Equal(ErrorCode.None, CommitInTransaction("a", 2, partition: 0));
        Assert.Equal(ErrorCode.IllegalGeneration, CommitInTransaction("a", epoch - 1, partition: 3));
    }

    [Fact]
    public void A_late_commit_for_a_task_that_has_moved_is_stale_though_its_epoch_is_not()
    {
        _streams.Send(Join("a"));
        _streams.Send(Join("b"));
        var epoch = _streams.Send(Stay("a", 2)).MemberEpoch;
        Assert.Equal(ErrorCode.None, Commit("a", epoch, partition: 3));
        Assert.Equal(ErrorCode.StaleMemberEpoch, Commit("b", _streams.Member("b").Epoch, partition: 3));

        _streams.Settle();

        Assert.Equal((epoch, "0_2 0_3"), (_streams.Member("a").Epoch, _streams.Assigned("b")));
        Assert.Equal(ErrorCode.StaleMemberEpoch, Commit("a", epoch, partition: 3));
        Assert.Equal(ErrorCode.IllegalGeneration, CommitInTransaction("a", epoch, partition: 3));
        Assert.Equal(ErrorCode.None, Commit("a", epoch, partition: 0));
    }

    [Fact]
    public void A_topic_that_is_named_many_times_is_told_once_for_an_endpoint()
    {
        var join = Join("a", "a", Part("0", "t t t"));
        join.UserEndpoint = new() { Host = "h", Port = 1 };

        var entry = Assert.Single(_streams.Send(join).PartitionsByUserEndpoint!);

        Assert.Equal([0, 1, 2, 3], Assert.Single(entry.ActivePartitions).Partitions.ToList());
    }

    [Fact]
    public void A_group_that_was_made_anew_gets_tasks_though_compaction_took_its_tombstone()
    {
        // What a follower has that copied the old group before the leader compacted, and the rest after.
        var basis = new EpochBasis(0, -1, -1);
        CoordinatorRecord[] records =
        [
            StreamsRecords.GroupEpoch("g", 50, basis),
            StreamsRecords.TargetEpoch("g", 50),
            StreamsRecords.TargetEpoch("g", null),
            StreamsRecords.GroupEpoch("g", 2, basis),
        ];
        Assert.All(records, record => Assert.True(_streams.Bench.Shard.StreamsProtocol.Replay(record)));

        Assert.Equal(All, TasksOf(_streams.Send(Join("a")))!.ToString());
    }

    [Fact]
    public void Offsets_expire_and_the_group_goes_only_once_it_is_empty()
    {
        _streams.Limits = _streams.Limits with { SessionTimeoutMs = int.MaxValue };
        _streams.Bench.Commit(offset: 7);
        _streams.Send(Join("a"));
        _streams.Bench.Time.Advance(_streams.Bench.Options.OffsetsRetentionMs);
        Expire();
        Assert.Equal(7, _streams.Bench.Fetch().CommittedOffset);
        Assert.Equal(ErrorCode.NonEmptyGroup, _streams.Group.CheckDelete());

        _streams.Send(Stay("a", -1));
        Expire();

        Assert.Empty(_streams.Bench.Shard.AllIds());
        using var next = new StreamsBench(_streams.Bench.Log);
        Assert.Empty(next.Bench.Shard.AllIds());

        void Expire() => _streams.Bench.Runner.RunForAll((shard, turn, id) => shard.OffsetProtocol.Expire(turn, id));
    }

    [Fact]
    public void A_group_changes_its_protocol_only_while_it_is_empty()
    {
        var classic = new JoinGroupRequest
        {
            GroupId = "g",
            SessionTimeoutMs = 10_000,
            RebalanceTimeoutMs = 10_000,
            ProtocolType = "consumer",
            Protocols = { new() { Name = "stream" } },
        };
        _streams.Send(Join("a"));
        Assert.Equal(ErrorCode.InconsistentGroupProtocol, JoinClassic());
        _streams.Send(Stay("a", -1));

        Assert.Equal(ErrorCode.None, JoinClassic());
        Assert.Equal(ErrorCode.GroupIdNotFound, _streams.Send(Join("a")).ErrorCode);
        _streams.Bench.Time.Advance(30_000);

        Assert.Equal(ErrorCode.None, _streams.Send(Join("a", "a", Part("0", "u"))).ErrorCode);
        using var next = new StreamsBench(_streams.Bench.Log);
        Assert.Equal("0_0", next.Assigned("a"));

        ErrorCode JoinClassic() => _streams.Bench.Ask<JoinGroupResponse>(
            (shard, turn, reply) => shard.JoinGroup(turn, new RequestOrigin("c", "/h", 3), classic, reply)).ErrorCode;
    }

    [Fact]
    public void What_is_refused_changes_nothing()
    {
        Assert.Equal(ErrorCode.GroupIdNotFound, _streams.Send(Stay("a", 1)).ErrorCode);
        _streams.Bench.RefuseNext(ErrorCode.KafkaStorageError);
        Assert.Equal(ErrorCode.NotCoordinator, _streams.Send(Join("a")).ErrorCode);
        Assert.Empty(_streams.Bench.Shard.AllIds());
        foreach (var member in "abc")
        {
            _streams.Send(Join($"{member}"));
        }

        var end = _streams.Bench.Log.EndOffset;
        Action<StreamsGroupHeartbeatRequest>[] mistakes =
        [
            request => request.MemberId = " ",
            request => request.GroupId = "",
            request => request.RackId = "",
            request => request.InstanceId = "static",
            request => request.RebalanceTimeoutMs = -1,
            request => request.Topology = null,
            request => request.StandbyTasks = null,
            request => request.ActiveTasks = [new()],
            request => request.MemberEpoch = 2,
            request => request.MemberEpoch = -3,
            request => request.Topology!.Subtopologies[0].SourceTopicRegex.Add("t.*"),
        ];
        Assert.All(mistakes, mistake =>
        {
            var request = Join("a");
            mistake(request);
            Assert.Equal(ErrorCode.InvalidRequest, _streams.Send(request).ErrorCode);
        });
        Assert.Equal(ErrorCode.InvalidRequest, _streams.Send(Stay("a", 2, new TaskSet([new("0", 4)]))).ErrorCode);
        Assert.Equal(ErrorCode.GroupMaxSizeReached, _streams.Send(Join("d")).ErrorCode);
        Assert.Equal(ErrorCode.UnknownMemberId, _streams.Send(Stay("d", -1)).ErrorCode);
        Assert.Equal(end, _streams.Bench.Log.EndOffset);
    }

    private ErrorCode Commit(string member, int epoch, int partition) => _streams.Bench.Commit(
        partition: partition, with: request => (request.MemberId, request.GenerationIdOrMemberEpoch) = (member, epoch));

    private ErrorCode CommitInTransaction(string member, int epoch, int partition)
    {
        var request = new TxnOffsetCommitRequest
        {
            GroupId = "g",
            MemberId = member,
            GenerationId = epoch,
            Topics = { new() { Name = "t", Partitions = { new() { PartitionIndex = partition } } } },
        };
        return _streams.Bench.Ask<TxnOffsetCommitResponse>((shard, turn, reply) =>
            shard.OffsetProtocol.Commit(turn, request, new ProducerTransaction(1, 0), reply))
            .Topics[0].Partitions[0].ErrorCode;
    }
}
