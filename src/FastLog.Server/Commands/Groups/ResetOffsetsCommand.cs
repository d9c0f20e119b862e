using System.CommandLine;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Operations.Groups;

namespace FastLog.Server.Commands;

/// <summary><c>fastlog group reset-offsets</c> and <c>fastlog share reset</c>: move the offsets of a group.</summary>
internal static class ResetOffsetsCommand
{
    /// <summary>The command.</summary>
    public static Command Create() =>
        Create("reset-offsets", "Change the committed offsets of a group that has no members.", isShare: false);

    /// <summary>The same under any name, and for share groups alone if <paramref name="isShare"/> says so.</summary>
    public static Command Create(string name, string description, bool isShare)
    {
        var group = GroupCommand.Group();
        var earliest = new Option<bool>("--to-earliest") { Description = "Reset to the earliest offset." };
        var latest = new Option<bool>("--to-latest") { Description = "Reset to the end of the log." };
        var timestamp = new Option<string?>("--to-timestamp")
        {
            Description =
                $"Reset to the first record at or after a time: {TimeText.Forms}. A bare number is milliseconds too.",
            HelpName = "TIME",
        };
        var shift = new Option<long?>("--shift-by")
        {
            Description = "Move forward by this many offsets; a negative number moves back.",
            HelpName = "N",
        };
        var offset = new Option<long?>("--to-offset") { Description = "Reset to this offset.", HelpName = "N" };
        var topics = new Option<string[]>("--topic")
        {
            Description = "A topic (T), or some of its partitions (T:0,1); may be repeated.",
            HelpName = "T[:0,1]",
            DefaultValueFactory = _ => [],
        };
        var allTopics = new Option<bool>("--all-topics")
        {
            Description = "All partitions for which the group has a committed offset.",
        };
        var execute = Preview.Execute();
        var (server, json) = (ClientCommand.BootstrapServer(), ClientCommand.Json());
        var command = new Command(name, description)
        {
            group, earliest, latest, timestamp, shift, offset, topics, allTopics, execute, server, json,
        };
        Option[] targets = [earliest, latest, timestamp, shift, offset];
        command.Validators.Add(result =>
        {
            if (targets.Count(target => result.GetResult(target) is { Implicit: false }) != 1)
            {
                result.AddError($"specify exactly one of {string.Join(", ", targets.Select(target => target.Name))}");
            }

            if (result.GetValue(topics) is { Length: > 0 } == result.GetValue(allTopics))
            {
                result.AddError("specify either --topic or --all-topics");
            }

            if (result.GetResult(offset) is { Implicit: false } && result.GetValue(offset) < 0)
            {
                result.AddError("--to-offset cannot be below 0");
            }
        });
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var target = new ResetTarget(
                parsed.GetValue(earliest) ? StartPosition.Earliest
                    : parsed.GetValue(latest) ? StartPosition.Latest
                    : parsed.GetValue(timestamp) is { } time ? Timestamp(time)
                    : parsed.GetValue(offset) is { } to ? StartPosition.AtOffset(to)
                    : null,
                parsed.GetValue(shift) ?? 0);
            await using var admin = ClientCommand.Connect(parsed);
            var plan = await GroupReset.PlanAsync(
                admin,
                parsed.GetRequiredValue(group),
                target,
                parsed.GetValue(allTopics) ? null : [.. parsed.GetValue(topics)!.Select(TopicPartitions.Parse)],
                cancellationToken).ConfigureAwait(false);
            plan = isShare ? await plan.ForShareGroupAsync(admin, cancellationToken).ConfigureAwait(false) : plan;
            if (parsed.GetValue(execute) && plan.Partitions.Count > 0)
            {
                plan = await plan.ExecuteAsync(admin, cancellationToken).ConfigureAwait(false);
            }

            GroupOutput.Reset(plan, parsed.GetValue(json));
        });
        return command;
    }

    /// <summary>The position that <c>--to-timestamp</c> means.</summary>
    /// <exception cref="FormatException">It is no time.</exception>
    public static StartPosition Timestamp(string text) =>
        StartPosition.AtTimestamp(TimeText.Parse(text, "--to-timestamp", DateTimeOffset.UtcNow, TimeZoneInfo.Local));
}
