using System.CommandLine;
using FastLog.Client;
using FastLog.Operations.Mirrors;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Mirrors;

/// <summary><c>fastlog mirror promote</c> and <c>failover</c>: open mirrored topics for writes.</summary>
internal static class SwitchCommands
{
    private const string WaitName = "--wait";
    private const int PlainProgressMs = 5_000;
    private const int ObstaclesShownMax = 20;

    private delegate Task<SwitchReport> Switch(ParseResult parsed, SwitchProgress progress, CancellationToken deadline);

    /// <summary><c>promote</c>.</summary>
    public static Command Promote()
    {
        var topics = MirrorCommand.Topics();
        var quiet = new Option<ushort>("--quiet-seconds")
        {
            Description =
                "How long the source cluster must receive no records and no offset commits before "
                + "the topics are promoted.",
            HelpName = "SECONDS",
            DefaultValueFactory = _ => 5,
        };
        var ignored = new Option<string[]>("--ignore-group")
        {
            Description =
                "A consumer group that stays on the source cluster, so promotion does not wait for it; "
                + "may be repeated.",
            HelpName = "GROUP",
        };
        var command = MirrorCommand.Named(
            "promote",
            "Wait until the source's clients have stopped and all is copied, then open the topics for writes.",
            [topics, Wait(), quiet, ignored, SourceConfig.Option()]);
        SetSwitch(command, async (parsed, progress, cancellationToken) =>
        {
            await using var here = MirrorCommand.Connect(ClientCommand.Options(parsed));
            var mirror =
                await here.DescribeMirrorAsync(MirrorCommand.NameIn(parsed), cancellationToken).ConfigureAwait(false);
            await using var source = SourceConfig.Connect(parsed, mirror.BootstrapServers, mirror);
            var promotion = new Promotion(new(mirror.Name, here, source), parsed.GetValue(topics) ?? [], progress)
            {
                QuietTime = TimeSpan.FromSeconds(parsed.GetValue(quiet)),
                IgnoredGroups = parsed.GetValue(ignored) ?? [],
            };
            return await promotion.RunAsync(cancellationToken).ConfigureAwait(false);
        });
        return command;
    }

    /// <summary><c>failover</c>.</summary>
    public static Command Failover()
    {
        var topics = MirrorCommand.Topics();
        var command = MirrorCommand.Named(
            "failover",
            "Make the mirrored topics writable immediately, without waiting for records that are not copied yet. Exit "
            + "code 3 means warnings.",
            topics,
            Wait());
        SetSwitch(command, async (parsed, progress, cancellationToken) =>
        {
            await using var here = ClientCommand.Connect(parsed);
            var mirror =
                await here.DescribeMirrorAsync(MirrorCommand.NameIn(parsed), cancellationToken).ConfigureAwait(false);
            var chosen = MirrorSwitch.Choose(mirror, parsed.GetValue(topics) ?? []);
            var report = await MirrorSwitch.RunAsync(
                    here, mirror.Name, chosen, MirrorSwitch.Failover, progress, TimeProvider.System, cancellationToken)
                .ConfigureAwait(false);
            var status = MirrorStatus.Of(mirror);
            return report with
            {
                Warnings = [.. MirrorStatus.WarningsForFailover(mirror, chosen), .. status.Notices, .. report.Warnings],
                ComparedMs = status.ComparedMs,
                Differences = [.. MirrorStatus.DifferencesOf(mirror)],
            };
        });
        return command;
    }

    private static Option<ushort> Wait() => new(WaitName)
    {
        Description = "Give up after this long, and say what it was waiting for.",
        HelpName = "SECONDS",
        DefaultValueFactory = _ => 600,
    };

    private static void SetSwitch(Command command, Switch run) =>
        command.SetRun((parsed, stopping) => RunAsync(parsed, run, stopping));

    private static async Task<int> RunAsync(ParseResult parsed, Switch run, CancellationToken stopping)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        deadline.CancelAfter(TimeSpan.FromSeconds(parsed.GetValue<ushort>(WaitName)));
        var progress = new SwitchProgress();
        SwitchReport report;
        try
        {
            using var line = ProgressLine.Start(_ => Line(progress), () => 0, plainPeriodMs: PlainProgressMs);
            report = await run(parsed, progress, deadline.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is OperationCanceledException or KafkaException)
        {
            // Exit code 0 would have a script start the clients here.
            Notices.Tell(e is OperationCanceledException ? progress.Obstacles.Take(ObstaclesShownMax) : [e.Message]);
            return CommandLine.Fail(
                progress.HasBegun
                    ? "the switch to this cluster was requested, and may still complete in the background: run this "
                        + "again to see the result"
                    : "nothing was switched",
                CommandLine.FailedExitCode);
        }

        CommandOutput.Write(parsed, report, Write);
        return report.Warnings.Count > 0 ? CommandLine.WarningExitCode : 0;
    }

    private static string Line(SwitchProgress progress) => progress.Obstacles switch
    {
        [] => "looking",
        [var only] => $"waiting: {ShownText.Of(only)}",
        var all => $"waiting: {ShownText.Of(all[0])} (+{all.Count - 1})",
    };

    private static void Write(SwitchReport report, TextWriter writer)
    {
        var table = new TextTable().Text("TOPIC").Number("PARTITION").Number("SWITCHED AT").Number("NOT COPIED");
        foreach (var (topic, partition, offset, notCopied) in report.Partitions)
        {
            table.Row(topic, partition, offset, notCopied);
        }

        table.WriteTo(writer);
        writer.WriteLine();
        foreach (var open in report.Aborted.GroupBy(one => one.ProducerId))
        {
            var places = open.Select(one => $"{one.Topic}-{one.Partition} from offset {one.FirstOffset}");
            writer.WriteLine($"aborted the open transaction of producer {open.Key}: {string.Join(", ", places)}");
        }

        foreach (var moved in report.MovedBack.GroupBy(one => one.Group, one => one.Topic))
        {
            writer.WriteLine(
                $"moved group {ShownText.Of(moved.Key)} back: at the source it had read more of "
                + $"{string.Join(", ", moved)} than was copied");
        }

        foreach (var moved in report.MovedForward.GroupBy(one => one.Group, one => one.Topic))
        {
            writer.WriteLine($"moved group {ShownText.Of(moved.Key)} forward to the start of "
                + $"{string.Join(", ", moved)}: the records before it are deleted");
        }

        if (report.ComparedMs is { } ageMs)
        {
            writer.WriteLine($"the last comparison with the source was {Age.Show(ageMs)} before the switch");
        }

        foreach (var difference in report.Differences)
        {
            writer.WriteLine($"not in sync: {ShownText.Of(difference)}");
        }

        MirrorOutput.WriteWarnings(report.Warnings, writer);
        writer.WriteLine(
            $"{report.Partitions.DistinctBy(one => one.Topic).Count()} topic(s) now accept writes in this cluster");
    }
}
