using FastLog.Protocol.Messages;
using FastLog.Security.Quotas;

namespace FastLog.Metadata.Images;

/// <summary>The quotas in force: a function of the metadata, read anew only when records about security have
/// changed. Thread-safe.</summary>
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
            last = new Remembered(image.Kept, new QuotaTable(AllIn(image)));
            Volatile.Write(ref _last, last);
        }

        return last.Table;
    }

    /// <summary>Reads them from the records.</summary>
    internal static IEnumerable<(QuotaEntity Entity, string Key, double Value)> AllIn(MetadataImage image) =>
        from record in image.Kept.Quotas
        let entity = EntityOf(record)
        where entity is not null
        select (entity.Value, record.Key, ValueOf(record));

    /// <summary>The value that a record would replace, or null.</summary>
    internal static double? FindReplaced(MetadataImage image, ClientQuotaRecord record) =>
        image.Kept.Find(KeptRecords.KeyOf(record)!) is ClientQuotaRecord known ? ValueOf(known) : null;

    /// <summary>The quotas that are set, and with null those that are removed.</summary>
    public static IEnumerable<(QuotaEntity Entity, string Key, double? Value)> ChangesIn(MetadataDelta delta) =>
        from change in delta.ChangesOf<ClientQuotaRecord>()
        let record = change.After ?? change.Before
        let entity = EntityOf(record)
        where entity is not null
        select (entity.Value, record.Key, change.After is null ? (double?)null : ValueOf(record));

    // Kafka stores infinity and NaN, and limits nobody by them. JSON has no such numbers.
    private static double ValueOf(ClientQuotaRecord record) =>
        double.IsFinite(record.Value) ? record.Value : double.MaxValue;

    // Nobody stores another entity; what a later version may have written does not hold here.
    private static QuotaEntity? EntityOf(ClientQuotaRecord record) =>
        QuotaEntity.TryRead(record.Entity.Select(part => (part.EntityType, part.EntityName)), out var entity) is null
            ? entity
            : null;

    private sealed record Remembered(KeptRecords Kept, QuotaTable Table);
}
