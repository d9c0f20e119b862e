using System.Buffers;
using FastLog.Storage;

namespace FastLog.Tiering.Stores;

/// <summary>
/// A store in a directory, which several brokers may share over NFS: an object is a file that is written under another
/// name, synced and renamed. Nothing relies on locks or on exclusive creation.
/// </summary>
/// <remarks>A call to a share that hangs cannot be interrupted. So each request has a thread of its own, none of the
/// pool, and a caller that gives up leaves it behind.</remarks>
/// <param name="root">The directory. It is never made here: where it is missing, a share may be.</param>
/// <param name="files">Its file system.</param>
/// <param name="holdsHistory">Whether the cluster knows of objects in it.</param>
public sealed class DirectoryStore(string root, IFileSystem files, Func<bool>? holdsHistory = null)
    : IObjectStore
{
    /// <summary>The empty file that tells a store from the empty directory on which a share is to be mounted.</summary>
    public const string MarkName = ".fastlog-store";

    private const int ThreadsMax = 64;
    private const int CreateAttemptsMax = 10;
    private const int ReadBytesMax = 1024 * 1024;

    private readonly SemaphoreSlim _threads = new(ThreadsMax);
    private volatile bool _hasSeenMark;

    /// <inheritdoc/>
    public async Task PutAsync(
        string name,
        long sizeInBytes,
        uint crc,
        Func<Task<ReadOnlyMemory<byte>>> nextPartAsync,
        CancellationToken cancellation)
    {
        var parts = new ObjectParts(sizeInBytes, crc, nextPartAsync);
        await using (parts.ConfigureAwait(false))
        {
            await RunAsync(() => Put(name, parts, cancellation), cancellation).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public async Task<byte[]> GetAsync(string name, CancellationToken cancellation)
    {
        byte[] bytes = [];
        await ReadFileAsync(name, file => Fill(file, 0, bytes = new byte[file.Length]), cancellation)
            .ConfigureAwait(false);
        return bytes;
    }

    /// <inheritdoc/>
    public async Task ReadAsync(string name, long position, Memory<byte> destination, CancellationToken cancellation)
    {
        // A thread that is left behind keeps this buffer, and never sees the caller's memory.
        var buffer = ArrayPool<byte>.Shared.Rent(destination.Length);
        var bytes = buffer.AsMemory(0, destination.Length);
        await ReadFileAsync(name, file => Fill(file, position, bytes.Span), cancellation).ConfigureAwait(false);
        bytes.CopyTo(destination);
        ArrayPool<byte>.Shared.Return(buffer);
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> ListAsync(string prefix, string? after, CancellationToken cancellation)
    {
        var listing = new DirectoryListing(files, PathOf, prefix, after ?? "");
        await RunAsync(() => listing.Read(cancellation), cancellation).ConfigureAwait(false);
        return listing.Names;
    }

    /// <inheritdoc/>
    public Task DeleteAsync(IReadOnlyList<string> names, CancellationToken cancellation) =>
        RunAsync(() => Delete(names, cancellation), cancellation);

    /// <summary>Does nothing: a thread that was left behind still gives its place back.</summary>
    public void Dispose()
    {
    }

    // From its own to the one below the root.
    private static IEnumerable<string> FoldersOf(string name)
    {
        for (var end = name.LastIndexOf('/'); end > 0; end = name.LastIndexOf('/', end - 1))
        {
            yield return name[..end];
        }
    }

    private static void Fill(IFile file, long position, Span<byte> bytes)
    {
        for (var start = 0; start < bytes.Length; start += ReadBytesMax)
        {
            var slice = bytes.Slice(start, Math.Min(ReadBytesMax, bytes.Length - start));
            if (file.Read(position + start, slice) < slice.Length)
            {
                throw new UnreadableObjectException($"{file.Path} is shorter than {position + bytes.Length} bytes.");
            }

            StoreAttempt.NoteProgress();
        }
    }

    private static void Write(IFile file, ObjectParts parts, CancellationToken cancellation)
    {
        for (var position = 0L; parts.HasMore;)
        {
            cancellation.ThrowIfCancellationRequested();
            var part = parts.NextAsync().GetAwaiter().GetResult();
            file.Write(position, part.Span);
            file.StartFlush();
            position += part.Length;
        }

        file.FlushData();

        // Read from the share or the device, not from the page cache.
        file.Uncache(0, parts.SizeInBytes);
        var isSame = parts.MatchAsync((position, bytes) => new(file.Read(position, bytes.Span)));
        if (!isSame.GetAwaiter().GetResult())
        {
            throw new IOException($"Writing {file.Path} failed: {ObjectParts.Changed}.");
        }

        file.Uncache(0, parts.SizeInBytes);
    }

    private static void UnlessGone(Action<string> call, string path)
    {
        try
        {
            call(path);
        }
        catch (DiskException e) when (e.IsNotFound)
        {
            // Another broker was quicker.
        }

        StoreAttempt.NoteProgress();
    }

    private async Task RunAsync(Action request, CancellationToken cancellation)
    {
        await _threads.WaitAsync(cancellation).ConfigureAwait(false);
        const TaskCreationOptions ownThread =
            TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously;
        await Task.Factory.StartNew(Run, CancellationToken.None, ownThread, TaskScheduler.Default)
            .WaitAsync(cancellation).ConfigureAwait(false);

        void Run()
        {
            try
            {
                CheckRoot();
                request();

                // The share may have gone meanwhile.
                CheckRoot();
            }
            finally
            {
                _threads.Release();
            }
        }
    }

    private void CheckRoot()
    {
        if (files.FileExists(PathOf(MarkName)))
        {
            _hasSeenMark = true;
        }
        else if (!files.DirectoryExists(root))
        {
            throw StoreFailure.Lasting($"The store's directory {root} does not exist. Mount or create it.");
        }
        else if ((_hasSeenMark || holdsHistory?.Invoke() == true) && !files.FileExists(PathOf(MarkName)))
        {
            // The second look is for a first write that came in between.
            throw StoreFailure.Lasting(
                $"{root} is not the object store directory that was written to before: it has no marker file "
                + $"{MarkName}. Mount the share, or create that file if the objects are there.");
        }
    }

    private void Put(string name, ObjectParts parts, CancellationToken cancellation)
    {
        if (!_hasSeenMark)
        {
            files.Open(PathOf(MarkName), FileOpenMode.OpenOrCreate).Dispose();
            files.SyncDirectory(root);
            _hasSeenMark = true;
        }

        var unfinished = $"{name}.{Guid.NewGuid():N}.tmp";
        try
        {
            using (var file = Create(PathOf(unfinished)))
            {
                Write(file, parts, cancellation);
            }

            // A caller that has given up may have changed a part while it was written.
            cancellation.ThrowIfCancellationRequested();
            files.Rename(PathOf(unfinished), PathOf(name));
        }
        catch
        {
            Discard(unfinished);
            throw;
        }

        // Whoever made a folder above may not have synced it yet.
        foreach (var folder in FoldersOf(name).Select(PathOf).Append(root))
        {
            files.SyncDirectory(folder);
        }
    }

    private IFile Create(string path)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                files.CreateDirectory(Path.GetDirectoryName(path)!);
                return files.Open(path, FileOpenMode.CreateOrTruncate);
            }
            catch (DiskException) when (attempt < CreateAttemptsMax)
            {
                // A delete may have found the folder empty and removed it. NFS has several errors for that.
                CheckRoot();
            }
        }
    }

    private void Discard(string unfinished)
    {
        try
        {
            Delete([unfinished], CancellationToken.None);
        }
        catch (IOException)
        {
            // It is listed, so a sweep deletes it.
        }
    }

    private Task ReadFileAsync(string name, Action<IFile> read, CancellationToken cancellation) => RunAsync(
        () =>
        {
            try
            {
                using var file = files.Open(PathOf(name), FileOpenMode.Read);
                read(file);
            }
            catch (DiskException e) when (e.IsNotFound)
            {
                CheckRoot();
                throw new FileNotFoundException($"{PathOf(name)} does not exist.", name);
            }
            catch (DiskException e) when (e.IsRefused)
            {
                throw new UnreadableObjectException(e.Message);
            }
        },
        cancellation);

    private void Delete(IReadOnlyList<string> names, CancellationToken cancellation)
    {
        foreach (var name in names)
        {
            cancellation.ThrowIfCancellationRequested();
            UnlessGone(files.DeleteFile, PathOf(name));
        }

        foreach (var folder in names.SelectMany(FoldersOf).Distinct().OrderByDescending(folder => folder.Length))
        {
            UnlessGone(files.SyncDirectory, PathOf(folder));
            files.DeleteDirectoryIfEmpty(PathOf(folder));
        }

        files.SyncDirectory(root);
    }

    private string PathOf(string name) => name.Split('/', '\\').Any(part => part == ".." || part.Contains('\0'))
        ? throw StoreFailure.Lasting($"'{name}' is not the name of an object.")
        : Path.Join(root, name);
}
