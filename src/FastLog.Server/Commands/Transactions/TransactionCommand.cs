using System.CommandLine;
using FastLog.Client;
using FastLog.Protocol;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Transactions;

/// <summary><c>fastlog transaction</c>: shows transactions, finds those that nobody ends, and aborts them.</summary>
internal static class TransactionCommand
{
    private static readonly string[] States =
    [
        "Empty", "Ongoing", "PrepareCommit", "PrepareAbort", "CompleteCommit", "CompleteAbort", "Dead",
        "PrepareEpochFence",
    ];

    /// <summary>The command.</summary>
    public static Command Create() => new("transaction", "List and describe transactions; find and abort hanging ones.")
    {
        List(),
        Describe(),
        FindHanging(),
        Abort(),
    };

    private static Command List()
    {
        var states = new Option<string[]>("--state")
        {
            Description = "Only transactional ids in this state, such as Ongoing; may be repeated.",
            HelpName = "STATE",
            DefaultValueFactory = _ => [],
        };
        states.AcceptOnlyFromAmong(States);
        var producers = new Option<long[]>("--producer-id")
        {
            Description = "Only the transactional id of this producer; may be repeated.",
            HelpName = "N",
            DefaultValueFactory = _ => [],
        };
        var duration = new Option<long?>("--duration-ms")
        {
            Description = "Only transactions that are open for longer than this.",
            HelpName = "MS",
        };
        var id = new Option<string>("--id")
        {
            Description = "Only transactional ids that contain this text.",
            HelpName = "TEXT",
            DefaultValueFactory = _ => "",
        };
        var (server, json) = (ClientCommand.BootstrapServer(), ClientCommand.Json());
        var command = new Command("list", "List transactional ids.") { states, producers, duration, id, server, json };
        command.Validators.Add(result =>
        {
            if (result.GetResult(duration) is { Implicit: false } && result.GetValue(duration) < 0)
            {
                result.AddError("--duration-ms cannot be below 0");
            }
        });
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var listed = await admin.ListTransactionsAsync(
                parsed.GetValue(states), parsed.GetValue(producers), parsed.GetValue(duration), cancellationToken)
                .ConfigureAwait(false);
            var text = parsed.GetValue(id)!;
            TransactionOutput.List(
                [.. listed.Where(item => item.TransactionalId.Contains(text, StringComparison.Ordinal))],
                parsed.GetValue(json));
            await EmptyList.ExplainAsync(admin, listed.Count, "ids", cancellationToken).ConfigureAwait(false);
        });
        return command;
    }

    private static Command Describe()
    {
        var id = new Argument<string>("id") { Description = "The transactional id.", HelpName = "ID" };
        var (server, json) = (ClientCommand.BootstrapServer(), ClientCommand.Json());
        var command = new Command(
            "describe", "Show the state of a transactional id and the partitions of its open transaction.")
        {
            id, server, json,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            TransactionOutput.Describe(
                await admin.DescribeTransactionAsync(parsed.GetRequiredValue(id), cancellationToken)
                    .ConfigureAwait(false),
                TimeProvider.System.GetUtcNow(),
                parsed.GetValue(json));
        });
        return command;
    }

    private static Command FindHanging()
    {
        var topics = TopicPartitions.Option("Check this topic (T) or some of its partitions (T:0,1); may be repeated.");
        var broker = new Option<int?>("--broker", "--broker-id")
        {
            Description = "Check all partitions with a replica on this broker; with --topic, only that topic's.",
            HelpName = "ID",
        };
        var timeout = new Option<int>("--max-transaction-timeout")
        {
            Description = "Skip transactions that were written to within this many minutes. Set it to the brokers' "
                + "transaction.max.timeout.ms, in minutes.",
            HelpName = "MINUTES",
            DefaultValueFactory = _ => 15,
        };
        var (server, json) = (ClientCommand.BootstrapServer(), ClientCommand.Json());
        var command = new Command(
            "find-hanging",
            "Find hanging transactions: open ones that their coordinator does not know about and will never end. They "
            + "block read_committed consumers until they are aborted.")
        {
            topics, broker, timeout, server, json,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(topics) is not { Length: > 0 } && result.GetValue(broker) is null)
            {
                result.AddError("specify --topic or --broker");
            }
            else if (result.GetValue(timeout) < 0)
            {
                result.AddError("--max-transaction-timeout cannot be below 0");
            }
        });
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var search = new HangingTransactions(admin, TimeProvider.System);
            TransactionOutput.Hanging(
                await search.FindAsync(
                    parsed.GetValue(topics)!,
                    parsed.GetValue(broker),
                    TimeSpan.FromMinutes(parsed.GetValue(timeout)),
                    cancellationToken).ConfigureAwait(false),
                parsed.GetValue(json));
        });
        return command;
    }

    private static Command Abort()
    {
        var topic = new Option<string>("--topic") { Description = "The topic.", HelpName = "TOPIC", Required = true };
        var partition = new Option<int>("--partition", "-p")
        {
            Description = "The partition.",
            HelpName = "N",
            Required = true,
        };
        var offset = new Option<long>("--start-offset")
        {
            Description = "The transaction's first offset in the partition, as find-hanging shows it.",
            HelpName = "N",
            Required = true,
        };
        var server = ClientCommand.BootstrapServer();
        var command = new Command(
            "abort",
            "Abort a hanging transaction in one partition. Other transactions are refused: their producer or their "
            + "timeout ends them.")
        {
            topic, partition, offset, server,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var name = new TopicAndPartition(parsed.GetRequiredValue(topic), parsed.GetRequiredValue(partition));
            var start = parsed.GetRequiredValue(offset);
            var producers = await admin.DescribeProducersAsync([name], cancellationToken: cancellationToken)
                .ConfigureAwait(false);
            var hanging = producers.FirstOrDefault(producer => producer.TransactionStartOffset == start)
                ?? throw new KafkaException(
                    ErrorCode.InvalidTxnState, $"{name}: no open transaction begins at offset {start}");
            await new HangingTransactions(admin, TimeProvider.System).RequireHangingAsync(hanging, cancellationToken)
                .ConfigureAwait(false);
            await admin.AbortTransactionAsync(hanging, cancellationToken).ConfigureAwait(false);
            Console.WriteLine($"aborted the transaction of producer {hanging.ProducerId} at offset {start} of {name}");
        });
        return command;
    }
}
