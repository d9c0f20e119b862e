using FastLog.Storage;

namespace FastLog.Raft.Quorum;

/// <summary>
/// The file <c>quorum-state</c> of the metadata log's directory. Written beside, synced, then renamed over the old
/// one: a crash leaves the one or the other, whole.
/// </summary>
internal sealed class QuorumStateFile
{
    /// <summary>Name of the file.</summary>
    public const string FileName = "quorum-state";

    private const int SizeBytesMax = 64 * 1024;

    private readonly SideFile _file;

    /// <summary>Names the file; nothing is read or written yet.</summary>
    /// <param name="files">The disk.</param>
    /// <param name="directory">The metadata log's directory, which must exist.</param>
    public QuorumStateFile(IFileSystem files, string directory)
    {
        ArgumentNullException.ThrowIfNull(files);
        _file = new SideFile(files, Path.Combine(directory, FileName));
    }

    /// <summary>The stored state; <see cref="QuorumState.Initial"/> if nothing was ever stored.</summary>
    /// <exception cref="RaftException">The file is there and not readable as a quorum state.</exception>
    public QuorumState Read()
    {
        try
        {
            return _file.ReadBytes() switch
            {
                null => QuorumState.Initial,
                { Length: > 0 and <= SizeBytesMax } bytes => QuorumStateFormat.Read(bytes),
                var bytes => throw new RaftException(
                    $"{_file.FilePath} has {bytes.Length} bytes, which is not a valid size for a quorum state file")
                {
                    IsDamage = true,
                },
            };
        }
        catch (Exception exception) when (SideFile.IsDamage(exception))
        {
            throw new RaftException(exception.Message, exception) { IsDamage = true };
        }
    }

    /// <summary>Stores the state; when this returns it survives a crash.</summary>
    /// <param name="state">The state to store.</param>
    public void Write(QuorumState state)
    {
        ArgumentNullException.ThrowIfNull(state);
        _file.WriteBytes(QuorumStateFormat.Write(state).Span);
    }
}
