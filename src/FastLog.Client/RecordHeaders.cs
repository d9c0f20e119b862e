using System.Collections;
using System.Text;

namespace FastLog.Client;

/// <summary>The headers of a typed record, in their order. A key may occur more than once.</summary>
public sealed class RecordHeaders : IReadOnlyList<ConsumedHeader>
{
    // Null until there is a header, because most records have none.
    private List<ConsumedHeader>? _headers;

    /// <summary>No headers yet.</summary>
    public RecordHeaders()
    {
    }

    /// <summary>A copy of other headers.</summary>
    public RecordHeaders(IEnumerable<ConsumedHeader> headers) => _headers = [.. headers];

    /// <inheritdoc/>
    public int Count => _headers?.Count ?? 0;

    private List<ConsumedHeader> All => _headers ??= [];

    /// <inheritdoc/>
    public ConsumedHeader this[int index] => All[index];

    /// <summary>Adds a header of bytes, or one without a value when the array is null.</summary>
    public void Add(string key, byte[]? value)
    {
        ArgumentNullException.ThrowIfNull(key);
        All.Add(new ConsumedHeader(key, value));
    }

    /// <summary>Adds a header of text, as UTF-8.</summary>
    public void Add(string key, string value) => Add(key, Encoding.UTF8.GetBytes(value));

    /// <summary>Removes every header with this key.</summary>
    public void Remove(string key) => _headers?.RemoveAll(header => header.Key == key);

    /// <summary>The value of the last header with this key; null when there is none, or it has no value.</summary>
    public ReadOnlyMemory<byte>? LastValue(string key)
    {
        for (var index = Count - 1; index >= 0; index--)
        {
            if (this[index].Key == key)
            {
                return this[index].Value;
            }
        }

        return null;
    }

    /// <summary>The same as <see cref="LastValue"/>, read as UTF-8.</summary>
    public string? LastText(string key) => LastValue(key) is { } value ? Encoding.UTF8.GetString(value.Span) : null;

    /// <inheritdoc/>
    public IEnumerator<ConsumedHeader> GetEnumerator() => All.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
