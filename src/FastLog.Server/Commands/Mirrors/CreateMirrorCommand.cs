using System.CommandLine;
using FastLog.Client;
using FastLog.Operations.Mirrors;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Mirrors;

/// <summary><c>fastlog mirror create</c> and <c>reverse</c>: both show what will be copied, and begin it.</summary>
internal static class CreateMirrorCommand
{
    /// <summary><c>create</c>.</summary>
    public static Command Create() => Of(
        "create",
        "Create a mirror: check the source cluster and your permissions there, show what will be copied, and start "
        + "copying. The source is only read.",
        new Option<bool>("--dry-run") { Description = "Check the source and show the plan, but create nothing." },
        reverses: false);

    /// <summary><c>reverse</c>.</summary>
    public static Command Reverse() => Of(
        "reverse",
        "Reverse a mirror after a promotion or failover: truncate the records that this cluster received since then, "
        + "and mirror the other cluster.",
        Preview.Execute(),
        reverses: true);

    private static Command Of(string verb, string description, Option<bool> mode, bool reverses)
    {
        var options = new MirrorOptions(needsSource: true);
        var command = MirrorCommand.Named(verb, description, [.. options.All, mode]);
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var name = MirrorCommand.NameIn(parsed);
            await using var here = ClientCommand.Connect(parsed);
            var mirrors = reverses ? await here.ListMirrorsAsync(cancellationToken).ConfigureAwait(false) : null;
            var existing = mirrors?.Mirrors.FirstOrDefault(mirror => mirror.Name == name);
            var (settings, change) = options.Read(parsed, existing);
            await using var source = SourceConfig.Connect(parsed, change.BootstrapServers!, existing);
            var link = new MirrorLink(name, here, source);
            var plan = await MirrorPlan.MakeAsync(link, settings, change, reverses, cancellationToken)
                .ConfigureAwait(false);
            var aclsCount = settings.Acls
                ? await CountAclsAsync(link, settings, plan.Warnings, cancellationToken).ConfigureAwait(false)
                : 0;
            var executes = reverses ? parsed.GetValue(mode) : !parsed.GetValue(mode);
            if (executes)
            {
                await plan.CarryOutAsync(CancellationToken.None).ConfigureAwait(false);
            }

            var ending = !executes ? (reverses ? Preview.Ending : "nothing was changed")
                : existing is { IsPaused: true } ? $"mirror {name} is paused: run 'fastlog mirror resume {name}'"
                : $"mirror {name} is copying: 'fastlog mirror describe {name}' shows its progress";
            CommandOutput.Write(
                parsed,
                new CreatedMirror(
                    name, plan.SourceClusterId, plan.Topics, plan.Groups, aclsCount, plan.Warnings, executes)
                {
                    LeftOut = plan.LeftOut,
                    Notices = plan.Notices,
                },
                (document, writer) => Write(document, ending, writer));
            return plan.Warnings.Count > 0 ? CommandLine.WarningExitCode : 0;
        });
        return command;
    }

    private static async Task<int> CountAclsAsync(
        MirrorLink link, MirrorSettings settings, List<string> warnings, CancellationToken cancellationToken)
    {
        try
        {
            var acls = await new AclSync(link, _ => false).ReadAsync(settings.Selects, cancellationToken)
                .ConfigureAwait(false);
            return acls.Source.Count;
        }
        catch (KafkaException e)
        {
            warnings.Add($"ACLs will not be mirrored (--acls false turns ACL mirroring off): {e.Message}");
            return 0;
        }
    }

    private static void Write(CreatedMirror plan, string ending, TextWriter writer)
    {
        var table = new TextTable().Text("TOPIC").Number("PARTITIONS").Number("REPLICAS").Number("TO COPY")
            .Text("HERE");
        foreach (var topic in plan.Topics)
        {
            var fate = topic.Cut switch { null => "new", 0 => "kept", var cut => $"{cut} offset(s) truncated" };
            table.Row(topic.Name, topic.Partitions, topic.Replicas, topic.Records, fate);
        }

        table.WriteTo(writer);
        writer.WriteLine();
        writer.WriteLine($"from cluster {ShownText.Of(plan.SourceClusterId ?? "")}: {plan.Topics.Count} topic(s), "
            + $"the offsets of {plan.Groups.Count} group(s), {plan.Acls} ACL(s)");
        if (plan.LeftOut.Count > 0)
        {
            writer.WriteLine(
                $"topics left out unless --topics chooses them: {ShownText.Of(string.Join(", ", plan.LeftOut))}");
        }

        MirrorOutput.WriteWarnings(plan.Warnings.Concat(plan.Notices), writer);
        writer.WriteLine(ending);
    }

    internal sealed record CreatedMirror(
        string Name,
        string? SourceClusterId,
        List<PlannedTopic> Topics,
        List<string> Groups,
        int Acls,
        List<string> Warnings,
        bool Executed)
    {
        public required List<string> LeftOut { get; init; }

        public required List<string> Notices { get; init; }
    }
}
