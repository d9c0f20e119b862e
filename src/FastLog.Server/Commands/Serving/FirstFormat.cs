using FastLog.Cluster;
using FastLog.Configs;
using FastLog.Configs.Variables;
using FastLog.Records;
using FastLog.Security.Authentication.Scram;
using FastLog.Storage;

namespace FastLog.Server.Commands.Serving;

/// <summary>Formats the empty log directories of a node whose variables name first users or controllers. Without
/// those, a node formats them by itself.</summary>
internal static class FirstFormat
{
    /// <exception cref="ConfigException">The variables contradict the configuration.</exception>
    /// <exception cref="IOException">The disk fails.</exception>
    public static void Apply(BrokerConfig config, FirstStart first)
    {
        var files = new PosixFileSystem();

        // Only controllers write a cluster's first records. A node with an identity has had its first start.
        if (first is { InitialControllers: null, ScramUsers.Count: 0 } || !config.IsController
            || (config.ClusterId is null && !config.Quorum.IsOfOne)
            || config.LogDirs.Prepend(config.MetadataLog.Directory)
                .Any(directory => files.FileExists(Path.Combine(directory, "meta.properties"))))
        {
            return;
        }

        var voters = config.Quorum.Voters.Count > 0 ? InitialVoters.Unsaid
            : first.InitialControllers is not null ? InitialVoters.Listed
            : config.Quorum.IsOfOne && config.AdvertisedControllerListeners.Count > 0 ? InitialVoters.Standalone
            : InitialVoters.OfRunningQuorum;
        var format = new StorageFormat
        {
            Config = config,
            ClusterId = config.ClusterId ?? UuidText.Format(StorageFormatter.NewId()),
            Voters = voters,
            Controllers = voters == InitialVoters.Listed ? ControllersIn(first.InitialControllers!) : [],
            ScramUsers = [.. first.ScramUsers.Select(Hashed)],
        };
        StorageFormatter.Format(format, files, TimeProvider.System);
    }

    private static IReadOnlyList<InitialController> ControllersIn(string list)
    {
        try
        {
            return InitialController.ParseList(list);
        }
        catch (FormatException e)
        {
            throw new ConfigException($"FASTLOG_INITIAL_CONTROLLERS or KAFKA_INITIAL_CONTROLLERS: {e.Message}", e);
        }
    }

    private static ScramBootstrapUser Hashed(FirstUser user)
    {
        var (mechanism, salt) = (ScramMechanism.Of(user.Mechanism)!, ScramSalt.Draw());
        return new ScramBootstrapUser(
            user.Name,
            mechanism,
            ScramCredential.FromPassword(mechanism, user.Password.Value, salt, ScramMechanism.IterationsMin));
    }
}
