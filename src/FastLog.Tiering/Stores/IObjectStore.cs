namespace FastLog.Tiering.Stores;

/// <summary>
/// Where the history of tiered topics lies. Names have slashes between their parts, and no name is ever given other
/// records. A store has no retries or timeouts of its own: <see cref="WatchedStore"/> adds both. Every failure is an
/// <see cref="IOException"/>, after which a change may or may not have happened. Thread-safe.
/// </summary>
public interface IObjectStore : IDisposable
{
    /// <summary>Stores an object, whole or not at all. It is durable when this returns.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="sizeInBytes">Its size.</param>
    /// <param name="crc">Its CRC-32C. Bytes that arrive with another are a failure.</param>
    /// <param name="nextPartAsync">Gives its bytes in order, and is called until it has given all. A part is good until
    /// the next call. What it throws is thrown on.</param>
    /// <param name="cancellation">Gives up.</param>
    Task PutAsync(
        string name,
        long sizeInBytes,
        uint crc,
        Func<Task<ReadOnlyMemory<byte>>> nextPartAsync,
        CancellationToken cancellation);

    /// <summary>Reads a small object whole.</summary>
    /// <exception cref="FileNotFoundException">There is no such object.</exception>
    /// <exception cref="UnreadableObjectException">The store works, and does not give these bytes.</exception>
    Task<byte[]> GetAsync(string name, CancellationToken cancellation);

    /// <summary>Fills memory from a position of an object; fewer bytes are a failure. Once this has ended, however,
    /// nothing writes to the memory any more.</summary>
    /// <exception cref="FileNotFoundException">There is no such object.</exception>
    /// <exception cref="UnreadableObjectException">The store works, and does not give these bytes.</exception>
    Task ReadAsync(string name, long position, Memory<byte> destination, CancellationToken cancellation);

    /// <summary>Some of the names that begin with a prefix, in ordinal order; none when there are no more. What an
    /// unfinished write has left is named too, by a name that begins with that of its object.</summary>
    /// <param name="prefix">What they begin with.</param>
    /// <param name="after">They come behind this name; null for the first ones.</param>
    /// <param name="cancellation">Gives up.</param>
    Task<IReadOnlyList<string>> ListAsync(string prefix, string? after, CancellationToken cancellation);

    /// <summary>Deletes at most as many objects as one listing names. One that is not there is no failure.</summary>
    Task DeleteAsync(IReadOnlyList<string> names, CancellationToken cancellation);
}
