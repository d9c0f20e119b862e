using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using FastLog.Cluster;
using FastLog.Metadata.Images;
using FastLog.Records;
using FastLog.Storage;

namespace FastLog.Server.Commands.Storage;

/// <summary><c>fastlog storage format</c>: gives log directories the identity of a node and its cluster.</summary>
internal static class FormatCommand
{
    /// <summary>The command.</summary>
    /// <param name="write">Says what was done, where that is to be in other words.</param>
    public static Command Create(Action<StorageFormat, IReadOnlyList<FormattedDirectory>>? write = null)
    {
        var clusterId = new Option<string>("--cluster-id", "-t")
        {
            Description = "The cluster's id, the same on all of its nodes; fastlog storage random-uuid generates one.",
            HelpName = "ID",
            Required = true,
        };
        var file = StorageCommand.ConfigFile();
        var standalone = new Option<bool>("--standalone", "-s")
        {
            Description = "Make this controller the only initial voter; others can be added later.",
        };
        var controllers = new Option<string?>("--initial-controllers", "-I")
        {
            Description = "Make these controllers the initial voters; use the same list on all nodes.",
            HelpName = "ID@HOST:PORT:DIRECTORYID,...",
        };
        var noControllers = new Option<bool>("--no-initial-controllers", "-N")
        {
            Description = "This controller joins an existing quorum, and can be added as a voter later.",
        };
        var ignoreFormatted = new Option<bool>("--ignore-formatted", "-g")
        {
            Description = "Skip directories that are already formatted. Without it, they are an error.",
        };
        var release = new Option<string?>("--release-version", "-r")
        {
            Description = "The Kafka release whose feature levels the cluster starts with. Default: "
                + $"{ReleaseVersion.NameOf(FeatureLevels.InitialMetadataVersion)}.",
            HelpName = "VERSION",
        };
        var features = new Option<string[]>("--feature", "-f")
        {
            Description = "The level of one feature; may be repeated.",
            HelpName = "NAME=LEVEL",
            DefaultValueFactory = _ => [],
        };
        var scram = new Option<string[]>("--add-scram", "-S")
        {
            Description = "An initial SCRAM user and password; may be repeated.",
            HelpName = "SCRAM-SHA-256=[name=NAME,password=PASSWORD]",
            DefaultValueFactory = _ => [],
        };
        var replaceEmpty = new Option<bool>("--replace-empty")
        {
            Description = "Format the directories of a stopped single node of another cluster anew, if it has no "
                + "topics, users, ACLs, quotas or dynamic configs. Refuse a directory that holds other data.",
        };
        var dryRun = new Option<bool>("--dry-run") { Description = "Show what would be formatted without doing it." };
        var command = new Command("format", "Format the log directories of a node for a cluster.")
        {
            clusterId, file, standalone, controllers, noControllers, ignoreFormatted, release, features, scram,
        };

        // kafka-storage has neither option, and no words for what they do.
        if (write is null)
        {
            command.Add(replaceEmpty);
            command.Add(dryRun);
        }

        command.Validators.Add(result =>
        {
            if (VotersIn(result).Count() > 1)
            {
                result.AddError("specify only one of --standalone, --initial-controllers and --no-initial-controllers");
            }
        });
        command.SetRun((parsed, _) =>
        {
            var format = new StorageFormat
            {
                Config = StorageCommand.Read(parsed.GetRequiredValue(file)),
                ClusterId = CheckId(parsed.GetRequiredValue(clusterId)),
                Voters = VotersIn(parsed.CommandResult).FirstOrDefault(InitialVoters.Unsaid),
                Controllers = parsed.GetValue(controllers) is { } list ? InitialController.ParseList(list) : [],
                Release = parsed.GetValue(release),
                Features = parsed.GetValue(features)!.Select(ParseFeature).ToDictionary(),
                ScramUsers = [.. parsed.GetValue(scram)!.Select(ScramArgument.Parse)],
                IgnoresFormatted = parsed.GetValue(ignoreFormatted),
                ReplacesEmpty = parsed.GetValue(replaceEmpty),
                IsDryRun = parsed.GetValue(dryRun),
            };
            (write ?? Write)(format, StorageFormatter.Format(format, new PosixFileSystem(), TimeProvider.System));
            return Task.FromResult(0);
        });
        return command;

        IEnumerable<InitialVoters> VotersIn(CommandResult result)
        {
            if (result.GetValue(standalone))
            {
                yield return InitialVoters.Standalone;
            }

            if (result.GetValue(controllers) is not null)
            {
                yield return InitialVoters.Listed;
            }

            if (result.GetValue(noControllers))
            {
                yield return InitialVoters.OfRunningQuorum;
            }
        }
    }

    private static void Write(StorageFormat format, IReadOnlyList<FormattedDirectory> formatted)
    {
        if (formatted.Count == 0)
        {
            Console.WriteLine("all log directories are already formatted");
        }

        foreach (var directory in formatted)
        {
            Console.WriteLine(
                (format.IsDryRun
                    ? $"would format {directory.Path}"
                    : $"formatted {directory.Path}, directory {UuidText.Format(directory.DirectoryId)}")
                + (directory.HoldsMetadata ? ", for the metadata log" : "")
                + (directory.ReplacesEmpty ? ", in place of a single node without topics" : ""));
        }
    }

    private static string CheckId(
        string text) => text.Length > 0 && !text.Any(c => char.IsWhiteSpace(c) || char.IsControl(c))
        ? text
        : throw new FormatException(
            $"--cluster-id '{text}': not a valid id (expected one word, such as "
            + $"{UuidText.Format(StorageFormatter.NewId())})");

    private static KeyValuePair<string, short> ParseFeature(string text)
    {
        var (name, level) = KeyValueText.Parse(text, "--feature");
        return short.TryParse(level, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? new(name, number)
            : throw new FormatException($"--feature {text}: {level} is not a level");
    }
}
