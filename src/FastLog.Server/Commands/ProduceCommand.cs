using System.CommandLine;
using System.Text;
using FastLog.Client;
using FastLog.Records;
using FastLog.Server.Commands.Output;
using FastLog.Server.Commands.Schemas;

namespace FastLog.Server.Commands;

/// <summary><c>fastlog produce</c>: stores lines of input as records.</summary>
internal static class ProduceCommand
{
    private const int TopicTimeoutMs = 10_000;

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var topic = new Argument<string>("topic")
        {
            Description = "The topic. The broker creates it if auto.create.topics.enable allows it.",
            HelpName = "TOPIC",
        };
        var file = new Option<FileInfo?>("--file") { Description = "Read lines from a file, not from stdin.", HelpName = "PATH" };
        var raw = new Option<bool>("--raw")
        {
            Description = "Store each line unchanged, with its byte-order mark and carriage return. With --json, "
                + "store all lines as text.",
        };
        var separator = new Option<string>("--key-separator", "-K")
        {
            Description = "The text between key and value, such as : or \\t. Without it, records have no key.",
            HelpName = "TEXT",
            DefaultValueFactory = _ => "",
        };
        var emptyIsNull = new Option<bool>("--empty-as-null", "-Z")
        {
            Description = "Store an empty key or value as null (a tombstone in a compacted topic).",
        };
        var headers = new Option<string[]>("--header", "-H")
        {
            Description = "Add this header to every record; may be repeated.",
            HelpName = "key=value",
            DefaultValueFactory = _ => [],
        };
        var acks = new Option<string>("--acks")
        {
            Description = "Which replicas must acknowledge a record: 0, 1 or all (acks). With all, the producer is idempotent.",
            DefaultValueFactory = _ => "all",
        };
        acks.AcceptOnlyFromAmong("0", "1", "all", "-1");
        var compression = new Option<string>("--compression", "-z")
        {
            Description = "Compress batches: none, gzip, snappy, lz4 or zstd (compression.type).",
            DefaultValueFactory = _ => "none",
        };
        compression.AcceptOnlyFromAmong("none", "gzip", "snappy", "lz4", "zstd");
        var partition = new Option<int>("--partition", "-p")
        {
            Description = "Write all records to this partition. Default: chosen by the key, or by the client for "
                + "records without one.",
            HelpName = "N",
            DefaultValueFactory = _ => TopicProducer.AnyPartition,
        };
        var defaults = new ProducerOptions();
        var lingerMs = new Option<int>("--linger-ms")
        {
            Description = "How long a record waits for others to share its batch (linger.ms).",
            HelpName = "MS",
            DefaultValueFactory = _ => defaults.LingerMs,
        };
        var batchSize = new Option<int>("--batch-size")
        {
            Description = "The size at which a batch is full (batch.size).",
            HelpName = "BYTES",
            DefaultValueFactory = _ => defaults.BatchSizeBytes,
        };
        var transactionalId = new Option<string?>("--transactional-id")
        {
            Description = "Store all lines in one transaction with this id, or none of them (transactional.id). Any "
                + "other producer with this id is fenced.",
            HelpName = "ID",
        };
        var transactionLines = new Option<int?>("--transaction-lines")
        {
            Description = "Commit after every N lines and begin another transaction.",
            HelpName = "N",
        };
        var transactionTimeoutMs = new Option<int>("--transaction-timeout-ms")
        {
            Description = "The broker aborts a transaction that is open for longer (transaction.timeout.ms).",
            HelpName = "MS",
            DefaultValueFactory = _ => defaults.TransactionTimeoutMs,
        };
        var server = ClientCommand.BootstrapServer();
        var json = OutputOption.JsonInput(
            "Read what fastlog consume --json prints, one object per line: partition, timestamp, key, value and "
            + "headers; -K and -Z do not apply. A faulty record is refused, and so is one that the topic's retention "
            + "has already passed; input without records is stored as text. "
            + "Also reads the console's JSON lines, and prints the final summary as JSON on stdout.");
        var command = new Command(
            "produce",
            "Store the lines of stdin or of a file as records. Idempotent by default. Line endings (LF or CRLF) and a "
            + "leading UTF-8 byte-order mark are removed. An empty line is a record with an empty value.")
        {
            topic, file, raw, separator, emptyIsNull, headers, acks, compression, partition, lingerMs, batchSize,
            transactionalId, transactionLines, transactionTimeoutMs, server, json,
        };
        RecordEncoder.AddOptionsTo(command);
        command.Validators.Add(result =>
        {
            if (result.GetResult(transactionLines) is { Implicit: false }
                && (result.GetValue(transactionalId) is null || result.GetValue(transactionLines) < 1))
            {
                result.AddError("--transaction-lines must be 1 or more, and requires --transactional-id");
            }
        });
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var options = new ProducerOptions
            {
                BootstrapServers = parsed.GetValue(server)!,
                Security = ClientCommand.Security(parsed),
                Acks = AcksOf(parsed.GetValue(acks)!),
                CompressionType = Enum.Parse<CompressionType>(parsed.GetValue(compression)!, ignoreCase: true),
                LingerMs = parsed.GetValue(lingerMs),
                BatchSizeBytes = parsed.GetValue(batchSize),
                MaxBlockMs = TopicTimeoutMs,
                TransactionalId = parsed.GetValue(transactionalId),
                TransactionTimeoutMs = parsed.GetValue(transactionTimeoutMs),
                Logger = new Notices(),
            };
            var encoders = await RecordEncoder.OfAsync(parsed, parsed.GetRequiredValue(topic), cancellationToken)
                .ConfigureAwait(false);
            var run = new ProduceRun(options)
            {
                KeyEncoder = encoders.Key,
                ValueEncoder = encoders.Value,
                KeySeparator = Encoding.UTF8.GetBytes(TextEscapes.Resolve(parsed.GetValue(separator)!)),
                EmptyIsNull = parsed.GetValue(emptyIsNull),
                Headers = HeadersOf(parsed.GetValue(headers)!),
                Partition = parsed.GetValue(partition),
                Json = parsed.GetValue(json),
                Raw = parsed.GetValue(raw),
                TransactionLines = parsed.GetValue(transactionLines) ?? int.MaxValue,
            };
            using var input = parsed.GetValue(file) is { } path ? path.OpenRead() : Console.OpenStandardInput();
            return await run.RunAsync(parsed.GetRequiredValue(topic), input, cancellationToken).ConfigureAwait(false);
        });
        return command;
    }

    private static Acks AcksOf(string text) => text switch
    {
        "0" => Acks.None,
        "1" => Acks.Leader,
        _ => Acks.All,
    };

    private static RecordHeader[] HeadersOf(string[] texts) =>
    [
        .. texts.Select(text => KeyValueText.Parse(text, "--header"))
            .Select(header => new RecordHeader(
                Encoding.UTF8.GetBytes(header.Key), Encoding.UTF8.GetBytes(header.Value))),
    ];
}
