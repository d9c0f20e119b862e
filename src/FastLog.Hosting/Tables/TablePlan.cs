using FastLog.Configs;
using FastLog.Iceberg.State;
using FastLog.Metadata.Images;

namespace FastLog.Hosting.Tables;

/// <summary>What a broker is to do about tables. When this changes, its work on them starts again.</summary>
/// <param name="LedgerId">The id of the topic that holds the tables' state.</param>
/// <param name="IsAlone">Whether it is the only node, and so connects to itself within the process.</param>
/// <param name="Config">The settings, with the warehouse filled in.</param>
internal sealed record TablePlan(Guid LedgerId, bool IsAlone, IcebergConfig Config)
{
    private static readonly Lazy<string[]> Mounts = new(Environment.GetLogicalDrives);

    /// <summary>Whether the tables have a place.</summary>
    public bool HasLake => Config.Catalog is not null || Config.WarehouseUrl is not null;

    /// <summary>The plan; null for a cluster that never had a table.</summary>
    public static TablePlan? For(BrokerConfig config, MetadataImage image, bool isActiveController)
    {
        if (image.FindTopic(TableLedger.Topic) is not { } ledger)
        {
            return null;
        }

        // The tables of a copy still belong to the original cluster, whose new files would look like orphans here.
        var claim = image.FindConfigs(ConfigResource.AllBrokers).GetValueOrDefault(TieringConfig.ClaimKey);
        var isCopy = ledger.Mirror is { IsCopying: true } || StoreClaim.Parse(claim) == StoreClaim.ReadOnly;
        var given = config.Iceberg;
        return new TablePlan(ledger.Id, isActiveController && image.Brokers.Length == 1, given with
        {
            IsWriter = given.IsWriter && !isCopy,
            WarehouseUrl = given is { Catalog: null, WarehouseUrl: null }
                ? DefaultWarehouse.Find(config, image.Brokers.Length, Mounts.Value)
                : given.WarehouseUrl,
        });
    }
}
