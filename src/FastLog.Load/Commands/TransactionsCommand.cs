using System.CommandLine;
using FastLog.Load.Loads;
using FastLog.Load.Payloads;

namespace FastLog.Load.Commands;

/// <summary><c>transactions</c>: records are stored in transactions, one after the other.</summary>
internal static class TransactionsCommand
{
    /// <summary>Makes the command.</summary>
    public static Command Create()
    {
        var command = new Command("transactions", "Produce records in transactions, and measure commit latency.");
        var size = command.Positive("--transaction-records", "Records of each transaction.", 100);
        var producers = command.Positive(
            "--producers", "Number of producers, each with its own transactional id and connection.", 1);
        var recordSize = command.Positive("--record-size-bytes", "The size of every value.", 100);
        var resting = command.NotNegative(
            "--resting-ids",
            "Number of additional transactional ids that commit one record each before the measurement, to show what "
            + "idle ids cost the broker.",
            0);
        var prefix = command.Value("--id-prefix", "Prefix of the transactional ids; a number is appended.", "load");
        LoadOptions load = new(command, partitionsDefault: 1, hasFlushMessages: true);
        command.SetLoad(load, (parsed, cancellationToken) => new TransactionLoad(
            load.TargetOf(parsed),
            new TransactionSettings
            {
                Produce = new ProduceSettings
                {
                    ProducersCount = parsed.GetValue(producers),
                    Sizes = RecordSizes.Fixed(parsed.GetValue(recordSize)),
                },
                RecordsPerTransaction = parsed.GetValue(size),
                IdPrefix = parsed.GetValue(prefix)!,
                RestingIdsCount = parsed.GetValue(resting),
            },
            load.ExtentOf(parsed, null)).RunAsync(cancellationToken));
        return command;
    }
}
