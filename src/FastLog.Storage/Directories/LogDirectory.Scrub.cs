using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <content>Where scrubbing goes on after a restart.</content>
public sealed partial class LogDirectory
{
    private SideFile ScrubFile => new(_files, Path.Combine(DirectoryPath, ScrubCheckpoint.Name));

    /// <summary>Null when the file is missing or damaged: the pass then begins anew.</summary>
    public ScrubCheckpoint? ReadScrubCheckpoint()
    {
        try
        {
            return ScrubFile.ReadText() is { } text ? ScrubCheckpoint.Parse(ScrubFile.FilePath, text) : null;
        }
        catch (Exception damage) when (damage is CheckpointFormatException or DiskException)
        {
            _logger.LogWarning("{Problem}. Scrubbing begins anew", damage.Message);
            return null;
        }
    }

    /// <summary>Writes it, unless the disk is full or offline.</summary>
    public void WriteScrubCheckpoint(ScrubCheckpoint checkpoint) =>
        Guarded(() => ScrubFile.WriteText(checkpoint.Format()));
}
