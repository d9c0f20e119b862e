using FastLog.Configs;

namespace FastLog.Simulation.Brokers;

/// <summary>The server.properties of a simulated node.</summary>
internal static class NodeProperties
{
    public static BrokerConfig Parse(BrokerPlan plan, int nodeId)
    {
        string[] parts =
        [
            OfRoles(plan, nodeId),
            OfLogs(plan),
            OfReplication(plan.Replication),
            plan.HasDefaultTimeouts ? "" : OfTimeouts(plan),
            plan.Tiering?.Properties() ?? "",
            plan.RacksCount > 0 ? $"broker.rack={plan.RackOf(nodeId)}" : "",
            plan.Properties,
        ];
        return BrokerConfig.Parse(ServerProperties.Parse(string.Join('\n', parts)), plan.HostOf(nodeId)).Config;
    }

    private static string OfRoles(BrokerPlan plan, int nodeId)
    {
        var forClients = $"PLAINTEXT://{plan.HostOf(nodeId)}:{NodeMachine.BrokerPort}";
        var forNodes = $"CONTROLLER://{plan.HostOf(nodeId)}:{NodeMachine.ControllerPort}";
        var (roles, listeners) = nodeId > plan.BrokersCount ? ("controller", forNodes)
            : plan.ControllerIds().Contains(nodeId) ? ("broker,controller", $"{forClients},{forNodes}")
            : ("broker", forClients);
        var voters = plan.ControllerIds().Select(id => $"{id}@{plan.HostOf(id)}:{NodeMachine.ControllerPort}");
        return $"""
            cluster.id={plan.ClusterId}
            node.id={nodeId}
            process.roles={roles}
            listeners={listeners}
            controller.listener.names=CONTROLLER
            controller.quorum.voters={string.Join(',', voters)}
            initial.broker.registration.timeout.ms={int.MaxValue}
            leader.imbalance.check.interval.seconds=5
            """;
    }

    private static string OfLogs(BrokerPlan plan) => $"""
        log.dirs={NodeMachine.Root}{(plan.HasTwoDirectories ? $",{NodeMachine.SecondRoot}" : "")}
        metadata.log.dir={(plan.HasMetadataApart ? NodeMachine.MetadataRoot : NodeMachine.Root)}
        log.flush.journal.bytes={plan.CommitJournalBytes}
        log.flush.journal.dir={(plan.HasJournalVolume ? NodeDevices.JournalRoot : "")}
        log.append.buffer.bytes={plan.AppendBufferBytes}
        replica.high.watermark.checkpoint.interval.ms={plan.CheckpointMs}
        log.flush.offset.checkpoint.interval.ms={(plan.CheckpointsRecoveryPoints ? plan.CheckpointMs : int.MaxValue)}
        log.message.timestamp.after.max.ms={long.MaxValue}
        log.cleaner.dedupe.buffer.size=65536
        log.cleaner.io.buffer.size=16384
        """;

    private static string OfReplication(ReplicationConfig replication) => $"""
        mirror.fetch.max.bytes={Math.Max(1_024, replication.FetchPartitionBytesMax)}
        replica.fetch.max.bytes={replication.FetchPartitionBytesMax}
        replica.fetch.backoff.ms={replication.FetchBackoffMs}
        replica.socket.timeout.ms={replication.SocketTimeoutMs}
        log.scrub.period.ms={replication.ScrubPeriodMs}
        """;

    // Short ones, so that much happens in a few seconds.
    private static string OfTimeouts(BrokerPlan plan) => $"""
        broker.session.timeout.ms={BrokerPlan.SessionTimeoutMs}
        broker.heartbeat.interval.ms={BrokerPlan.SessionTimeoutMs / 4}
        replica.lag.time.max.ms={plan.Replication.LagMsMax}
        replica.fetch.wait.max.ms={Math.Min(plan.Replication.FetchWaitMsMax, plan.Replication.LagMsMax)}
        replica.fetch.ahead.min.bytes=512
        controller.socket.timeout.ms=2000
        controller.quorum.election.timeout.ms=300
        controller.quorum.election.backoff.max.ms=300
        """;
}
