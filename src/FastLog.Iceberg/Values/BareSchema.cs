using FastLog.Iceberg.State;
using FastLog.Schemas;
using FastLog.Schemas.ProtobufSchemas;
using FastLog.Schemas.Rest;

namespace FastLog.Iceberg.Values;

/// <summary>The shape that a table's options give to values without a schema id. For one thread at a time.</summary>
internal sealed class BareSchema(NamedSchema named, SchemaRegistryClient? registry, TimeProvider time)
{
    // Short, because a property of JSON that this version lacks gets no column.
    private static readonly TimeSpan LatestLifetime = TimeSpan.FromSeconds(1);

    private ValueShape? _shape;
    private long _loadedAt;
    private bool _isUsed;

    public bool FollowsLatest => named is { Subject: not null, Version: null };

    /// <summary>Avro may begin with any bytes. Neither JSON nor Protobuf begins with the zero of a schema id.</summary>
    public bool AppliesTo(ReadOnlySpan<byte> value, ReadOnlySpan<byte> idHeader) =>
        new FramedValue(named.Type == SchemaType.Avro ? default : value, idHeader).Schema is null;

    /// <summary>Null if <see cref="LoadAsync"/> must come first. What that has loaded is used at least once.</summary>
    public ValueShape? Find()
    {
        var isStale = _isUsed && FollowsLatest && time.GetElapsedTime(_loadedAt) > LatestLifetime;
        _isUsed = true;
        return isStale ? null : _shape;
    }

    /// <summary>A schema that cannot be used would reject every record, so it stops the table instead.</summary>
    /// <exception cref="InvalidDataException">The schema cannot be used.</exception>
    /// <exception cref="SchemaRegistryException">The registry does not give it.</exception>
    public async Task<ValueShape> LoadAsync(CancellationToken cancellationToken)
    {
        try
        {
            _shape = named.Subject is { } subject
                ? await FetchAsync(registry ?? throw ValueSchemas.NoRegistry(), subject, cancellationToken)
                : _shape ?? ShapeOf(ParsedSchema.Parse(new SchemaSource(named.Type, named.Text ?? "")), id: null);
        }
        catch (SchemaException e)
        {
            throw new InvalidDataException($"{named} cannot be used: {e.Message}", e);
        }

        (_loadedAt, _isUsed) = (time.GetTimestamp(), false);
        return _shape;
    }

    private static IEnumerable<(int[] Indexes, string Name)> MessagesIn(ProtobufSchema schema, int[] outer)
    {
        for (var index = 0; schema.FindMessage([.. outer, index]) is { } message; index++)
        {
            yield return ([.. outer, index], message.FullName);
            foreach (var inner in MessagesIn(schema, [.. outer, index]))
            {
                yield return inner;
            }
        }
    }

    private static int[] IndexesOf(string message, ParsedSchema schema)
    {
        var all = schema is ProtobufSchema protobuf
            ? MessagesIn(protobuf, []).OrderBy(one => one.Indexes.Length).ToList()
            : throw new SchemaException("only Protobuf has messages to choose from");
        return all.Find(one => $".{one.Name}".EndsWith($".{message}", StringComparison.Ordinal)).Indexes
            ?? throw new SchemaException($"its messages are {string.Join(", ", all.Select(one => one.Name))}");
    }

    private async Task<ValueShape> FetchAsync(
        SchemaRegistryClient client, string subject, CancellationToken cancellationToken)
    {
        var found = await client.GetVersionAsync(
            subject, named.Version ?? SchemaRegistryClient.Latest, named.Version is not null, cancellationToken);
        return _shape is { } known && known.Label?.Id == found.Id
            ? known
            : ShapeOf(await client.GetParsedInAsync(subject, found.Id, cancellationToken), found.Id);
    }

    private ValueShape ShapeOf(ParsedSchema schema, int? id)
    {
        var indexes = named.Message is { } message ? IndexesOf(message, schema) : null;
        var shape = ValueShape.Of(schema, indexes, new SchemaOrigin(id, IsBare: true));
        return shape.Reason is { } reason ? throw new SchemaException(reason) : shape;
    }
}
