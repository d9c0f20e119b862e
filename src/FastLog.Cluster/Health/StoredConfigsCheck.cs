using FastLog.Cluster.Node;
using FastLog.Cluster.Recovery;
using FastLog.Configs;
using FastLog.Configs.Stored;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Raft.Log;
using FastLog.Records;
using FastLog.Security.Properties;
using FastLog.Storage;

namespace FastLog.Cluster.Health;

/// <summary>What health checks say of stored configs that are not in force.</summary>
public static class StoredConfigsCheck
{
    public const string Name = "stored-configs";

    private const int ProblemsShownMax = 20;
    private const string Advice =
        "Correct or remove it with 'fastlog config set', 'fastlog config delete' or 'fastlog quota'.";

    public static HealthCheck Of(string problem) => HealthCheck.Warning(Name, problem, Advice);

    /// <summary>One line for each key and problem, however many topics have it.</summary>
    public static List<string> ProblemsOf(IEnumerable<(string Owner, UnusableConfig Config)> found)
    {
        // An unknown key harms nothing, so it must not push another out of the list.
        List<string> problems =
        [
            .. from one in found
               orderby one.Config.Reason == UnusableConfig.UnknownKey
               group Quoted.Plain(one.Owner) by (one.Config.Name, one.Config.Problem) into owners
               let named = HealthCheck.Some(owners.Order(StringComparer.Ordinal).ToList())
               select $"{Quoted.Plain(owners.Key.Name)} of {named}: {owners.Key.Problem}",
        ];
        return problems.Count <= ProblemsShownMax
            ? problems
            : [.. problems[..ProblemsShownMax], $"{problems.Count - ProblemsShownMax} more values are not in force"];
    }

    /// <summary>The checks of a node that has this configuration in force.</summary>
    public static IEnumerable<HealthCheck> In(BrokerConfig config, MetadataImage image) =>
        ProblemsOf(UnusableConfigs.OfBroker(config).Concat(UnusableConfigs.OfOthers(image))).Select(Of);

    /// <summary>The checks of a node's metadata log, which is read and not changed. The node may run.</summary>
    public static List<HealthCheck> OnDisk(BrokerConfig given, IFileSystem files)
    {
        List<IMetadataRecord> records = [];
        try
        {
            var log = new UnopenedLog(files, value => records.Add(MetadataCodec.Decode(value.ToArray())))
            {
                ReadsAll = true,
            };
            log.ReadLog(LogDirectories.FullPath(given.MetadataLog.Directory));
        }
        catch (Exception e) when (e is IOException or RecordFormatException or ProtocolException)
        {
            return
            [
                HealthCheck.Warning(
                    Name,
                    $"the metadata log cannot be read: {e.Message}",
                    "Run this check as the broker's user. 'fastlog log verify' looks for damage."),
            ];
        }

        var read = new RecoveredImage(clusterId: "", given.NodeId);
        read.Replay(records, formatted: null);
        var config = new LiveBrokerConfig(given).In(read.Image);
        List<HealthCheck> checks = [.. In(config, read.Image)];
        if (config.IsBroker && StoredBrokerConfig.WhyNotStart(config) is { } reason)
        {
            checks.Insert(0, new HealthCheck(Name, HealthStatus.Failed, $"the broker will not start, since {reason}"));
        }

        return checks;
    }
}
