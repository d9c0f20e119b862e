using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Quotas;

namespace FastLog.Metadata.Images;

/// <summary>The quotas in force: a function of the metadata, read anew only when records of its kind have changed.
/// Thread-safe.</summary>
public sealed class LiveQuotas
{
    private Remembered _last = new(KeptRecords.None, QuotaTable.Empty);

    /// <summary>The quotas that an image has.</summary>
    public QuotaTable In(MetadataImage image)
    {
        ArgumentNullException.ThrowIfNull(image);
        var last = Volatile.Read(ref _last);
        if (!ReferenceEquals(last.Kept, image.Kept))
        {
            last = new Remembered(image.Kept, Read(image));
            Volatile.Write(ref _last, last);
        }

        return last.Table;
    }

    /// <summary>Reads them from the records.</summary>
    internal static QuotaTable Read(MetadataImage image) =>
        new(
            from record in image.Kept.Values.OfType<ClientQuotaRecord>()
            let entity = EntityOf(record)
            where entity is not null
            // Kafka stores infinity and NaN, and limits nobody by them. JSON has no such numbers.
            select (entity.Value, record.Key, double.IsFinite(record.Value) ? record.Value : double.MaxValue));

    // Nobody stores another entity; what a later version may have written does not hold here.
    private static QuotaEntity? EntityOf(ClientQuotaRecord record) =>
        QuotaEntity.TryRead(record.Entity.Select(part => (part.EntityType, part.EntityName)), out var entity) is null
            ? entity
            : null;

    private sealed record Remembered(IReadOnlyDictionary<string, IMetadataRecord> Kept, QuotaTable Table);
}
