using System.Text;
using FastLog.Iceberg.Columns;
using FastLog.Schemas;

namespace FastLog.Iceberg.Values;

/// <summary>
/// Writes values of one schema into rows of one table schema: exactly, or not at all. One thread at a time may use it.
/// </summary>
public abstract class ValueDecoder
{
    /// <summary>
    /// The values in one record's lists and maps. An element counts once for each of its columns, since a few bytes
    /// can stand for any number of nulls.
    /// </summary>
    public const int ElementsMax = 1_000_000;

    private const int KeptBytesMax = 64 << 10;

    private byte[] _scratch = [];
    private int _elements;

    /// <summary>Whether its values come without a schema id, even if they begin like one.</summary>
    public bool IsBare { get; set; }

    protected MapKeys Keys { get; } = new();

    /// <summary>Writes a value, with its schema id, into the open row or struct.</summary>
    /// <returns>Null, or why the value does not fit. The caller then rolls the row back.</returns>
    public string? Write(ReadOnlySpan<byte> value, ReadOnlySpan<byte> idHeader, StructWriter columns)
    {
        try
        {
            WriteColumns(IsBare ? new FramedValue(value) : new FramedValue(value, idHeader), columns);
            return null;
        }
        catch (Exception e) when (e is InvalidDataException or SchemaException)
        {
            return e.Message;
        }
        finally
        {
            _elements = 0;
            Keys.Clear();
        }
    }

    /// <summary>Bounds what a schema's own depth does not: recursive types, which are kept in one column.</summary>
    public static void CheckDepth(int depth)
    {
        if (depth > SchemaLimits.NestingMax)
        {
            throw new InvalidDataException($"the value is nested more than {SchemaLimits.NestingMax} levels deep");
        }
    }

    protected static long Within(long number, long least, long most, string column) =>
        number >= least && number <= most ? number : throw OutOfRange(number, column);

    /// <exception cref="InvalidDataException">The value does not fit.</exception>
    protected abstract void WriteColumns(FramedValue value, StructWriter row);

    protected void CountElements(int count)
    {
        _elements += count;
        if (_elements > ElementsMax)
        {
            throw new InvalidDataException($"the value has more than {ElementsMax} elements");
        }
    }

    /// <summary>Memory that is valid until the next call.</summary>
    protected Span<byte> Scratch(int size)
    {
        if (size > _scratch.Length && size <= KeptBytesMax)
        {
            _scratch = new byte[Math.Min(2 * size, KeptBytesMax)];
        }

        return size <= _scratch.Length ? _scratch.AsSpan(0, size) : new byte[size];
    }

    protected ReadOnlySpan<byte> ToUtf8(string text)
    {
        var bytes = Scratch(Encoding.UTF8.GetMaxByteCount(text.Length));
        return bytes[..Encoding.UTF8.GetBytes(text, bytes)];
    }

    private static InvalidDataException OutOfRange(long number, string column) =>
        new($"{column} has {number}, which is out of range");
}
