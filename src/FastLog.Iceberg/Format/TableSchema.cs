using System.Text.Json.Nodes;

namespace FastLog.Iceberg.Format;

/// <summary>One version of a table's columns.</summary>
public sealed record TableSchema(int Id, StructType Root)
{
    private const string IdentifiersMember = "identifier-field-ids";

    /// <summary>The columns that a user has declared to identify a row. FastLog only keeps them.</summary>
    public IReadOnlyList<int> IdentifierFieldIds { get; init; } = [];

    public IReadOnlyList<Field> Fields => Root.Fields;

    public IEnumerable<Field> AllFields => Root.Descendants;

    public int HighestFieldId => AllFields.Select(column => column.Id).DefaultIfEmpty().Max();

    /// <summary>A new table's schema, numbered as catalogs do it: all siblings before their children.</summary>
    public static TableSchema WithFreshIds(StructType root)
    {
        var lastId = 0;
        return new TableSchema(0, (StructType)Number(root));

        IcebergType Number(IcebergType type)
        {
            var siblings = type.Children.Select(child => child with { Id = ++lastId }).ToList();
            return type.WithChildren(siblings.ConvertAll(child => child with { Type = Number(child.Type) }));
        }
    }

    public static TableSchema FromJson(JsonNode json) => new(json.Optional<int>("schema-id") ?? 0, ReadStruct(json))
    {
        IdentifierFieldIds = [.. json.Items(IdentifiersMember).Select(ReadIdentifier).Order()],
    };

    public bool Equals(TableSchema? other) =>
        Id == other?.Id && Root == other.Root && IdentifierFieldIds.SequenceEqual(other.IdentifierFieldIds);

    public override int GetHashCode() => HashCode.Combine(Id, Root);

    public Field? Find(string name) => Root.Find(name);

    public JsonObject ToJson()
    {
        var json = WriteType(Root).AsObject();
        json["schema-id"] = Id;
        if (IdentifierFieldIds.Count > 0)
        {
            json[IdentifiersMember] = IdentifierFieldIds.ToJsonArray(id => id);
        }

        return json;
    }

    private static int ReadIdentifier(JsonNode json) =>
        json is JsonValue value && value.TryGetValue(out int id) ? id : throw JsonMembers.Invalid(IdentifiersMember);

    private static StructType ReadStruct(JsonNode json) => new(Array.ConvertAll(json.Items("fields"), ReadField));

    private static Field ReadField(JsonNode json)
    {
        var type = ReadType(json, "type");
        return new Field(json.Required<int>("id"), json.Required<string>("name"), type, json.Required<bool>("required"))
        {
            Doc = json.OptionalText("doc"),
        };
    }

    private static IcebergType ReadType(JsonNode parent, string member)
    {
        if (parent.Member(member) is not JsonObject json)
        {
            return PrimitiveType.Parse(parent.Required<string>(member));
        }

        return json.Required<string>("type") switch
        {
            "struct" => ReadStruct(json),
            "list" => new ListType(Child("element", json.Required<bool>("element-required"))),
            "map" => new MapType(Child("key", isRequired: true), Child("value", json.Required<bool>("value-required"))),
            _ => throw JsonMembers.Invalid("type"),
        };

        Field Child(string name, bool isRequired) =>
            new(json.Required<int>($"{name}-id"), name, ReadType(json, name), isRequired);
    }

    private static JsonObject WriteField(Field column) => new JsonObject
    {
        ["id"] = column.Id,
        ["name"] = column.Name,
        ["required"] = column.IsRequired,
        ["type"] = WriteType(column.Type),
        ["doc"] = column.Doc,
    }.WithoutNulls();

    private static JsonNode WriteType(IcebergType type) => type switch
    {
        StructType(var fields) => new JsonObject { ["type"] = "struct", ["fields"] = fields.ToJsonArray(WriteField) },
        ListType(var element) => new JsonObject
        {
            ["type"] = "list",
            ["element-id"] = element.Id,
            ["element"] = WriteType(element.Type),
            ["element-required"] = element.IsRequired,
        },
        MapType(var key, var value) => new JsonObject
        {
            ["type"] = "map",
            ["key-id"] = key.Id,
            ["key"] = WriteType(key.Type),
            ["value-id"] = value.Id,
            ["value"] = WriteType(value.Type),
            ["value-required"] = value.IsRequired,
        },
        _ => JsonValue.Create(type.ToString()),
    };
}
