using System.CommandLine;
using FastLog.Client;
using FastLog.Operations.Mirrors;
using FastLog.Protocol;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Mirrors;

/// <summary><c>fastlog mirror</c>: copies of other clusters.</summary>
internal static class MirrorCommand
{
    private const string NameArgument = "mirror";
    private const int AnswerTimeoutMs = 15_000;

    /// <summary>The command with its subcommands.</summary>
    public static Command Create() => new(
        "mirror", "Mirror another cluster's topics with the same offsets, and migrate or fail over to this cluster.")
    {
        CreateMirrorCommand.Create(),
        List(),
        Describe(),
        Update(),
        Change("pause", "Pause a mirror until it is resumed.", MirrorAction.Pause, "paused"),
        Change("resume", "Resume copying, and retry failed partitions.", MirrorAction.Resume, "resumed"),
        VerifyMirrorCommand.Create(),
        SwitchCommands.Promote(),
        SwitchCommands.Failover(),
        CreateMirrorCommand.Reverse(),
        Change(
            "delete",
            "Delete a mirror whose topics are all promoted, failed over or deleted.",
            MirrorAction.Delete,
            "deleted"),
    };

    /// <summary>A subcommand about one mirror.</summary>
    public static Command Named(string verb, string description, params Option[] options)
    {
        var command = new Command(verb, description)
        {
            new Argument<string>(NameArgument) { Description = "The name of the mirror." },
        };
        Array.ForEach([.. options, ClientCommand.BootstrapServer(), ClientCommand.Json()], command.Add);
        return command;
    }

    /// <summary>The mirror that such a command names.</summary>
    public static string NameIn(ParseResult parsed) => parsed.GetRequiredValue<string>(NameArgument);

    /// <summary><c>--topic</c>.</summary>
    public static Option<string[]> Topics(string description = "Only this topic; may be repeated. Default: all.") =>
        new("--topic", "-t") { Description = description, HelpName = "TOPIC" };

    /// <summary>A client that soon says what it cannot get.</summary>
    public static AdminClient Connect(ClientOptions options) => new(options with { ApiTimeoutMs = AnswerTimeoutMs });

    private static Command List()
    {
        var command = new Command("list", "List the mirrors with their state and lag.")
        {
            ClientCommand.BootstrapServer(), ClientCommand.Json(),
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var listing = await admin.ListMirrorsAsync(cancellationToken).ConfigureAwait(false);
            var mirrors = listing.Mirrors.Select(MirrorStatus.Of).ToList();
            CommandOutput.Write(parsed, mirrors, (rows, writer) => MirrorOutput.WriteTable("MIRROR", rows, writer));
        });
        return command;
    }

    private static Command Describe()
    {
        var topics = Topics("Show the partitions of this topic; may be repeated.");
        var command = Named("describe", "Show a mirror's settings, topics, lag and problems.", topics);
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var mirror = await admin.DescribeMirrorAsync(NameIn(parsed), cancellationToken).ConfigureAwait(false);
            var names = parsed.GetValue(topics) ?? [];
            var document = new MirrorDocument(mirror, MirrorSwitch.Choose(mirror, names));
            CommandOutput.Write(
                parsed, document, (shown, writer) => MirrorOutput.Write(shown, names.Length > 0, writer));
        });
        return command;
    }

    private static Command Update()
    {
        var options = new MirrorOptions(needsSource: false);
        var command = Named(
            "update", "Change a mirror's settings. Those that are not given keep their values.", options.All);
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            var mirror = await admin.DescribeMirrorAsync(NameIn(parsed), cancellationToken).ConfigureAwait(false);
            var (_, change) = options.Read(parsed, mirror);
            await admin.AlterMirrorAsync(mirror.Name, change, cancellationToken).ConfigureAwait(false);
            PrintDone(parsed, "updated");
        });
        return command;
    }

    private static Command Change(string verb, string description, MirrorAction action, string done)
    {
        var command = Named(verb, description);
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await using var admin = ClientCommand.Connect(parsed);
            await admin.AlterMirrorAsync(NameIn(parsed), new(action), cancellationToken).ConfigureAwait(false);
            PrintDone(parsed, done);
        });
        return command;
    }

    private static void PrintDone(ParseResult parsed, string done) => CommandOutput.Write(
        parsed,
        new Done(NameIn(parsed), done),
        (result, writer) => writer.WriteLine($"{done} mirror {result.Name}"));
}
