using System.CommandLine;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Operations.Moves;
using FastLog.Operations.Zones;
using FastLog.Server.Commands.Moves;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands;

/// <summary><c>fastlog cluster reassign</c>: moves partitions to other brokers, and shows those that are on their
/// way.</summary>
internal static class ReassignCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var topics = TopicPartitions.Option("Only this topic (T) or some of its partitions (T:0,1); may be repeated.");
        var replicas = new Option<int[]>("--replicas")
        {
            Description =
                "The new replicas of each partition: broker ids separated by commas, the preferred leader first.",
            HelpName = "ID,ID",
            CustomParser = result =>
            {
                var ids = result.Tokens[0].Value.Split(',');
                if (Array.TrueForAll(ids, id => int.TryParse(id, out var number) && number >= 0))
                {
                    return Array.ConvertAll(ids, int.Parse);
                }

                result.AddError($"--replicas {result.Tokens[0].Value}: not a list of broker ids, such as 1,2,3");
                return [];
            },
        };
        var file = new Option<string?>("--file", "--reassignment-json-file")
        {
            Description = "Partitions and their new replicas, as kafka-reassign-partitions.sh takes them; - for "
                + "standard input.",
            HelpName = "FILE",
        };
        var cancel = new Option<bool>("--cancel") { Description = "Cancel reassignments in progress." };
        var wait = new Option<bool>("--wait")
        {
            Description = "Show progress until all reassignments are done; then remove the throttle.",
        };
        var (execute, throttle) = (Preview.Execute(), MoveOptions.Throttle());
        throttle.Description += " Implies --wait.";
        var (server, json) = (ClientCommand.BootstrapServer(), ClientCommand.Json());
        var command = new Command(
            "reassign",
            "Move partitions to other brokers. Without --replicas, --file and --cancel, show the moves in progress.")
        {
            topics, replicas, file, cancel, execute, wait, throttle, server, json,
        };
        command.Validators.Add(result =>
        {
            var (isMove, isCancel) = (result.GetResult(replicas) is not null, result.GetValue(cancel));
            var hasFile = result.GetResult(file) is not null;
            if (hasFile && (isMove || result.GetResult(topics) is { Implicit: false }))
            {
                result.AddError("--file cannot be combined with --topic or --replicas");
            }

            if (isMove && isCancel)
            {
                result.AddError("--replicas cannot be combined with --cancel");
            }

            if (isMove && result.GetResult(topics) is null or { Implicit: true })
            {
                result.AddError("--replicas requires --topic");
            }

            if (result.GetValue(execute) && !isMove && !hasFile && !isCancel)
            {
                result.AddError("--execute needs --replicas, --file or --cancel");
            }

            if (result.GetResult(throttle) is not null && !isMove && (!hasFile || isCancel))
            {
                result.AddError("--throttle requires --replicas, or --file without --cancel");
            }
        });
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var given = parsed.GetValue(file) is { } path ? Read(path) : null;
            await using var admin = ClientCommand.Connect(parsed);
            var partitions = await (given is null
                ? TopicPartitions.FindAsync(admin, parsed.GetValue(topics)!, cancellationToken)
                : PartitionLookup.FindAsync(admin, given.Topics, cancellationToken)).ConfigureAwait(false);
            var (isCancelled, isJson) = (parsed.GetValue(cancel), parsed.GetValue(json));
            Reassignment reassignment;
            IReadOnlyList<WantedDirectory> unmet = [];
            if (parsed.GetValue(replicas) is { Length: > 0 } wanted)
            {
                reassignment = await PlanAsync(admin, wanted, partitions, cancellationToken).ConfigureAwait(false);
            }
            else if (given is not null && !isCancelled)
            {
                (reassignment, unmet) =
                    await PlanAsync(admin, given, partitions, cancellationToken).ConfigureAwait(false);
            }
            else
            {
                var asked = partitions.Select(item => item.Partition).ToHashSet();
                var ongoing = (await admin.ListPartitionReassignmentsAsync(cancellationToken).ConfigureAwait(false))
                    .Where(move => asked.Contains(move.Partition));
                reassignment = isCancelled ? Reassignment.Cancel(ongoing) : Reassignment.Ongoing(ongoing);
            }

            reassignment = reassignment.With(
                partitions, await ReplicaSizes.ReadAsync(admin, cancellationToken).ConfigureAwait(false));
            var run = new MoveRun(admin, parsed.GetValue(throttle), () => new MoveLine());
            if (parsed.GetValue(execute))
            {
                reassignment = isCancelled
                    ? await run.CancelAsync(reassignment, cancellationToken).ConfigureAwait(false)
                    : await run.BeginAsync(reassignment, cancellationToken).ConfigureAwait(false);
                reassignment = await DirectoryMoves.BeginAsync(admin, reassignment, unmet, cancellationToken)
                    .ConfigureAwait(false);
            }

            var waits = reassignment.Executed && (parsed.GetValue(wait) || parsed.GetValue(throttle) is not null);
            if (!isJson || !waits)
            {
                Write(reassignment, isJson);
            }

            if (waits)
            {
                reassignment = await run.FinishAsync(reassignment, removesThrottle: true, cancellationToken)
                    .ConfigureAwait(false);
                if (isJson)
                {
                    Write(reassignment, isJson);
                }
                else
                {
                    MovesOutput.WriteEnd(reassignment);
                }
            }

            return reassignment.Partitions.Any(partition => partition.Error is not null) ? 1 : 0;
        });
        return command;
    }

    /// <summary>Prints the partitions that are to move, or move.</summary>
    internal static void Write(Reassignment reassignment, bool isJson, TextWriter? writer = null) =>
        CommandOutput.Write(reassignment, isJson, MovesOutput.WritePartitions, writer);

    private static ReassignmentFile Read(string path) =>
        ReassignmentFile.Parse(
            path == "-" ? new StreamReader(Console.OpenStandardInput()).ReadToEnd() : File.ReadAllText(path));

    private static async Task<Reassignment> PlanAsync(
        AdminClient admin,
        int[] wanted,
        IReadOnlyList<(TopicAndPartition Partition, PartitionMetadata Metadata)> partitions,
        CancellationToken cancellationToken)
    {
        var topics = partitions.Select(item => item.Partition.Topic);
        var preferred = await PreferredReplicas.ReadAsync(admin, topics, cancellationToken).ConfigureAwait(false);
        List<PartitionMove> moves =
        [
            .. from item in partitions
               let replicas = preferred.Arrange(item.Partition.Topic, item.Metadata.Replicas, wanted)
               from move in Reassignment.To(replicas, [item]).Partitions
               select move,
        ];
        Notices.Tell(preferred.Warnings);
        return new(false, moves);
    }

    private static async Task<(Reassignment Plan, IReadOnlyList<WantedDirectory> Unmet)> PlanAsync(
        AdminClient admin,
        ReassignmentFile file,
        IReadOnlyList<(TopicAndPartition Partition, PartitionMetadata Metadata)> partitions,
        CancellationToken cancellationToken)
    {
        var brokers = await admin.DescribeBrokersAsync(cancellationToken).ConfigureAwait(false);
        file.CheckBrokers([.. brokers.Select(broker => broker.NodeId)]);
        var topics = file.Topics.Select(item => item.Topic);
        var preferred = await PreferredReplicas.ReadAsync(admin, topics, cancellationToken).ConfigureAwait(false);
        file.Arrange(preferred, partitions);
        Notices.Tell(preferred.Warnings);
        var ongoing = await admin.ListPartitionReassignmentsAsync(cancellationToken).ConfigureAwait(false);
        var unmet = await DirectoryMoves.FindUnmetAsync(admin, file.Directories, cancellationToken)
            .ConfigureAwait(false);
        if (unmet.Count > 0)
        {
            Notices.Tell([$"{unmet.Count} replica(s) are not in their log_dirs yet. --wait, --throttle and --cancel do "
                + "not apply to moves between directories: 'fastlog log-dirs --details' shows them"]);
        }

        return (file.Plan(partitions, ongoing, unmet), unmet);
    }
}
