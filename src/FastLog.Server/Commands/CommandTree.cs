using System.CommandLine;
using FastLog.Server.Commands.Acls;
using FastLog.Server.Commands.Bench;
using FastLog.Server.Commands.Debugging;
using FastLog.Server.Commands.Health;
using FastLog.Server.Commands.Mirrors;
using FastLog.Server.Commands.Output;
using FastLog.Server.Commands.Profiles;
using FastLog.Server.Commands.Quotas;
using FastLog.Server.Commands.Schemas;
using FastLog.Server.Commands.Scripts;
using FastLog.Server.Commands.Serving;
using FastLog.Server.Commands.Share;
using FastLog.Server.Commands.Shell;
using FastLog.Server.Commands.Storage;
using FastLog.Server.Commands.Tables;
using FastLog.Server.Commands.Teams;
using FastLog.Server.Commands.Tls;
using FastLog.Server.Commands.Top;
using FastLog.Server.Commands.Transactions;
using FastLog.Server.Commands.Users;
using LoadCommands = FastLog.Load.Commands.LoadCommands;

namespace FastLog.Server.Commands;

/// <summary>All commands of <c>fastlog</c>. Help, man pages and completion are made from this tree.</summary>
internal static class CommandTree
{
    /// <summary>The tree with <c>fastlog server</c> alone.</summary>
    public static RootCommand OfServer()
    {
        var root = new RootCommand(
            "FastLog: a log broker that speaks the Kafka protocol and acknowledges writes only when they are on disk.")
        {
            ServerCommand.Create(),
        };
        ExitCodeHelp.AddTo(root);
        return root;
    }

    /// <summary>The whole tree.</summary>
    public static RootCommand Create()
    {
        var root = OfServer();
        root.Add(TopicCommand.Create());
        root.Add(ConfigCommand.Create());
        root.Add(QuotaCommand.Create());
        root.Add(ProduceCommand.Create());
        root.Add(ConsumeCommand.Create());
        root.Add(SchemaCommand.Create());
        root.Add(GroupCommand.Create());
        root.Add(ShareCommand.Create());
        root.Add(TransactionCommand.Create());
        root.Add(ClusterCommand.Create());
        root.Add(TopCommand.Create());
        root.Add(TroubleCommand.Create());
        root.Add(ApplyCommand.Create());
        root.Add(ExportCommand.Create());
        root.Add(MirrorCommand.Create());
        root.Add(TableCommand.Create());
        root.Add(AclCommand.Create());
        root.Add(HistoryCommand.Create());
        root.Add(StorageCommand.Create());
        root.Add(TlsCommand.Create());
        root.Add(UserCommand.Create());
        root.Add(TokenCommand.Create());
        root.Add(LogDirsCommand.Create());
        root.Add(LogCommand.Create());
        var bench = LoadCommands.Bench();
        bench.Add(LocalNodesCommand.Create());
        root.Add(bench);
        root.Add(DoctorCommand.Create());
        root.Add(BundleCommand.Create());
        root.Add(ProfileCommand.Create());
        root.Add(CompletionCommand.Create());
        root.Add(ManPages.CreateCommand());
        root.Add(KafkaScripts.CreateCommand());
        root.Add(HelpCommands.Version(root));
        root.Add(HelpCommands.Help());
        foreach (var command in Walk(root))
        {
            OutputOption.AddTo(command);
            ProfileOption.AddTo(command);
            if (command.Name == "list")
            {
                command.Aliases.Add("ls");
            }
        }

        return root;
    }

    /// <summary>A command and all below it that are not hidden.</summary>
    public static IEnumerable<Command> Walk(Command command) =>
        command.Subcommands.Where(subcommand => !subcommand.Hidden).SelectMany(Walk).Prepend(command);

    /// <summary>The words that call a command, such as "fastlog topic list".</summary>
    public static string PathOf(Command command) =>
        command.Parents.FirstOrDefault() is Command parent ? $"{PathOf(parent)} {command.Name}" : "fastlog";

    /// <summary>The value that the command line itself gives an option; null for a default, or no such
    /// option.</summary>
    public static string? Given(this ParseResult parsed, string optionName) =>
        parsed.CommandResult.Command.Options.FirstOrDefault(option => option.Name == optionName) is { } found
        && parsed.GetResult(found) is { Implicit: false, Tokens: [.., var last] }
            ? last.Value
            : null;
}
