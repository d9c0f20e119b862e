using FastLog.Storage.Inspection;

namespace FastLog.Storage.Tests.Flushing;

/// <summary>A journal outside its log directory.</summary>
public sealed class JournalPlaceTests
{
    private const string Fast = "/fast";
    private const string FormatPath = "/data/fastlog-format";

    private SimulatedFileSystem _disk = NewDisk(1);

    [Theory]
    [InlineData(null, Fast)]
    [InlineData(Fast, Fast)]
    [InlineData(Fast, null)]
    public void A_start_finds_the_journal_of_the_run_before_although_it_crashes_itself(string? before, string? after)
    {
        for (var (steps, isOver) = (0, false); !isOver; steps++)
        {
            _disk = NewDisk(steps);
            Commit(before);
            _disk.Crash(survival: 0);
            _disk.StepsToCrash = steps;
            var crash = Record.Exception(() => Open(after));
            Assert.True(crash is null or SimulatedCrashException, crash?.ToString());
            (isOver, _disk.StepsToCrash) = (crash is null, -1);
            _disk.Crash();

            var stand = Commit(after);

            Assert.Equal(after is null, _disk.FileExists(stand.JournalPath));
            Assert.Equal(after is null ? 0 : 1, _disk.ListFiles(Fast).Count);
            stand.CutPower(survival: 0);
            Assert.Equal(2, stand.ReadAll().Count);
        }
    }

    [Fact]
    public async Task Earlier_releases_are_kept_out_until_a_clean_stop()
    {
        var stand = Commit(Fast);
        Assert.StartsWith("version=3\njournal=", new SideFile(_disk, FormatPath).ReadText());
        FormatFile.Check(_disk, stand.RootPath);
        List<Finding> findings = [];
        LogVerifier.Verify(_disk, stand.RootPath, findings.Add);
        Assert.Equal(FindingSeverity.Note, Assert.Single(findings).Severity);
        Assert.StartsWith("has data format 3", findings[0].Problem, StringComparison.Ordinal);

        await stand.Directory.DisposeAsync();

        Assert.StartsWith("version=1", new SideFile(_disk, FormatPath).ReadText());
        Assert.Empty(_disk.ListFiles(Fast));
        Assert.True(Open(null).Directory.WasCleanShutdown);
    }

    [Fact]
    public void Without_its_device_nothing_starts_until_the_loss_is_accepted()
    {
        Commit(Fast);
        _disk.Crash(survival: 0);
        _disk.Lose(Path.Combine(Fast, _disk.ListFiles(Fast).Single()));

        Assert.Contains("Mount its device", Assert.Throws<LogDirectoryException>(() => Open(Fast)).Message);
        _disk.Lose(FormatPath);
        Assert.Throws<LogCorruptException>(() => Open(Fast));
    }

    [Fact]
    public void A_copy_of_the_directory_leaves_the_journal_to_the_original()
    {
        var stand = Commit(Fast);
        _disk.CreateDirectory("/copy");
        FormatFile.WriteJournal(_disk, "/copy", FormatFile.ReadJournal(_disk, stand.RootPath));

        _ = new LogStand(_disk, root: "/copy", options: stand.DirectoryOptions);

        stand.CutPower(survival: 0);
        Assert.Single(stand.ReadAll());
    }

    [Fact]
    public void A_renamed_directory_gets_its_records_and_names_the_journal_that_it_leaves()
    {
        var stand = Commit(Fast);
        _disk.Crash(survival: 0);
        _disk.Rename(stand.RootPath, "/renamed");
        var (journal, logger) = (_disk.ListFiles(Fast).Single(), new RecordingLogger());

        var renamed = new LogStand(_disk, root: "/renamed", options: stand.DirectoryOptions, logger: logger);

        Assert.Single(renamed.ReadAll());
        Assert.Contains(logger.Lines, line => line.Contains(journal + " is left", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_snapshot_fails_its_verification_until_it_carries_its_journal_and_then_restores_all()
    {
        var stand = Commit(Fast);
        var name = _disk.ListFiles(Fast).Single();
        var journal = _disk.ReadAll($"{Fast}/{name}");
        var snapshot = _disk.Copy(stand.RootPath, isSyncedOnly: true);
        snapshot.Rename(stand.RootPath, "/backup");
        _disk.PutBack("/backup", snapshot);

        Assert.Contains("copied from", Assert.Single(ErrorsOf("/backup")));
        _disk.WriteAll($"/backup/{name}", journal);
        Assert.Empty(ErrorsOf("/backup"));

        await stand.Directory.DisposeAsync();
        _disk.Lose(stand.RootPath);
        _disk.Rename("/backup", stand.RootPath);
        Assert.Single(Open(Fast).ReadAll());
        Assert.DoesNotContain(name, _disk.ListFiles(stand.RootPath));
    }

    [Fact]
    public void An_older_copy_of_the_journal_in_the_live_directory_does_not_hide_the_real_one()
    {
        var stand = Commit(Fast);
        var name = _disk.ListFiles(Fast).Single();
        _disk.WriteAll($"{stand.RootPath}/{name}", _disk.ReadAll($"{Fast}/{name}"));
        _disk.SyncDirectory(stand.RootPath);
        stand.Append();
        stand.Flush();
        _disk.Crash(survival: 0);

        Assert.Contains("two commit journals", Assert.Throws<LogDirectoryException>(() => Open(Fast)).Message);

        _disk.DeleteFile($"{stand.RootPath}/{name}");
        Assert.Equal(2, Open(Fast).ReadAll().Count);
    }

    [Fact]
    public void A_copy_without_empty_folders_still_knows_that_it_needs_a_journal()
    {
        var stand = Commit(Fast);
        _disk.Crash(survival: 0);

        Assert.NotEmpty(_disk.ListFiles(Path.Combine(stand.RootPath, LogDirectory.JournalGuardName)));
    }

    [Fact]
    public void A_folder_that_does_not_exist_is_refused() => Assert.Throws<LogDirectoryException>(() => Open("/typo"));

    private static SimulatedFileSystem NewDisk(int seed)
    {
        var disk = new SimulatedFileSystem(seed);
        disk.CreateDirectory(Fast);
        disk.SyncDirectory("/");
        return disk;
    }

    private List<string> ErrorsOf(string directory)
    {
        List<Finding> findings = [];
        LogVerifier.Verify(_disk, directory, findings.Add);
        return [.. findings.Where(one => one.Severity == FindingSeverity.Error).Select(one => one.Problem)];
    }

    private LogStand Open(string? folder) => new(_disk, options: LogStand.Options with { JournalDirectory = folder });

    private LogStand Commit(string? folder)
    {
        var stand = Open(folder);
        stand.Append();
        stand.Flush();
        Assert.True(stand.Log.Commits.NeedsCatchUp);
        return stand;
    }
}
