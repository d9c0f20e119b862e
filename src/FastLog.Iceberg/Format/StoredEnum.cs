using System.Text.Json;
using System.Text.Json.Serialization;

namespace FastLog.Iceberg.Format;

/// <summary>Stores a value by its name, such as "noRoom". A number could mean another value in a later release.
/// </summary>
internal sealed class StoredEnum<T>()
    : JsonStringEnumConverter<T>(JsonNamingPolicy.CamelCase, allowIntegerValues: false)
    where T : struct, Enum;
