namespace FastLog.Iceberg.Files;

/// <summary>
/// The files of tables, by the absolute locations that Iceberg's metadata gives them. A file never changes. Every
/// failure is an <see cref="IOException"/>, after which a write or deletion may or may not have happened. Thread-safe.
/// </summary>
public interface ITableFiles
{
    /// <summary>Stores a file, completely or not at all. It is durable when this returns.</summary>
    Task WriteAsync(string location, ReadOnlyMemory<byte> bytes, CancellationToken cancellation);

    /// <exception cref="FileNotFoundException">There is no such file.</exception>
    Task<byte[]> ReadAsync(string location, CancellationToken cancellation);

    /// <summary>Fills memory from a position of a file; fewer bytes are a failure.</summary>
    /// <exception cref="FileNotFoundException">There is no such file.</exception>
    Task ReadAsync(string location, long position, Memory<byte> destination, CancellationToken cancellation);

    /// <summary>The locations of all files below a folder. What an unfinished write has left is listed under a
    /// location that begins with that of its file.</summary>
    IAsyncEnumerable<string> ListAsync(string folder, CancellationToken cancellation);

    /// <summary>Deletes files. One that does not exist is no failure.</summary>
    Task DeleteAsync(IEnumerable<string> locations, CancellationToken cancellation);
}
