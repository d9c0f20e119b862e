using System.CommandLine;
using FastLog.Cluster;
using FastLog.Metadata.Images;
using FastLog.Server.Commands.Storage;

namespace FastLog.Server.Commands.Scripts;

/// <summary><c>kafka-storage</c>: the commands of <c>fastlog storage</c>, which have its options already.</summary>
internal static class StorageScript
{
    /// <summary>Makes a command this script.</summary>
    public static void AddTo(Command command)
    {
        command.Add(FormatCommand.Create(Write));
        command.Add(StorageCommand.RandomUuid());
    }

    private static void Write(StorageFormat format, IReadOnlyList<FormattedDirectory> formatted)
    {
        if (formatted.Count == 0)
        {
            Console.WriteLine("All of the log directories are already formatted.");
        }

        var level = format.Features.TryGetValue("metadata.version", out var given) ? given
            : format.Release is { } release ? ReleaseVersion.Parse(release)
            : FeatureLevels.InitialMetadataVersion;
        var isVoter = format.Voters == InitialVoters.Standalone
            || format.Controllers.Any(controller => controller.NodeId == format.Config.NodeId);
        foreach (var directory in formatted)
        {
            var kind = !directory.HoldsMetadata ? "data"
                : format.Voters == InitialVoters.Unsaid ? "metadata"
                : isVoter ? "dynamic metadata voter"
                : "dynamic metadata";
            Console.WriteLine(
                $"Formatting {kind} directory {directory.Path} with metadata.version {ReleaseVersion.NameOf(level)}.");
        }
    }
}
