using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Snapshots;

/// <summary>
/// A record of a manifest or a manifest list. Its values are found by field id, because engines differ in the names
/// and the order of the fields. Avro's int is read as a long, and Iceberg's map is a list of records.
/// </summary>
internal sealed class AvroRecord
{
    private readonly Dictionary<int, object?> _values = [];

    public object? this[int fieldId]
    {
        get => _values.GetValueOrDefault(fieldId);
        set => _values[fieldId] = value;
    }

    public object? this[Field key]
    {
        get => this[key.Id];
        set => this[key.Id] = value;
    }

    public T Required<T>(int fieldId) => this[fieldId] is T value ? value : throw Invalid(fieldId);

    public T Required<T>(Field field) => Required<T>(field.Id);

    public T? Optional<T>(Field field) => this[field] is null ? default : Required<T>(field);

    /// <summary>The items of a list of records, or null if it is missing.</summary>
    public List<AvroRecord>? Records(Field field) =>
        Optional<List<object?>>(field)?.ConvertAll(item => item as AvroRecord ?? throw Invalid(field.Id));

    private static InvalidDataException Invalid(int fieldId) => new($"A record has no valid field {fieldId}.");
}
