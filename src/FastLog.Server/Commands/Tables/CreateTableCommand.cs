using System.CommandLine;
using FastLog.Client;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.State;
using FastLog.Protocol;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Tables;

/// <summary><c>fastlog table create</c>: stores a definition, which the writers then find.</summary>
internal sealed class CreateTableCommand
{
    private const int IntervalMsMin = 100;
    private const int IntervalMsMax = 30 * 60_000;

    private readonly Argument<string> _topic = new("topic") { Description = "The topic whose records become rows." };

    private readonly Option<string?> _name = new("--name")
    {
        Description = "The table's name. Default: the topic's, in lower case and with _ for dots and hyphens.",
        HelpName = "NAME",
    };

    // Options of enum types would make every command load the tables' assembly.
    private readonly Option<string> _values = Choice(
        "--values",
        "Store each value as one binary column, or as typed columns from its schema in the registry.",
        "bytes",
        "schema");

    private readonly Option<string> _partitionBy =
        Choice("--partition-by", "Partition the table by this unit of the records' timestamps.", "day", "hour");

    private readonly Option<int> _intervalMs = new("--commit-interval-ms")
    {
        Description = "How often new rows become visible. A shorter interval makes more and smaller files.",
        HelpName = "MS",
        DefaultValueFactory = _ => 60_000,
    };

    public static Command Create() => new CreateTableCommand().Build();

    private static Option<string> Choice(string name, string description, params string[] words) =>
        new Option<string>(name) { Description = description, DefaultValueFactory = _ => words[0] }
            .AcceptOnlyFromAmong(words);

    private Command Build()
    {
        var command = new Command(
            "create",
            "Write a topic as a table, from its earliest record. A deleted table of this name continues where it was.")
        {
            _topic, _name, _values, _partitionBy, _intervalMs, ClientCommand.BootstrapServer(), ClientCommand.Json(),
        };
        command.SetRun(RunAsync);
        return command;
    }

    private async Task RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var table = ReadDefinition(parsed);
        await using var admin = ClientCommand.Connect(parsed);
        await admin.DescribeTopicAsync(table.Topic, cancellation).ConfigureAwait(false);

        await using var ledger = new TableLedger(ClientCommand.Options(parsed));
        var state = await ledger.ReadAsync(cancellation).ConfigureAwait(false);
        if (state.Definitions.TryGetValue(table.Name, out var existing))
        {
            throw new KafkaException(
                ErrorCode.DuplicateResource,
                $"table {table.Name} already exists, for topic {ShownText.Of(existing.Topic)}: choose another --name");
        }

        await ledger.CreateTopicAsync(cancellation).ConfigureAwait(false);
        await ledger.PutAsync(table, cancellation).ConfigureAwait(false);
        TableCommand.PrintDone(
            parsed, table.Name, "created", $": 'fastlog table describe {table.Name}' shows its progress");
    }

    private TableDefinition ReadDefinition(ParseResult parsed)
    {
        var topic = parsed.GetRequiredValue(_topic);
        var name = parsed.GetValue(_name) ?? TableDefinition.NameFor(topic);
        if (TableDefinition.WhyNotName(name) is { } reason)
        {
            throw new FormatException($"{reason}: choose another --name than {ShownText.Of(name)}");
        }

        var intervalMs = parsed.GetValue(_intervalMs);
        if (intervalMs is < IntervalMsMin or > IntervalMsMax)
        {
            throw new FormatException($"{_intervalMs.Name} {intervalMs}: expected {IntervalMsMin} to {IntervalMsMax}");
        }

        return new TableDefinition(name, topic)
        {
            Values = Enum.Parse<ValueMode>(parsed.GetRequiredValue(_values), ignoreCase: true),
            Partitioning = Enum.Parse<TimeGrain>(parsed.GetRequiredValue(_partitionBy), ignoreCase: true),
            CommitIntervalMs = intervalMs,
            CreatedMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds(),
        };
    }
}
