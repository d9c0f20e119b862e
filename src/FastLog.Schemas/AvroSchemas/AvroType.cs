using System.Text.Json;

namespace FastLog.Schemas.AvroSchemas;

public sealed record AvroField(string Name, AvroType Type, IReadOnlyList<string> Aliases, JsonElement Json)
{
    public JsonElement? Default => Json.Find("default");
}

/// <summary>An Avro type. A named type is one object, wherever it is used.</summary>
/// <param name="kind">Avro's word for it: <c>int</c>, <c>record</c>, <c>union</c> and so on.</param>
/// <param name="json">Its definition, which also holds its documentation and its own properties.</param>
public sealed class AvroType(string kind, JsonElement json)
{
    public string Kind => kind;

    public JsonElement Json => json;

    /// <summary>The name without its namespace, or null for a type without one.</summary>
    public string? ShortName { get; init; }

    public string Namespace { get; init; } = "";

    /// <summary>The full name, or the kind of a type without a name. It tells the branches of a union apart.</summary>
    public string Name => field ??= ShortName is null ? kind : Qualify(ShortName, Namespace);

    /// <summary>Full names.</summary>
    public IReadOnlyList<string> Aliases { get; init; } = [];

    public OrderedDictionary<string, AvroField> Fields { get; } = [];

    public List<AvroType> Branches { get; } = [];

    /// <summary>An enum's symbols with their numbers.</summary>
    public OrderedDictionary<string, int> Symbols { get; } = [];

    /// <summary>The type of an array's items or a map's values.</summary>
    public AvroType? Element { get; init; }

    /// <summary>The bytes of a fixed.</summary>
    public int Size { get; set; }

    /// <summary>The digits of a decimal in all and after the point, or null for any other type.</summary>
    public (int Precision, int Scale)? Decimal { get; } = AvroDecimal.Of(kind, json);

    public string? Logical { get; } = json.FindText("logicalType");

    /// <summary>Whether it is a decimal whose values each have their own scale.</summary>
    public bool IsBigDecimal => kind == "bytes" && Logical == "big-decimal";

    public bool IsDecimal => Decimal is not null || IsBigDecimal;

    public static string Qualify(string name, string space) =>
        name.Contains('.') ? name.TrimStart('.') : space == "" ? name : $"{space}.{name}";

    public override string ToString() => kind switch
    {
        "union" => $"[{string.Join(", ", Branches.Take(10).Select(branch => branch.Name))}]",
        _ => ShortName is null ? kind : $"{kind} {Name}",
    };
}
