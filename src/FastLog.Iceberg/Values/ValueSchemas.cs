using FastLog.Schemas;
using FastLog.Schemas.Rest;

namespace FastLog.Iceberg.Values;

/// <summary>Finds the shapes of a topic's values or keys in the registry. One thread at a time may use it.</summary>
internal sealed class ValueSchemas(SchemaRegistryClient? registry, string topic, TimeProvider time, bool isKey = false)
{
    /// <summary>How many schemas and shapes are cached, together.</summary>
    public const int CachedMax = 256;

    private const int Forbidden = 40301;

    // A registry's replica or mirror may learn of a schema after its first record has arrived.
    private static readonly TimeSpan RegistryLagMax = TimeSpan.FromSeconds(3);

    // Values that only look framed have any number of ids, and must not each hold the table up.
    private static readonly TimeSpan FutileWaitInterval = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan RefusalLifetime = TimeSpan.FromSeconds(1);
    private static readonly ValueShape NoSchema = ValueShape.Refused("the value has no schema id");
    private static readonly ValueShape Empty = ValueShape.Refused("the value is empty, so it has no schema id");

    private readonly string _subject = WireFormat.Subject(topic, isKey);
    private readonly Dictionary<(int Id, Guid Guid), Answer> _answers = [];
    private int _cached;
    private long? _waitedInVainAt;
    private Answer? _unused;

    private SchemaRegistryClient Registry => registry ?? throw NoRegistry();

    public static InvalidDataException NoRegistry() =>
        new("typed values need a schema registry: set iceberg.schema.registry.url");

    /// <summary>Null if the registry must be asked, which <see cref="FindAsync"/> does.</summary>
    public ValueShape? Find(ReadOnlySpan<byte> value, ReadOnlySpan<byte> idHeader)
    {
        var framed = new FramedValue(value, idHeader);
        if (framed.Schema is not { } name)
        {
            return value.IsEmpty ? Empty : NoSchema;
        }

        // The record that asked gets its answer however late it comes back, or it could ask forever.
        if (!_answers.TryGetValue(name, out var answer) || (IsStale(answer) && !ReferenceEquals(answer, _unused)))
        {
            return null;
        }

        _unused = null;
        return ShapeOf(framed, answer);
    }

    /// <exception cref="SchemaRegistryException">The registry gave no verdict. Try the same record again.</exception>
    public async ValueTask<ValueShape> FindAsync(
        ReadOnlyMemory<byte> value, ReadOnlyMemory<byte> idHeader, CancellationToken cancellationToken)
    {
        if (Find(value.Span, idHeader.Span) is { } known)
        {
            return known;
        }

        var name = new FramedValue(value.Span, idHeader.Span).Schema!.Value;
        var answer = await AskAsync(hasRights: false);
        if (answer.Schema is null && !_answers.ContainsKey(name)
            && (_waitedInVainAt is not { } last || time.GetElapsedTime(last) >= FutileWaitInterval))
        {
            await Task.Delay(RegistryLagMax, time, cancellationToken);
            answer = await AskAsync(hasRights: false);
            _waitedInVainAt = answer.Schema is null ? answer.ReceivedAt : null;
        }

        var shape = ShapeOf(new FramedValue(value.Span, idHeader.Span), answer);
        CountEntry();
        _answers[name] = _unused = answer;
        return shape;

        async Task<Answer> AskAsync(bool hasRights)
        {
            try
            {
                var record = await Registry.OpenInAsync(_subject, value, idHeader, cancellationToken);
                return new(record!.Value.Schema, time.GetTimestamp(), []);
            }
            catch (SchemaRegistryException e) when (e.ErrorCode == Forbidden && !hasRights)
            {
                // Either the writer lacks its rights, or the record names a schema of another topic.
                if (!await CanReadOwnSchemaAsync(cancellationToken))
                {
                    throw;
                }

                return await AskAsync(hasRights: true);
            }
            catch (Exception e) when (IsVerdict(e))
            {
                Registry.Forget(_subject, name.Id, name.Guid);
                var shown = name.Guid == Guid.Empty ? $"{name.Id}" : $"{name.Guid}";
                var refusal = ValueShape.Refused($"the registry has no usable schema {shown}: {e.Message}");
                return new(null, time.GetTimestamp(), [([], refusal)]);
            }
        }
    }

    /// <summary>A 404 without one of the registry's own codes comes from a proxy or a wrong URL.</summary>
    private static bool IsVerdict(Exception failure) => failure
        is SchemaException
        or SchemaRegistryException { ErrorCode: Forbidden or (> 40400 and < 40500) or (> 42200 and < 42300) };

    private async Task<bool> CanReadOwnSchemaAsync(CancellationToken cancellationToken)
    {
        try
        {
            var latest = await Registry.GetVersionAsync(_subject, cancellationToken: cancellationToken);
            await Registry.GetParsedInAsync(_subject, latest.Id, cancellationToken);
            return true;
        }
        catch (Exception e) when (e is SchemaException or SchemaRegistryException)
        {
            return false;
        }
    }

    /// <summary>A schema never changes, but a missing one may be imported later.</summary>
    private bool IsStale(Answer answer) =>
        answer.Schema is null && time.GetElapsedTime(answer.ReceivedAt) > RefusalLifetime;

    private ValueShape ShapeOf(FramedValue value, Answer answer)
    {
        // Indexes start with their count, so those of one message never begin those of another.
        foreach (var (indexes, shape) in answer.Shapes)
        {
            if (value.FromIndexes.StartsWith(indexes))
            {
                return shape;
            }
        }

        var (id, guid) = value.Schema!.Value;
        var origin = guid == Guid.Empty ? new SchemaOrigin(id) : new SchemaOrigin(null, guid);
        var planned = answer.Schema!.Type == SchemaType.Protobuf
            ? PlanMessage(answer.Schema, value.FromIndexes.ToArray(), origin)
            : (Indexes: [], Shape: ValueShape.Of(answer.Schema, origin: origin));
        if (planned.Shape != ValueShape.NoMessage)
        {
            CountEntry();
            answer.Shapes.Add(planned);
        }

        return planned.Shape;
    }

    private static (byte[] Indexes, ValueShape Shape) PlanMessage(ParsedSchema schema, byte[] body, SchemaOrigin origin)
    {
        try
        {
            var (indexes, message) = WireFormat.SplitMessageIndexes(body);
            return (body[..^message.Length], ValueShape.Of(schema, indexes, origin));
        }
        catch (SchemaException)
        {
            return ([], ValueShape.NoMessage);
        }
    }

    private void CountEntry()
    {
        if (++_cached > CachedMax)
        {
            _answers.Clear();
            _cached = 1;
        }
    }

    /// <summary>Only Protobuf has several shapes. A refusal has no schema, and its one shape has the reason.</summary>
    private sealed record Answer(
        ParsedSchema? Schema, long ReceivedAt, List<(byte[] Indexes, ValueShape Shape)> Shapes);
}
