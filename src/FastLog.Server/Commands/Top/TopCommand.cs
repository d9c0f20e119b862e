using System.CommandLine;
using System.Text;
using FastLog.Client;
using FastLog.Operations.Usage;
using FastLog.Server.Commands.Output;
using FastLog.Server.Commands.Schemas;

namespace FastLog.Server.Commands.Top;

/// <summary><c>fastlog top</c>: who causes the load now.</summary>
internal static class TopCommand
{
    private const string ByKey = "key";

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var by = new Option<string>("--by")
        {
            Description = "What a row stands for. 'key' samples the newest records of --topic and --partition.",
            DefaultValueFactory = _ => "topic",
        }.AcceptOnlyFromAmong("topic", "partition", "user", "client", ByKey);
        var sort = new Option<string>("--sort")
        {
            Description = "Which rows come first.",
            DefaultValueFactory = _ => "bytes",
        }.AcceptOnlyFromAmong("bytes", "records", "requests", "errors");
        var topic = new Option<string?>("--topic") { Description = "Count only this topic.", HelpName = "TOPIC" };
        var partition = new Option<int?>("--partition")
        {
            Description = "With --by key: the partition to sample.",
            HelpName = "NUMBER",
        };
        var user = new Option<string?>("--user") { Description = "Count only this user.", HelpName = "NAME" };
        var seconds = new Option<int>("--seconds")
        {
            Description = "Average over the last seconds, from 1 to 60. Brokers add up to 5 more.",
            HelpName = "SECONDS",
            DefaultValueFactory = _ => new UsageQuery().Seconds,
        };
        var limit = new Option<int>("--limit")
        {
            Description = "Show this many rows; 0 for all.",
            HelpName = "COUNT",
            DefaultValueFactory = _ => 20,
        };
        var decode = new Option<bool>("--decode")
        {
            Description = "With --by key: show keys that name a schema as JSON.",
        };
        var json = ClientCommand.Json();
        var command = new Command(
            "top", "Show which topics, partitions, users, clients or keys cause the load now.")
        {
            by, sort, topic, partition, user, seconds, limit, decode, RegistryOption.Create(),
            ClientCommand.BootstrapServer(), json,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var order = Enum.Parse<UsageOrder>(parsed.GetValue(sort)!, ignoreCase: true);
            var rowsMax = RowsMaxOf(parsed.GetValue(limit));
            if (parsed.GetValue(decode) ? parsed.GetValue(by) != ByKey : parsed.Given(RegistryOption.Name) is not null)
            {
                throw new FormatException($"--decode requires --by key, and {RegistryOption.Name} requires --decode");
            }

            await using var admin = ClientCommand.Connect(parsed);
            if (parsed.GetValue(by) == ByKey)
            {
                if (parsed.GetValue(topic) is not { } name || parsed.GetValue(partition) is not (>= 0 and { } index)
                    || (parsed.Given(user.Name) ?? parsed.Given(seconds.Name)) is not null)
                {
                    throw new FormatException("--by key needs --topic and --partition, and no --user or --seconds");
                }

                var client = ClientCommand.Options(parsed);
                var options = new ConsumerOptions
                {
                    BootstrapServers = client.BootstrapServers,
                    Security = client.Security,
                };
                using var schemas = parsed.GetValue(decode)
                    ? new RecordDecoder(RegistryOption.Connect(parsed), leavesKeys: false, cancellationToken)
                    : null;
                var decoder = schemas is null ? null : new KeyDecoder(record =>
                    schemas.Decode(name, index, record, isKey: true) is { } key ? Encoding.UTF8.GetString(key) : null);
                var sample = await KeySample
                    .ReadAsync(admin, options, new(name, index), order, decoder, cancellationToken)
                    .ConfigureAwait(false);
                CommandOutput.Write(
                    sample with { Keys = [.. sample.Keys.Take(rowsMax)] }, parsed.GetValue(json), TopOutput.WriteKeys);
                return 0;
            }

            if (parsed.GetValue(partition) is not null)
            {
                throw new FormatException("--partition requires --by key; to list partitions, use --by partition");
            }

            var grouping = Enum.Parse<UsageGrouping>(parsed.GetValue(by)!, ignoreCase: true);
            var query = new UsageQuery(
                grouping, order, parsed.GetValue(seconds), parsed.GetValue(topic), parsed.GetValue(user));
            var usage = await ClusterUsage.ReadAsync(admin, query, cancellationToken).ConfigureAwait(false);
            var nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
            CommandOutput.Write(
                usage with { Rows = [.. usage.Rows.Take(rowsMax)] },
                parsed.GetValue(json),
                (shown, to) => TopOutput.Write(shown.Rows, grouping, nowMs, to));
            Notices.Tell(TopOutput.NoticesOf(usage, query, rowsMax));
            return usage.UnknownBrokers.Count == 0 ? 0 : CommandLine.FailedExitCode;
        });
        return command;
    }

    /// <summary>The rows that <c>--limit</c> asks for.</summary>
    public static int RowsMaxOf(int limit) => limit switch
    {
        < 0 => throw new FormatException("--limit must be 0 or more"),
        0 => int.MaxValue,
        _ => limit,
    };
}
