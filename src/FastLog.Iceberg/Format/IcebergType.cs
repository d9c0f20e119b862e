namespace FastLog.Iceberg.Format;

/// <summary>A type of format version 2. Two types are equal if all their fields are, ids included.</summary>
public abstract record IcebergType
{
    /// <summary>A struct's fields, a list's element, or a map's key and value.</summary>
    public abstract IReadOnlyList<Field> Children { get; }

    /// <summary>The fields at every depth, each before its own children.</summary>
    public IEnumerable<Field> Descendants => Children.SelectMany(child => child.Type.Descendants.Prepend(child));

    public abstract IcebergType WithChildren(IReadOnlyList<Field> children);
}

/// <summary>A column, or a part of one. Readers match it by its id, which is 0 until a table has the field.</summary>
public sealed record Field(int Id, string Name, IcebergType Type, bool IsRequired)
{
    /// <summary>The comment that engines show. Only the fields of a struct can store one.</summary>
    public string? Doc { get; init; }

    /// <summary>Whether both have the same names and types at every depth, whatever their ids.</summary>
    public bool IsLike(Field other) => Name == other.Name
        && (other.Type is PrimitiveType
            ? Type == other.Type
            : Type.GetType() == other.Type.GetType() && Type.Children.Count == other.Type.Children.Count
                && Type.Children.Zip(other.Type.Children).All(pair => pair.First.IsLike(pair.Second)));
}

public sealed record StructType(IReadOnlyList<Field> Fields) : IcebergType
{
    public override IReadOnlyList<Field> Children => Fields;

    public Field? Find(string name) => Fields.FirstOrDefault(child => child.Name == name);

    public override IcebergType WithChildren(IReadOnlyList<Field> children) => new StructType(children);

    public bool Equals(StructType? other) => other is not null && Fields.SequenceEqual(other.Fields);

    public override int GetHashCode() => Fields.Aggregate(0, (hash, child) => HashCode.Combine(hash, child));

    public override string ToString() =>
        $"struct<{string.Join(", ", Fields.Select(child => $"{child.Name}: {child.Type}"))}>";
}

internal sealed record ListType(Field Element) : IcebergType
{
    public override IReadOnlyList<Field> Children => [Element];

    public override IcebergType WithChildren(IReadOnlyList<Field> children) => new ListType(children[0]);

    public override string ToString() => $"list<{Element.Type}>";
}

internal sealed record MapType(Field Key, Field Value) : IcebergType
{
    public override IReadOnlyList<Field> Children => [Key, Value];

    public override IcebergType WithChildren(IReadOnlyList<Field> children) => new MapType(children[0], children[1]);

    public override string ToString() => $"map<{Key.Type}, {Value.Type}>";
}
