using System.Text;

namespace FastLog.Iceberg.Values;

/// <summary>What a row says of its value's schema. The texts are in UTF-8, and null where there is none.</summary>
public sealed class SchemaLabel(string? name, SchemaOrigin origin)
{
    public byte[]? Name { get; } = name is null ? null : Encoding.UTF8.GetBytes(name);

    public int? Id { get; } = origin.Id;

    public byte[]? Guid { get; } = origin.Guid is { } guid ? Encoding.UTF8.GetBytes($"{guid}") : null;
}

/// <summary>How a schema was found. It is bare if a table's options name it, and not the values.</summary>
public readonly record struct SchemaOrigin(int? Id, Guid? Guid = null, bool IsBare = false);
