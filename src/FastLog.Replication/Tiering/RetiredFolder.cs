using FastLog.Metadata.Images;
using FastLog.Tiering.Stores;

namespace FastLog.Replication.Tiering;

/// <summary>Empties a folder that no topic uses any more: at once, and again when late uploads have arrived.</summary>
internal sealed class RetiredFolder
{
    private readonly RemoteLogManager _manager;
    private readonly RemoteFolder _folder;
    private readonly CancellationToken _end;
    private readonly Chore _chore;
    private readonly long _settledMs;
    private volatile bool _wasEmptied;

    public RetiredFolder(RemoteLogManager manager, RemoteFolder folder, CancellationToken end)
    {
        (_manager, _folder, _end) = (manager, folder, end);
        _chore = new Chore($"Deleting {folder.Prefix}", WipeAsync, end);
        _settledMs = manager.Context.NowMs + manager.Options.GraceMs;
    }

    public string? Problem => _chore.Problem;

    private bool IsSettled => _manager.Context.NowMs >= _settledMs;

    /// <summary>Begins what is due.</summary>
    public void Look() => _manager.Sweepers.Offer(_chore, !_wasEmptied || IsSettled);

    private async Task<bool> WipeAsync()
    {
        var isLastTime = IsSettled;
        await foreach (var page in _manager.Store.ListPagesAsync(_folder.Prefix, _end).ConfigureAwait(false))
        {
            await _manager.Store.DeleteAsync(page, _end).ConfigureAwait(false);
        }

        _wasEmptied = true;
        if (isLastTime && _manager.Image.RetiredFolders.Contains(_folder))
        {
            await _manager.RecordAsync(
                RemoteRecords.Of(_folder, Guid.Empty, RemoteFolderState.Gone),
                leaderEpoch: -1,
                () => !_manager.Image.RetiredFolders.Contains(_folder),
                _end).ConfigureAwait(false);
        }

        return false;
    }
}
