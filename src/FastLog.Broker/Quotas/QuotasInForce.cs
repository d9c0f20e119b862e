using FastLog.Cluster.Node;
using FastLog.Metadata.Images;
using FastLog.Security.Quotas;

namespace FastLog.Broker.Quotas;

/// <summary>The quotas of the newest metadata. The thread that applies the metadata changes the table, so that no
/// request waits for that. Thread-safe.</summary>
public sealed class QuotasInForce
{
    private volatile QuotaTable _table = QuotaTable.Empty;

    public QuotasInForce(MetadataPublisher metadata) => SecurityChange.Follow(metadata, Follow);

    /// <summary>Another object only when a quota has changed.</summary>
    public QuotaTable Table => _table;

    private void Follow(SecurityChange change) =>
        _table = change.Quotas.Aggregate(_table, (table, one) => table.With(one.Entity, one.Key, one.Value));
}
