using System.CommandLine;
using FastLog.Cluster.Health;
using FastLog.Operations.Mirrors;
using FastLog.Protocol;
using FastLog.Server.Commands.Health;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Mirrors;

/// <summary><c>fastlog mirror verify</c>: compares a mirror with its source.</summary>
internal static class VerifyMirrorCommand
{
    private const int PlainProgressMs = 10_000;

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var topics = MirrorCommand.Topics();
        var command = MirrorCommand.Named(
            "verify",
            "Compare the records, configs, groups and ACLs of the source cluster and this cluster.",
            topics,
            SourceConfig.Option());
        command.SetRun(async (parsed, cancellationToken) =>
        {
            try
            {
                var (partitions, differences, mirror) =
                    await VerifyAsync(parsed, parsed.GetValue(topics) ?? [], cancellationToken).ConfigureAwait(false);
                var nothing = HealthCheck.Warning(
                    "verify", "the mirror has no topics", "Check the mirror's --topics and --exclude patterns.");
                var report = CheckReport.Of([
                    .. partitions.GroupBy(one => one.Topic).SelectMany(Judge).DefaultIfEmpty(nothing),
                    .. Judge(differences, mirror),
                ]);
                var texts = differences.ToLookup(one => one.Kind == DifferenceKind.Notice, one => one.Text);
                var document = new MirrorVerification(
                    report.Status, partitions, Differences: texts[false], Warnings: texts[true], mirror.ComparedMs);
                CommandOutput.Write(parsed, document, (_, writer) => report.Write(false, writer));
                return report.ExitCode();
            }
            catch (OperationCanceledException)
            {
                return CommandLine.Fail("interrupted before all was compared", CommandLine.FailedExitCode);
            }
        });
        return command;
    }

    private static async Task<(List<VerifiedPartition>, List<Difference>, MirrorStatus)> VerifyAsync(
        ParseResult parsed, string[] topics, CancellationToken cancellationToken)
    {
        await using var here = ClientCommand.Connect(parsed);
        var mirror =
            await here.DescribeMirrorAsync(MirrorCommand.NameIn(parsed), cancellationToken).ConfigureAwait(false);
        await using var source = SourceConfig.Connect(parsed, mirror.BootstrapServers, mirror);
        var verification = new Verification(new MirrorLink(mirror.Name, here, source));
        using var progress = ProgressLine.Start(
            rate => $"compared {verification.DoneCount} of {verification.TotalCount} offsets, "
                + $"{ByteSize.Show(verification.ReadBytes)}, {ByteSize.Show((long)rate)}/s",
            () => verification.ReadBytes,
            plainPeriodMs: PlainProgressMs);
        var partitions = await verification.RunAsync(topics, cancellationToken).ConfigureAwait(false);
        var differences = await verification.FindDifferencesAsync(topics, cancellationToken).ConfigureAwait(false);
        mirror = await here.DescribeMirrorAsync(mirror.Name, cancellationToken).ConfigureAwait(false);
        return (partitions, differences, MirrorStatus.Of(mirror));
    }

    private static IEnumerable<HealthCheck> Judge(List<Difference> differences, MirrorStatus mirror)
    {
        var age = mirror.ComparedMs is { } ageMs ? $"; the sync compared them {Age.Show(ageMs)} ago" : "";
        var equal =
            HealthCheck.Ok("sync", $"the mirrored topics, configs, groups, ACLs and schemas do not differ{age}");
        var checks = differences.Select(one => new HealthCheck(
            "sync", one.Kind == DifferenceKind.Notice ? HealthStatus.Warning : HealthStatus.Failed, one.Text));
        return mirror.State == MirrorState.Switched ? checks : checks.DefaultIfEmpty(equal);
    }

    private static IEnumerable<HealthCheck> Judge(IGrouping<string, VerifiedPartition> topic)
    {
        var equal = topic.Where(one => one.Failure is null).ToList();
        if (equal.Count > 0)
        {
            var later = equal.Sum(one => one.Behind) is > 0 and var count ? $"; {count} later ones not compared" : "";
            yield return HealthCheck.Ok(
                topic.Key, $"{equal.Sum(one => one.EqualRecords)} equal records in {equal.Count} partition(s){later}");
        }

        foreach (var one in topic)
        {
            if ((one.Failure ?? one.Warning) is { } text)
            {
                var status = one.Failure is null ? HealthStatus.Warning : HealthStatus.Failed;
                yield return new HealthCheck($"{one.Topic}-{one.Partition}", status, text);
            }
        }
    }
}

/// <summary>What <c>fastlog mirror verify --json</c> prints.</summary>
internal sealed record MirrorVerification(
    HealthStatus Status,
    IReadOnlyList<VerifiedPartition> Partitions,
    IEnumerable<string> Differences,
    IEnumerable<string> Warnings,
    long? ComparedMs);
