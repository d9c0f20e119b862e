namespace FastLog.Client;

/// <summary>The key or value of a record, or the value of a header: bytes, or null. No bytes are not null.</summary>
/// <remarks>Arrays and memory convert to it by themselves. <see cref="ReadOnlyMemory{T}"/> could not take its place,
/// because C# turns a null array into empty memory.</remarks>
public readonly record struct RecordBytes
{
    // Empty memory always has an array here, so that the default can stand for null.
    private RecordBytes(ReadOnlyMemory<byte> bytes) => Memory = bytes.IsEmpty ? Array.Empty<byte>() : bytes;

    /// <summary>The bytes; none for null.</summary>
    public ReadOnlyMemory<byte> Memory { get; }

    /// <inheritdoc cref="Memory"/>
    public ReadOnlySpan<byte> Span => Memory.Span;

    /// <summary>How many bytes there are; 0 for null.</summary>
    public int Length => Memory.Length;

    /// <summary>Whether there are no bytes, as is also the case for null.</summary>
    public bool IsEmpty => Memory.IsEmpty;

    /// <summary>Whether it is null, which as a record's value is a tombstone.</summary>
    public bool IsNull => Memory.Equals(default);

    /// <summary>The bytes of an array, or null for a null array.</summary>
    public static implicit operator RecordBytes(byte[]? bytes) => bytes is null ? default : new(bytes);

    /// <summary>The bytes of a segment, or null for one that has no array.</summary>
    public static implicit operator RecordBytes(ArraySegment<byte> bytes) => bytes.Array is null ? default : new(bytes);

    /// <summary>The bytes of memory, which is never null.</summary>
    public static implicit operator RecordBytes(ReadOnlyMemory<byte> bytes) => new(bytes);

    /// <summary>The bytes of memory, which is never null.</summary>
    public static implicit operator RecordBytes(Memory<byte> bytes) => new(bytes);

    /// <inheritdoc cref="Memory"/>
    public static implicit operator ReadOnlyMemory<byte>(RecordBytes bytes) => bytes.Memory;

    /// <summary>The bytes, or null.</summary>
    public static implicit operator ReadOnlyMemory<byte>?(RecordBytes bytes) => OrNull(bytes)?.Memory;

    /// <summary>The bytes, or null.</summary>
    public static implicit operator ReadOnlyMemory<byte>?(RecordBytes? bytes) => OrNull(bytes)?.Memory;

    /// <summary>The bytes from a position on.</summary>
    public ReadOnlyMemory<byte> Slice(int start) => Memory[start..];

    /// <summary>Some of the bytes.</summary>
    public ReadOnlyMemory<byte> Slice(int start, int length) => Memory.Slice(start, length);

    /// <summary>A copy of the bytes; none for null.</summary>
    public byte[] ToArray() => Memory.ToArray();

    /// <summary>The length, such as "3 bytes", or "null".</summary>
    public override string ToString() => IsNull ? "null" : Length == 1 ? "1 byte" : $"{Length} bytes";

    /// <summary>For properties that are nullable, so that <c>is null</c> finds every null in them.</summary>
    internal static RecordBytes? OrNull(RecordBytes? bytes) => bytes is { IsNull: false } ? bytes : null;
}
