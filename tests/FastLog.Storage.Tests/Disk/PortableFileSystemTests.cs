using FastLog.Storage.Disk.Portable;

namespace FastLog.Storage.Tests.Disk;

/// <summary>Portable files do what Linux's do, with nothing that Windows refuses.</summary>
public sealed class PortableFileSystemTests : IDisposable
{
    private const FileShare Shared = FileShare.ReadWrite | FileShare.Delete;

    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private readonly WindowsRules _rules = new();
    private readonly PortableFileSystem _files;
    private readonly ITestOutputHelper _output;

    public PortableFileSystemTests(ITestOutputHelper output)
    {
        _output = output;
        _files = new PortableFileSystem(_scratch.Path, _rules);
    }

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public void Any_sequence_of_calls_has_the_results_that_it_has_on_Linux()
    {
        var seed = TestSeed.Take(_output);

        Assert.Equal(Play(new PosixFileSystem(), PathOf("linux"), seed), Play(_files, PathOf("portable"), seed));

        Assert.Empty(_rules.Refusals);
        Assert.Empty(_rules.OpenPaths);
        Assert.Empty(Directory.GetFiles(_scratch.Path));
    }

    [Fact]
    public async Task A_reader_does_not_notice_that_its_directory_is_renamed_and_deleted()
    {
        _files.CreateDirectory(PathOf("0"));
        using var file = _files.Open(PathOf("0/log"), FileOpenMode.OpenOrCreate);
        file.Write(0, [1, 2, 3]);

        var renaming = Task.Run(() =>
        {
            Enumerable.Range(0, 200).ToList().ForEach(name => _files.Rename(PathOf($"{name}"), PathOf($"{name + 1}")));
            _files.DeleteDirectory(PathOf("200"));
        });
        for (var isLast = false; !isLast; await Task.Yield())
        {
            isLast = renaming.IsCompleted;
            Assert.Equal("010203", ContentOf(file));
        }

        await renaming;
        Assert.Empty(_files.ListDirectories(_scratch.Path));
        Assert.Empty(_rules.Refusals);
    }

    [Fact]
    public void A_lock_is_held_by_one_and_does_not_stop_a_sync()
    {
        foreach (var files in (PortableFileSystem[])[_files, new(_scratch.Path, new HostFiles())])
        {
            using var held = files.TryLock(PathOf(".lock"));
            Assert.NotNull(held);
            Assert.Null(files.TryLock(PathOf(".lock")));
            files.SyncAll(_scratch.Path);
        }
    }

    [Theory]
    [InlineData(unchecked((int)0x80070070), DiskException.OutOfSpace)]
    [InlineData(unchecked((int)0x80070017), DiskException.InputOutputError)]
    [InlineData(69, DiskException.OutOfSpace)]
    [InlineData(28, DiskException.OutOfSpace)]
    [InlineData(24, 24)]
    public void Errors_of_Windows_and_macOS_get_the_numbers_of_Linux(int given, int expected) =>
        Assert.Equal(expected, HostErrors.Of("pwrite", "file", new IOException("failed", given)).ErrorNumber);

    [Fact]
    public void The_rules_refuse_what_Windows_refuses()
    {
        Directory.CreateDirectory(PathOf("d"));
        File.WriteAllText(PathOf("closed"), "");
        using var shared = _rules.Open(PathOf("d/shared"), FileMode.Create, FileAccess.ReadWrite, Shared);
        using var kept = _rules.Open(PathOf("kept"), FileMode.Create, FileAccess.ReadWrite, FileShare.Read);
        _rules.Move(PathOf("d/shared"), PathOf("d/renamed"));

        Refuses(() => _rules.Move(PathOf("d"), PathOf("e")));
        Refuses(() => _rules.Move(PathOf("kept"), PathOf("other")));
        Refuses(() => _rules.Move(PathOf("closed"), PathOf("d/renamed")));
        Refuses(() => _rules.Move(PathOf("closed"), PathOf("a:b")));
        Refuses(() => _rules.Delete(PathOf("kept")));
        Refuses(() => _rules.Open(PathOf("kept"), FileMode.Open, FileAccess.Write, Shared));
        Refuses(() => _rules.Open(PathOf("d"), FileMode.Open, FileAccess.Read, Shared));
        _rules.Delete(PathOf("d/renamed"));
        Refuses(() => _rules.Open(PathOf("d/renamed"), FileMode.Create, FileAccess.Write, Shared));
        Refuses(() => _rules.Delete(PathOf("d")));
        Assert.Equal(9, _rules.Refusals.Count);

        static void Refuses(Action call) => Assert.Throws<UnauthorizedAccessException>(call);
    }

    // Few names, so that files are often replaced and deleted while they are open.
    private static List<string> Play(IFileSystem files, string root, int seed)
    {
        var random = new Random(seed);
        List<IFile> open = [];
        List<string> seen = [];
        files.CreateDirectory(root);
        for (var step = 0; step < 2000; step++)
        {
            var (folder, otherFolder) = ($"{root}/{random.Next(3)}", $"{root}/{random.Next(3)}");
            var (name, otherName) = ($"{folder}/{random.Next(3)}", $"{otherFolder}/{random.Next(3)}");
            var file = open.Count > 0 ? open[random.Next(open.Count)] : null;
            Action[] calls =
            [
                () => files.CreateDirectory(folder),
                () => open.Add(files.Open(name, (FileOpenMode)random.Next(1, 4))),
                () => open.Add(files.Open(name, FileOpenMode.OpenOrCreate)),
                () => file?.Write(random.Next(9), [(byte)step], TestBatches.InPieces([1, 2, (byte)step], 2)),
                () => file?.Truncate(random.Next(9)),
                () => file?.FlushData(),
                () => Close(file),
                () => Close(file),
                () => files.Rename(name, otherName),
                () => files.Rename(folder, files.DirectoryExists(otherFolder) ? $"{root}/none/none" : otherFolder),
                () => files.DeleteFile(files.DirectoryExists(folder) ? name : $"{root}/none"),
                () => files.DeleteDirectory(random.Next(4) == 0 ? folder : $"{root}/none"),
                () => files.SyncDirectory(folder),
                () => seen.Add($"{files.FileExists(name)} {files.FileLength(name)}"),
                () => seen.Add(string.Join(' ', files.ListFiles(folder).Order())),
            ];
            var chosen = random.Next(calls.Length);
            var failure = Record.Exception(calls[chosen]);
            var error = failure is null ? 0 : Assert.IsType<DiskException>(failure).ErrorNumber;
            seen.Add($"step {step}, call {chosen}: errno {error}, {string.Join(' ', open.Select(ContentOf))}");
        }

        open.ForEach(one => one.Dispose());
        return seen;

        void Close(IFile? one)
        {
            one?.Dispose();
            open.Remove(one!);
        }
    }

    private static string ContentOf(IFile file)
    {
        var bytes = new byte[file.Length + 1];
        return Convert.ToHexString(bytes, 0, file.Read(0, bytes));
    }

    private string PathOf(string name) => Path.Combine(_scratch.Path, name);
}
