using System.ComponentModel;
using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using FastLog.Client;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Debugging;

/// <summary>The files of a debug bundle, and the reasons for those that it lacks. All pass through the
/// <see cref="Redaction"/> at the end, when it knows all secrets.</summary>
internal sealed class Bundle
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly List<(string Name, string Text)> _files = [];
    private readonly List<string> _missing = [];

    /// <summary>Takes the secrets out.</summary>
    public Redaction Redaction { get; } = new();

    /// <summary>What could not be gathered, and why.</summary>
    public IEnumerable<string> Missing => _missing.Select(Redaction.Clean);

    /// <summary>Adds a file: a text as it is, all else as JSON. What cannot be had is noted.</summary>
    /// <returns>Whether it was added.</returns>
    public async Task<bool> AddAsync<T>(string name, Func<Task<T>> read)
    {
        try
        {
            var value = await read().ConfigureAwait(false);
            _files.Add((name, value as string ?? CommandOutput.ToJson(value) + "\n"));
            return true;
        }
        catch (Exception e) when (CommandLine.ExitCodeOf(e) is not null
            || e is KafkaException or HttpRequestException or TimeoutException or Win32Exception)
        {
            // The runtime's own message for a failed handshake only points to the inner exception.
            var cause = e is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError }
                ? e.GetBaseException()
                : e;
            _missing.Add($"{name}: {cause.Message}");
            return false;
        }
    }

    /// <summary>The same for what is read at once.</summary>
    public Task<bool> Add<T>(string name, Func<T> read) => AddAsync(name, () => Task.FromResult(read()));

    /// <summary>Creates the file for an archive, which only its owner may read.</summary>
    public static FileStream CreateFile(string path) => OperatingSystem.IsWindows()
        ? throw new PlatformNotSupportedException()
        : new(path, new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            UnixCreateMode = OwnerOnly,
        });

    /// <summary>Writes a .tar.gz with one folder.</summary>
    public void WriteTo(Stream stream, string folder)
    {
        using var packed = new GZipStream(stream, CompressionLevel.Optimal, leaveOpen: true);
        using var archive = new TarWriter(packed, leaveOpen: true);
        foreach (var (name, text) in _files.Append(("missing.txt", string.Concat(_missing.Select(why => why + "\n")))))
        {
            using var content = new MemoryStream(Encoding.UTF8.GetBytes(Redaction.Clean(text)));
            archive.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, $"{folder}/{name}")
            {
                DataStream = content,
                Mode = OwnerOnly,
            });
        }
    }
}
