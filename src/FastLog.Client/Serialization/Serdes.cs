using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace FastLog.Client.Serialization;

/// <summary>The usual serializers. They write the same bytes as those of Kafka's Java client.</summary>
public static class Serdes
{
    private static readonly UTF8Encoding StrictUtf8 = new(false, throwOnInvalidBytes: true);

    /// <summary>Reads a key or a value from its bytes.</summary>
    /// <exception cref="FormatException">They are none of this type.</exception>
    public delegate T Reader<out T>(ReadOnlySpan<byte> bytes);

    private delegate void NumberWriter<in T>(Span<byte> bytes, T value);

    /// <summary>Text as UTF-8. Bytes that are not UTF-8 are an error, and are not replaced.</summary>
    public static ISerde<string> Utf8 { get; } = Of((text, output) => Encoding.UTF8.GetBytes(text, output), ReadText);

    /// <summary>Bytes as they are.</summary>
    public static ISerde<byte[]> Bytes { get; } = Of((bytes, output) => output.Write(bytes), bytes => bytes.ToArray());

    /// <summary>Two bytes, big-endian.</summary>
    public static ISerde<short> Int16 { get; } =
        Number(sizeof(short), BinaryPrimitives.WriteInt16BigEndian, BinaryPrimitives.ReadInt16BigEndian);

    /// <summary>Four bytes, big-endian.</summary>
    public static ISerde<int> Int32 { get; } =
        Number(sizeof(int), BinaryPrimitives.WriteInt32BigEndian, BinaryPrimitives.ReadInt32BigEndian);

    /// <summary>Eight bytes, big-endian.</summary>
    public static ISerde<long> Int64 { get; } =
        Number(sizeof(long), BinaryPrimitives.WriteInt64BigEndian, BinaryPrimitives.ReadInt64BigEndian);

    /// <summary>Four bytes of IEEE 754, big-endian.</summary>
    public static ISerde<float> Single { get; } =
        Number(sizeof(float), BinaryPrimitives.WriteSingleBigEndian, BinaryPrimitives.ReadSingleBigEndian);

    /// <summary>Eight bytes of IEEE 754, big-endian.</summary>
    public static ISerde<double> Double { get; } =
        Number(sizeof(double), BinaryPrimitives.WriteDoubleBigEndian, BinaryPrimitives.ReadDoubleBigEndian);

    /// <summary>JSON, by System.Text.Json.</summary>
    /// <param name="type">From a <see cref="System.Text.Json.Serialization.JsonSerializerContext"/>, so that it
    /// works in a trimmed program.</param>
    public static ISerde<T> Json<T>(JsonTypeInfo<T> type)
    {
        ArgumentNullException.ThrowIfNull(type);
        return Of(
            (value, output) => output.Write(JsonSerializer.SerializeToUtf8Bytes(value, type)),
            bytes => ReadJson(bytes, type));
    }

    /// <summary>A serializer of your own that needs neither the record's topic nor its headers.</summary>
    public static ISerde<T> Of<T>(Action<T, IBufferWriter<byte>> write, Reader<T> read)
    {
        ArgumentNullException.ThrowIfNull(write);
        ArgumentNullException.ThrowIfNull(read);
        return new PlainSerde<T>(write, read);
    }

    /// <summary>The same for a value type that may be null, as the value of a tombstone is. Without it,
    /// a consumer throws a <see cref="DeserializationException"/> for null.</summary>
    public static ISerde<T?> OrNull<T>(this ISerde<T> serde)
        where T : struct
    {
        ArgumentNullException.ThrowIfNull(serde);
        return new NullableSerde<T>(serde);
    }

    private static ISerde<T> Number<T>(int sizeBytes, NumberWriter<T> write, Reader<T> read) => Of<T>(
        (number, output) =>
        {
            write(output.GetSpan(sizeBytes), number);
            output.Advance(sizeBytes);
        },
        bytes => bytes.Length == sizeBytes
            ? read(bytes)
            : throw new FormatException($"{typeof(T).Name} takes {sizeBytes} bytes, not {bytes.Length}"));

    private static string ReadText(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return StrictUtf8.GetString(bytes);
        }
        catch (DecoderFallbackException e)
        {
            throw new FormatException("the bytes are not UTF-8", e);
        }
    }

    private static T ReadJson<T>(ReadOnlySpan<byte> bytes, JsonTypeInfo<T> type)
    {
        try
        {
            return JsonSerializer.Deserialize(bytes, type)!;
        }
        catch (Exception e) when (e is JsonException or NotSupportedException or ArgumentException)
        {
            // The last two: the text names no subtype, or the type's constructor refuses its values.
            throw new FormatException(e.Message, e);
        }
    }

    private sealed class PlainSerde<T>(Action<T, IBufferWriter<byte>> write, Reader<T> read) : ISerde<T>
    {
        public ValueTask SerializeAsync(
            T value, IBufferWriter<byte> output, SerializationContext context, CancellationToken cancellationToken)
        {
            write(value, output);
            return ValueTask.CompletedTask;
        }

        public ValueTask<T> DeserializeAsync(
            ReadOnlyMemory<byte> bytes, SerializationContext context, CancellationToken cancellationToken) =>
            new(read(bytes.Span));
    }

    private sealed class NullableSerde<T>(ISerde<T> serde) : ISerde<T?>
        where T : struct
    {
        public ValueTask SerializeAsync(
            T? value, IBufferWriter<byte> output, SerializationContext context, CancellationToken cancellationToken) =>
            serde.SerializeAsync(value!.Value, output, context, cancellationToken);

        public async ValueTask<T?> DeserializeAsync(
            ReadOnlyMemory<byte> bytes, SerializationContext context, CancellationToken cancellationToken) =>
            await serde.DeserializeAsync(bytes, context, cancellationToken).ConfigureAwait(false);
    }
}
