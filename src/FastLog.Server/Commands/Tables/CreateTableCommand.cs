using System.CommandLine;
using FastLog.Client;
using FastLog.Iceberg.Administration;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.State;
using FastLog.Protocol;
using FastLog.Server.Commands.Output;
using FastLog.Server.Commands.Schemas;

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

    private readonly PartOptions _values = new("value"), _keys = new("key");

    private readonly Option<string> _partitionBy = new Option<string>("--partition-by")
    {
        Description = "Partition the table by this unit of the records' timestamps.",
        DefaultValueFactory = _ => "day",
    }.AcceptOnlyFromAmong("day", "hour");

    private readonly Option<int> _intervalMs = new("--commit-interval-ms")
    {
        Description = "How often new rows become visible. A shorter interval makes more and smaller files.",
        HelpName = "MS",
        DefaultValueFactory = _ => 60_000,
    };

    public static Command Create() => new CreateTableCommand().Build();

    private Command Build()
    {
        var command = new Command(
            "create",
            "Write a topic as a table, from its earliest record. A deleted table of this name continues where it was.")
        {
            _topic,
        };
        List<Option> options =
        [
            _name, .. _values.All, .. _keys.All, _partitionBy, _intervalMs, RegistryOption.Create(),
            ClientCommand.BootstrapServer(), ClientCommand.Json(),
        ];
        options.ForEach(command.Add);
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

        // A registry at a guessed address may not be the writers', and would warn of schemas that they do find.
        using var registry = _values.HasSubject(parsed) || _keys.HasSubject(parsed) || RegistryOption.IsNamed(parsed)
            ? RegistryOption.Connect(parsed)
            : null;
        table = table with
        {
            ValueSchema = await _values.ReadSchemaAsync(parsed, registry, cancellation).ConfigureAwait(false),
            KeySchema = await _keys.ReadSchemaAsync(parsed, registry, cancellation).ConfigureAwait(false),
        };
        var warnings = await new TableAdmin(ledger, TimeProvider.System)
            .CheckAsync(table, admin, registry, cancellation).ConfigureAwait(false);

        await ledger.CreateTopicAsync(cancellation).ConfigureAwait(false);
        await ledger.PutAsync(table, cancellation).ConfigureAwait(false);
        CommandOutput.Write(parsed, new CreatedTable(table.Name, "created", warnings), (_, writer) =>
        {
            writer.WriteLine($"created table {table.Name}: 'fastlog table describe {table.Name}' shows its progress");
            TableOutput.WriteWarnings(warnings, writer);
        });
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
            Values = _values.ReadMode(parsed),
            Keys = _keys.ReadMode(parsed),
            Partitioning = Enum.Parse<TimeGrain>(parsed.GetRequiredValue(_partitionBy), ignoreCase: true),
            CommitIntervalMs = intervalMs,
            CreatedMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds(),
        };
    }
}

/// <summary>What <c>fastlog table create</c> prints.</summary>
internal sealed record CreatedTable(string Name, string Result, IReadOnlyList<string> Warnings);
