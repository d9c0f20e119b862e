using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Snapshots;

/// <summary>Declares the fields of manifests and their lists.</summary>
internal static class ManifestFields
{
    public static Field Required(int id, string name, IcebergType type) => new(id, name, type, IsRequired: true);

    public static Field Optional(int id, string name, IcebergType type) => new(id, name, type, IsRequired: false);

    public static StructType Struct(params Field[] fields) => new(fields);

    public static ListType ListOf(int elementId, IcebergType type) => new(Required(elementId, "element", type));

    /// <summary>A map from the ids of a table's columns to one of their metrics.</summary>
    public static MapType ByColumn(int keyId, int valueId, IcebergType type) =>
        new(Required(keyId, "key", PrimitiveType.Int), Required(valueId, "value", type));
}
