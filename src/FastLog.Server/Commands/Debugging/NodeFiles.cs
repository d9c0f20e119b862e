using System.Collections;
using System.Globalization;
using System.Runtime.InteropServices;
using FastLog.Configs;
using FastLog.Configs.Variables;
using FastLog.Server.Commands.Health;
using FastLog.Server.Commands.Shell;
using FastLog.Server.Commands.Storage;
using FastLog.Storage;

namespace FastLog.Server.Commands.Debugging;

/// <summary>What a bundle has of this machine: the configuration, the checks of <c>doctor</c>, and the names of the
/// files in the log directories. None of it needs a running broker.</summary>
internal static class NodeFiles
{
    private const int ListedFilesMax = 100_000;

    /// <summary>Adds them.</summary>
    /// <returns>The node's configuration; null if it cannot be used.</returns>
    public static async Task<BrokerConfig?> AddAsync(Bundle bundle, string? path)
    {
        bundle.Redaction.Learn(Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
            .Select(variable => KeyValuePair.Create((string)variable.Key, variable.Value as string ?? "")));
        await bundle.Add("machine.txt", DescribeMachine).ConfigureAwait(false);

        path ??= File.Exists(DoctorCommand.InstalledFile) ? DoctorCommand.InstalledFile : null;
        await bundle.Add("server.properties", () =>
        {
            var properties = path is null ? ServerProperties.Empty : ServerProperties.ReadFile(path);
            bundle.Redaction.Learn(properties.Values);
            return Redaction.Show(properties.Values);
        }).ConfigureAwait(false);

        NodeSettings? settings = null;
        await bundle.Add("settings.properties", () =>
        {
            settings = NodeSettings.Read(new(path));
            return ShowSettings(settings.Config.Values, bundle.Redaction);
        }).ConfigureAwait(false);

        if (settings is var (config, warnings))
        {
            await bundle.AddAsync("doctor.json", () => DoctorCommand.ExamineAsync(new(config, warnings), path, default))
                .ConfigureAwait(false);
            await bundle.Add("storage.json", () => StorageInfo.Read(config, new PosixFileSystem()))
                .ConfigureAwait(false);
            await bundle.Add("files.txt", () => ListFiles(config)).ConfigureAwait(false);
        }

        return settings?.Config;
    }

    // The file together with variables, config providers and JAAS files, whose secrets only this reading knows.
    private static string ShowSettings(BrokerConfigValues values, Redaction redaction)
    {
        Dictionary<string, string> shown = [];
        foreach (var name in BrokerConfigDefinitions.All.Select(key => key.Name).Where(values.IsSet)
            .Concat(values.NamesOfListeners))
        {
            shown[name] = values.Get(name).Value ?? "";
            if (values.IsSecret(BrokerConfigDefinitions.Find(name)!))
            {
                redaction.Learn(shown[name]);
                shown[name] = Redaction.Hidden;
            }
        }

        return Redaction.Show(shown);
    }

    private static string DescribeMachine() => string.Create(
        CultureInfo.InvariantCulture,
        $"""
        FastLog {HelpCommands.ProgramVersion} on {RuntimeInformation.FrameworkDescription}
        {Environment.MachineName}: {RuntimeInformation.OSDescription}, {RuntimeInformation.OSArchitecture}
        time: {DateTime.UtcNow:u}
        processors: {Environment.ProcessorCount}
        load: {File.ReadAllText("/proc/loadavg")}
        {File.ReadAllText("/proc/meminfo")}
        """);

    private static string ListFiles(BrokerConfig config) => string.Concat(
        config.LogDirs.Prepend(config.MetadataLog.Directory).Distinct().Where(Directory.Exists)
            .SelectMany(directory => new DirectoryInfo(directory)
                .EnumerateFiles("*", new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = 0 }))
            .Take(ListedFilesMax)
            .Where(file => file.Exists)
            .OrderBy(file => file.FullName, StringComparer.Ordinal)
            .Select(file => string.Create(
                CultureInfo.InvariantCulture, $"{file.Length,12} {file.LastWriteTimeUtc:u} {file.FullName}\n"))
            .Prepend($"This list has at most {ListedFilesMax} files.\n"));
}
