using System.CommandLine;
using System.Globalization;
using FastLog.Client;
using FastLog.Metadata.Images;
using FastLog.Operations;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands;

/// <summary><c>fastlog history</c>: who changed what.</summary>
internal static class HistoryCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var topic = Text("--topic", "NAME", "Only changes of this topic, its ACLs and its groups' offsets.");
        var group = Text("--group", "GROUP", "Only changes of this group.");
        var resource = Text("--resource", "NAME", "Only changes of what has this name, such as a user or a broker.");
        var user = Text("--user", "NAME", "Only changes that this user made.");
        var kind = Text("--kind", "KIND", $"Only changes of one kind: {string.Join(", ", ChangeKinds.All)}.");
        kind.AcceptOnlyFromAmong([.. ChangeKinds.All]);
        var since = Text("--since", "TIME", $"Only changes from this time on: {TimeText.Forms}.");
        var limit = new Option<int>("--limit")
        {
            Description = "Show at most this many of the newest changes.",
            HelpName = "N",
            DefaultValueFactory = _ => 100,
        };
        var json = ClientCommand.Json();
        var command = new Command("history", "Show who changed topics, configs, ACLs, users, quotas and groups.")
        {
            topic, group, resource, user, kind, since, limit, ClientCommand.BootstrapServer(), json,
        };
        command.Validators.Add(result =>
        {
            if (new[] { topic, group, resource }.Count(option => result.GetResult(option) is not null) > 1)
            {
                result.AddError("Specify only one of --topic, --group and --resource.");
            }
        });
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var count = parsed.GetValue(limit) is > 0 and < int.MaxValue and var given
                ? given
                : throw new FormatException("--limit must be 1 or more");
            var filter = new ChangeFilter
            {
                Kind = parsed.GetValue(kind),
                ResourceType = parsed.GetValue(topic) is not null ? Change.TopicType
                    : parsed.GetValue(group) is not null ? Change.GroupType
                    : null,
                Resource = parsed.GetValue(topic) ?? parsed.GetValue(group) ?? parsed.GetValue(resource),
                User = parsed.GetValue(user),
                SinceMs = parsed.GetValue(since) is { } text
                    ? TimeText.Parse(text, since.Name, TimeProvider.System.GetUtcNow(), TimeZoneInfo.Local)
                    : null,
                Limit = count + 1,
            };
            await using var admin = ClientCommand.Connect(parsed);
            var (changes, gaps) = await admin.DescribeHistoryAsync(filter, cancellationToken).ConfigureAwait(false);
            var document = new HistoryDocument([.. changes.Take(count).Reverse()], changes.Count > count, gaps);
            CommandOutput.Write(document, parsed.GetValue(json), WriteForPeople);
        });
        return command;
    }

    private static Option<string> Text(string name, string helpName, string description) =>
        new(name) { Description = description, HelpName = helpName };

    private static void WriteForPeople(HistoryDocument document, TextWriter writer)
    {
        var table = new TextTable()
            .Text("TIME").Text("USER").Text("ADDRESS").Text("CLIENT").Text("CHANGE").Text("RESOURCE").Text("DETAILS");
        foreach (var one in document.Changes)
        {
            string?[] details =
            [
                one.Topic is null ? null : $"topic {one.Topic}",
                .. one.Details.Select(ConfigAmounts.ShowInDetail),
                one.Count > 1 ? $"{one.Count} times since {Show(one.FirstTimeMs)}" : null,
            ];
            table.Row(
                Show(one.TimeMs),
                one.User,
                one.Address,
                one.ClientId,
                one.Kind,
                $"{one.ResourceType} {one.Resource}",
                string.Join("; ", details.OfType<string>()));
        }

        table.WriteTo(writer);
        foreach (var gap in document.Gaps)
        {
            writer.WriteLine(HistoryGaps.Describe(gap));
        }

        if (document.HasOlder)
        {
            writer.WriteLine("there are older changes: raise --limit to see them");
        }
    }

    private static string Show(long timeMs) => DateTimeOffset.FromUnixTimeMilliseconds(timeMs)
        .ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    internal sealed record HistoryDocument(
        IReadOnlyList<RecordedChange> Changes, bool HasOlder, IReadOnlyList<HistoryGap> Gaps);
}
