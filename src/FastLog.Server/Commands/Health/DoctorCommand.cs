using System.CommandLine;
using FastLog.Cluster.Health;
using FastLog.Configs;
using FastLog.Configs.Variables;
using FastLog.Server.Commands.Serving;
using FastLog.Storage;

namespace FastLog.Server.Commands.Health;

/// <summary><c>fastlog doctor</c>: checks this machine against a broker's configuration.</summary>
internal static class DoctorCommand
{
    /// <summary>Where the package has the configuration.</summary>
    public const string InstalledFile = "/etc/fastlog/server.properties";

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var file = new Argument<string?>("server.properties")
        {
            Description = $"The broker's configuration. Default: {InstalledFile} if it exists.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var overrides = new Option<string[]>("--override")
        {
            Description = "A property that overrides the file; may be repeated.",
            HelpName = "key=value",
        };
        var (fromEnvironment, json) = (GivenConfig.FromEnvironment(), ClientCommand.Json());
        var command = new Command(
            "doctor",
            "Check kernel, limits, clock, disks, object store, listeners and certificates, and say what to change.")
        {
            file, overrides, fromEnvironment, json,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var path = parsed.GetValue(file) ?? (File.Exists(InstalledFile) ? InstalledFile : null);
            var settings = NodeSettings.Read(new(path)
            {
                Overrides = parsed.GetValue(overrides)!,
                IsFromEnvironment = parsed.GetValue(fromEnvironment),
            });
            var read = settings.WhyNotStart is { } reason
                ? throw new ConfigException(reason)
                : new BrokerConfigResult(settings.Config, settings.Warnings);
            var report = await ExamineAsync(read, path, cancellationToken).ConfigureAwait(false);
            return report.Write(parsed.GetValue(json));
        });
        return command;
    }

    /// <summary>Makes all checks; a broker may run meanwhile.</summary>
    public static async Task<CheckReport> ExamineAsync(
        BrokerConfigResult read, string? path, CancellationToken cancellationToken)
    {
        var issuers = await IssuerChecks.OfAsync(read.Config, cancellationToken).ConfigureAwait(false);
        var lake = await LakeChecks.OfAsync(read.Config, cancellationToken).ConfigureAwait(false);
        var machine = CheckReport.Of([.. Examine(read, path).Checks, .. issuers, .. lake]);
        return await StoreCheck.OfAsync(read.Config, cancellationToken).ConfigureAwait(false) is { } store
            ? CheckReport.Of([.. machine.Checks, store])
            : machine;
    }

    /// <summary>Makes the checks of this machine.</summary>
    public static CheckReport Examine(BrokerConfigResult read, string? path)
    {
        var config = read.Config;
        var directories = (config.IsBroker ? config.LogDirs : []).Prepend(config.MetadataLog.Directory);
        return CheckReport.Of(
        [
            .. read.Warnings
                .Select(warning => new HealthCheck("configuration", HealthStatus.Warning, warning))
                .DefaultIfEmpty(HealthCheck.Ok("configuration", $"{path ?? "the default configuration"} is valid")),
            .. StoredConfigsCheck.OnDisk(config, new PosixFileSystem()),
            MachineChecks.OpenFiles(OpenFilesLimit.OfProcess()),
            MachineChecks.Swap(Machine.HasSwap(), Machine.Sysctl("vm.swappiness")),
            .. MachineChecks.KernelLimits(config, Machine.Sysctl),
            MachineChecks.Clock(Machine.IsClockSynchronized()),
            .. directories.Select(Path.GetFullPath).Distinct().SelectMany(ExamineDisk).OfType<HealthCheck>(),
            .. config is { JournalDirectory: { Length: > 0 } journal, CommitJournalBytes: > 0 }
                ? ExamineJournal(Path.GetFullPath(journal), config).OfType<HealthCheck>()
                : [],
            .. config.Listeners.Union(config.ControllerListeners)
                .Select(listener => MachineChecks.Listener(listener, config, Machine.IsPortInUse(listener.Port))),
            .. config.HttpListeners
                .Select(endPoint => MachineChecks.HttpListener(endPoint, config, Machine.IsPortInUse(endPoint.Port))),
            .. SasCheck.Of(config, TimeProvider.System.GetUtcNow()),
            .. CertificateChecks.Of(config, TimeProvider.System.GetUtcNow()),
        ]);
    }

    private static HealthCheck?[] ExamineJournal(string folder, BrokerConfig config)
    {
        if (!Directory.Exists(folder))
        {
            const string Advice =
                "Mount or repair the journal's device, or remove log.flush.journal.dir. The broker does not create "
                + "this directory itself.";
            return [HealthCheck.Failed(
                "journal", $"log.flush.journal.dir {folder} does not exist or cannot be accessed", Advice)];
        }

        var device = Machine.DeviceOf(folder);
        var shared = config.LogDirs.FirstOrDefault(path => device is not null && Machine.DeviceOf(path) == device);
        return
        [
            MachineChecks.JournalDevice(folder, shared),
            .. ExamineDisk(
                folder, space => new JournalHealth(folder, null, space.TotalBytes, space.UsableBytes).Check()),
        ];
    }

    private static HealthCheck?[] ExamineDisk(string directory) => ExamineDisk(
        directory,
        space => new DirectoryHealth(directory, Online: true, space.TotalBytes, space.UsableBytes).CheckSpace());

    private static HealthCheck?[] ExamineDisk(string directory, Func<DiskSpace, HealthCheck?> checkSpace)
    {
        // A directory that the broker has yet to make will be on the disk of the nearest one above it.
        var existing = directory;
        while (!Path.Exists(existing))
        {
            existing = Path.GetDirectoryName(existing)!;
        }

        try
        {
            var files = new PosixFileSystem();
            FormatFile.Check(files, directory);
            var path = Path.Combine(existing, $"fastlog-doctor-{Guid.NewGuid():N}.tmp");
            using var probe = files.Open(path, FileOpenMode.CreateOrTruncate);
            // Deleted while it is open, so that not even a kill leaves it behind.
            files.DeleteFile(path);
            return
            [
                Machine.MountOf(probe) is { } mount ? MachineChecks.FileSystem(directory, mount) : null,
                checkSpace(files.SpaceOf(existing)),
                MachineChecks.SyncTime(directory, Machine.MeasureSyncs(probe)),
            ];
        }
        catch (IOException e)
        {
            var advice = e is DiskException
                ? $"The broker must be able to write to {directory}. Run this check as the broker's user."
                : null;
            return [new HealthCheck("log-directories", HealthStatus.Failed, e.Message, advice)];
        }
    }
}
