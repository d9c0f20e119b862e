using System.CommandLine;
using FastLog.Client;
using FastLog.Operations.Moves;
using FastLog.Protocol;
using FastLog.Server.Commands.Moves;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Topics;

/// <summary><c>fastlog topic replicate</c>: raises the replication factor of topics, and then their minimum.</summary>
internal static class ReplicateCommand
{
    public static Command Create()
    {
        var names = new Argument<string[]>("name") { Description = "The topics. Default: all.", HelpName = "NAME" };
        var factor = new Option<short?>("--replication-factor", "-r")
        {
            Description = "How many replicas each partition has at least. Default: 3, or fewer in a smaller cluster.",
            HelpName = "N",
        };
        var (execute, throttle, json) = (Preview.Execute(), MoveOptions.Throttle(), ClientCommand.Json());
        var command = new Command(
            "replicate",
            "Give topics more replicas, spread over brokers and racks. With three, min.insync.replicas becomes 2.")
        {
            names, factor, execute, throttle, ClientCommand.BootstrapServer(), json,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(factor) < 1)
            {
                result.AddError($"{factor.Name} must be 1 or more");
            }
        });
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var topics = await FindAsync(admin, parsed.GetValue(names)!, cancellationToken).ConfigureAwait(false);
            var layout = await ClusterLayout.ReadAsync(admin, cancellationToken).ConfigureAwait(false);
            var count = parsed.GetValue(factor)
                ?? MoreCopies.ReplicasCountFor(layout.Brokers.Select(broker => broker.IsCordoned));
            var moves = MoreCopies.Plan(layout, topics.Select(topic => topic.Name).ToHashSet(), count);
            var states = await PartitionState.ReadAsync(admin, topics, cancellationToken).ConfigureAwait(false);
            var shares = layout.SharesAfter(moves.Partitions);
            var (executes, isJson) = (parsed.GetValue(execute), parsed.GetValue(json));
            var run = new MoveRun(admin, parsed.GetValue(throttle), () => new MoveLine());
            moves = executes ? await run.BeginAsync(moves, cancellationToken).ConfigureAwait(false) : moves;
            if (!isJson)
            {
                // Marked as executed, so that a preview ends with its own last line after the minimums.
                MovesOutput.Write(moves with { Executed = true }, shares, isJson: false);
            }

            if (executes)
            {
                moves = await run.FinishAsync(moves, removesThrottle: false, cancellationToken).ConfigureAwait(false);
            }

            var minimums = WithLowMinimum(states, moves, count);
            foreach (var topic in minimums.Where(topic => executes && topic.Error is null))
            {
                // The new replicas may have brought the default, which a config of the topic's own would hide.
                if (await PartitionState.InSyncReplicasMinAsync(admin, topic.Topic, cancellationToken)
                    .ConfigureAwait(false) >= topic.MinInSyncReplicas)
                {
                    continue;
                }

                ConfigChange[] change = [new(MoreCopies.InSyncKey, ConfigChangeKind.Set, $"{topic.MinInSyncReplicas}")];
                await admin.IncrementalAlterConfigsAsync(
                    ConfigResourceType.Topic, topic.Topic, change, false, cancellationToken).ConfigureAwait(false);
            }

            CommandOutput.Write(new ReplicateOutcome(executes, moves.Partitions, shares, minimums), isJson, WriteEnd);
            return moves.Partitions.Any(move => move.Error is not null) || minimums.Exists(one => one.Error is not null)
                ? CommandLine.FailedExitCode
                : 0;
        });
        return command;
    }

    private static async Task<IReadOnlyList<TopicMetadata>> FindAsync(
        AdminClient admin, string[] names, CancellationToken cancellationToken) => names.Length == 0
        ? await admin.ListTopicsAsync(cancellationToken).ConfigureAwait(false)
        : await Task.WhenAll(names.Distinct().Select(name => admin.DescribeTopicAsync(name, cancellationToken)))
            .ConfigureAwait(false);

    // With fewer than three replicas in sync, a minimum of two would stop a partition's writes at the next fault, or at
    // once. A move ends when all its replicas are in sync.
    private static List<RaisedMinimum> WithLowMinimum(
        IReadOnlyDictionary<string, IReadOnlyList<PartitionState>> topics, Reassignment moves, int replicasCount)
    {
        const int Needed = MoreCopies.UsualReplicasCount;
        var moved = moves.Partitions.Where(move => move.Error is null)
            .ToDictionary(move => (move.Topic, move.Partition), move => move.NewReplicas.Count);
        return
        [
            .. from topic in topics
               where topic.Value.All(state => state.InSyncReplicasMin < MoreCopies.UsualInSyncMin
                   && Math.Max(replicasCount, state.Partition.Replicas.Count - state.RemovingReplicas.Count) >= Needed)
               let isInSync = topic.Value.All(state =>
                   moved.GetValueOrDefault((topic.Key, state.Partition.Index), state.Partition.Isr.Count) >= Needed)
               select new RaisedMinimum(
                   topic.Key, MoreCopies.UsualInSyncMin, isInSync ? null : $"fewer than {Needed} replicas are in sync"),
        ];
    }

    private static void WriteEnd(ReplicateOutcome outcome, TextWriter writer)
    {
        if (outcome.Executed)
        {
            MovesOutput.WriteEnd(new(true, outcome.Partitions), writer);
        }

        foreach (var (topic, minimum, error) in outcome.Minimums)
        {
            writer.WriteLine(error is null
                ? $"topic {topic} {(outcome.Executed ? "has" : "gets")} {MoreCopies.InSyncKey}={minimum}"
                : $"topic {topic} keeps its {MoreCopies.InSyncKey}, because {error}");
        }

        if (!outcome.Executed && outcome.Partitions.Count + outcome.Minimums.Count > 0)
        {
            writer.WriteLine(Preview.Ending);
        }
    }

    internal sealed record RaisedMinimum(string Topic, int MinInSyncReplicas, string? Error);

    internal sealed record ReplicateOutcome(
        bool Executed,
        IReadOnlyList<PartitionMove> Partitions,
        IReadOnlyList<BrokerShare> Brokers,
        IReadOnlyList<RaisedMinimum> Minimums);
}
