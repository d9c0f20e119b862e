using System.Text;
using System.Text.RegularExpressions;

namespace FastLog.Storage.Tests.Fuzz;

/// <summary>Clears the journal of a fuzzed directory: in part or fully, on a full disk, and while it crashes.</summary>
internal sealed partial class ClearingSteps(Random random, LogStand stand)
{
    private const int CallsMax = 40;

    /// <summary>How often the machine has stopped inside a clearing.</summary>
    public int CrashesCount { get; private set; }

    /// <summary>How often a full disk has made the directory delete its journal.</summary>
    public int DiscardsCount { get; private set; }

    /// <summary>How often a journal with records was found without any afterwards.</summary>
    public int EmptiedCount { get; private set; }

    private SimulatedFileSystem Disk => stand.Simulation!;

    public void StepOrCrash()
    {
        Disk.StepsToCrash = random.Next(8) == 0 ? random.Next(12) : -1;
        try
        {
            Step();
        }
        catch (SimulatedCrashException)
        {
            CrashesCount++;
            throw;
        }
    }

    public void Step()
    {
        var kind = random.Next(10);
        if (kind < 6)
        {
            stand.Directory.Journal?.HurryClearing(delayMs: 0);
        }

        if (kind == 0)
        {
            ClearOnFullDisk();
        }
        else
        {
            stand.Directory.ClearJournal();
            stand.Directory.RunCatchUp();
        }
    }

    /// <summary>Lets a clearing come to its end, and looks for records.</summary>
    public void Finish()
    {
        var hadRecords = HasRecords();
        stand.Directory.Journal?.HurryClearing(delayMs: 0);
        for (var i = 0; i < CallsMax; i++)
        {
            stand.Directory.ClearJournal();
            stand.Directory.RunCatchUp();
        }

        Assert.False(HasRecords(), "the cleared journal has records");
        EmptiedCount += hadRecords ? 1 : 0;
    }

    // The head of an entry of the kind Data, or the header of a batch without a producer.
    [GeneratedRegex(@"FLGJ.{20}\x01|\xff{14}\x00\x00\x00[\x01-\x09]", RegexOptions.Singleline)]
    private static partial Regex Records();

    private bool HasRecords() => Disk.FileExists(stand.JournalPath)
        && Records().IsMatch(Encoding.Latin1.GetString(Disk.ReadAll(stand.JournalPath)));

    // Holes of the file, and all its blocks on a file system that copies on write, need space.
    private void ClearOnFullDisk()
    {
        var (existed, writesCount, fault) = (Disk.FileExists(stand.JournalPath), random.Next(4), Disk.Fault);
        Disk.Fault = (call, path) => call == "pwrite" && path == stand.JournalPath && writesCount-- == 0
            ? DiskException.OutOfSpace
            : fault?.Invoke(call, path) ?? 0;
        try
        {
            stand.Directory.ClearJournal();
        }
        finally
        {
            Disk.Fault = fault;
        }

        DiscardsCount += existed && writesCount < 0 ? 1 : 0;
    }
}
