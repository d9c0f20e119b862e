using System.CommandLine;
using System.Diagnostics;
using FastLog.Client;
using FastLog.Operations.Mirrors;
using FastLog.Protocol;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Repair;

/// <summary><c>fastlog cluster skip-damage</c>: gives up records of which no whole copy is left.</summary>
internal static class SkipDamageCommand
{
    // The broker writes a whole segment anew, and keeps a copy of the old one.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(250);

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var topics = TopicPartitions.Option("Only this topic (T) or some of its partitions (T:0,1); may be repeated.");
        var (execute, json) = (Preview.Execute(), ClientCommand.Json());
        var command = new Command(
            "skip-damage", "Skip damaged records that no replica can repair, so that consumers can continue.")
        {
            topics, execute, ClientCommand.BootstrapServer(), json,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var found = await TopicPartitions.FindAsync(admin, parsed.GetValue(topics)!, cancellationToken)
                .ConfigureAwait(false);
            var led = found.Where(one => one.Metadata.LeaderId >= 0)
                .ToLookup(one => one.Metadata.LeaderId, one => one.Partition);
            var outcome = await SkipAsync(admin, led, parsed.GetValue(execute), cancellationToken)
                .ConfigureAwait(false);
            CommandOutput.Write(outcome, parsed.GetValue(json), WriteForPeople);
            return outcome.Executed && outcome.Ranges.Any(range => range.Error is not null) ? 1 : 0;
        });
        return command;
    }

    /// <summary>Only leaders skip. Their followers copy what stands for the records.</summary>
    public static async Task<Outcome> SkipAsync(
        AdminClient admin, ILookup<int, TopicAndPartition> led, bool executes, CancellationToken cancellationToken)
    {
        List<SkippedRange> shown = [];
        HashSet<TopicAndPartition> held = [];
        foreach (var partitions in led.OrderBy(ofBroker => ofBroker.Key))
        {
            var damage = await admin.DescribeDamageAsync(partitions.Key, cancellationToken).ConfigureAwait(false);
            foreach (var range in damage.Ranges.Where(
                range => range.State != DamageState.Differing && partitions.Contains(range.Partition)))
            {
                var error = range.State != DamageState.Lost ? WhyNotLost(range)
                    : held.Contains(range.Partition)
                        ? "an earlier damaged range of this partition must be repaired or skipped first"
                    : executes ? await SkipAsync(admin, range, cancellationToken).ConfigureAwait(false)
                    : null;
                if (error is not null)
                {
                    held.Add(range.Partition);
                }

                var (topic, index) = (range.Partition.Topic, range.Partition.Partition);
                shown.Add(new SkippedRange(topic, index, range.FirstOffset, range.EndOffset - 1, error));
            }
        }

        return new Outcome(executes, shown);
    }

    private static string WhyNotLost(DamagedRecords range) => range.Brokers.Count > 0
        ? $"broker {string.Join(" or ", range.Brokers)} may have an intact copy: start it, or remove its replica"
        : "the broker is still trying to repair it";

    private static async Task<string?> SkipAsync(
        AdminClient admin, DamagedRecords lost, CancellationToken cancellationToken)
    {
        await GapNote.WriteAsync(admin, lost, cancellationToken).ConfigureAwait(false);
        var error = await admin.SkipDamageAsync(lost, cancellationToken).ConfigureAwait(false);
        if (error != ErrorCode.None)
        {
            return error == ErrorCode.InvalidRequest
                ? "the damaged range changed while this command ran: run the command again"
                : error.Name();
        }

        for (var started = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(started) < Patience;)
        {
            await Task.Delay(LookPeriod, cancellationToken).ConfigureAwait(false);
            var damage = await admin.DescribeDamageAsync(lost.BrokerId, cancellationToken).ConfigureAwait(false);
            if (!damage.Ranges.Any(range => range.Partition == lost.Partition && range.FirstOffset == lost.FirstOffset))
            {
                return null;
            }
        }

        return $"broker {lost.BrokerId} has not skipped the damaged records yet: "
            + "'fastlog cluster health' says what it waits for";
    }

    private static void WriteForPeople(Outcome outcome, TextWriter writer)
    {
        if (outcome.Ranges.Count == 0)
        {
            writer.WriteLine("no partition leader reports damaged records");
            return;
        }

        var table = new TextTable().Text("TOPIC").Number("PARTITION").Number("FIRST").Number("LAST").Text("NOTE");
        foreach (var range in outcome.Ranges)
        {
            table.Row(range.Topic, range.Partition, range.FirstOffset, range.LastOffset, range.Error);
        }

        table.WriteTo(writer);
        writer.WriteLine(outcome.Executed
            ? $"skipped {outcome.Ranges.Count(range => range.Error is null)} range(s) of offsets"
            : Preview.Ending);
    }

    /// <summary>What the command prints.</summary>
    internal sealed record Outcome(bool Executed, IReadOnlyList<SkippedRange> Ranges);

    /// <summary>Damaged offsets of a leader, and why they are not given up; null when they are, or would be.</summary>
    internal sealed record SkippedRange(string Topic, int Partition, long FirstOffset, long LastOffset, string? Error);
}
