namespace FastLog.Storage;

/// <content>Making the file, voiding its entries, and going on in the other half. No round is in flight meanwhile.
/// </content>
internal sealed partial class CommitJournal
{
    private void Create()
    {
        _file = files.Open(FilePath, FileOpenMode.CreateOrTruncate);
        _ledger.FileLength = 0;
        try
        {
            // A disk without room for the first part of both halves gets no journal.
            _file.Allocate(JournalHeader.BlockBytes + 2L * Math.Min(halfBytes, JournalHeader.ReservedHalfBytes));
            // Cutting gives back what lies behind the first part.
            _file.Truncate(_header.FirstLength + 1);
            _file.Truncate(_header.FirstLength);
            _rounds.AddLane(new(_file, halfBytes, number: 0));
            StartGeneration();
            Place.SyncName();
        }
        catch
        {
            Dispose();
            files.DeleteFile(FilePath);
            throw;
        }
    }

    private void VoidEntries()
    {
        var (file, next) = (SyncedFile(), _header.Next());
        _rounds.HasGap = true;
        next.Write(file);
        Sync();
        _header = next;
    }

    private void StartGeneration()
    {
        VoidEntries();
        _ledger.Begin(_header.Generation);
        _rounds.NoteDurable(_ledger.Sequence);
        StartHalf(0);
        _header.WriteCopy(SyncedFile());
        OtherHalf.FirstSequence = Half.FirstSequence;
        OtherHalf.Logs.Clear();
        (_otherIsFree, _rounds.HasGap) = (true, false);
    }

    // A crash may tear the first write and leave entries of the time before, and not the ones behind them that say
    // which of them are void. So they all go at once, before anything else is written there, be it a zero.
    private void SwitchHalves()
    {
        var (full, fullBytes, length) = (Half, _usedBytes, _halves[1].End);

        // From here on the length is fixed, so that a start can tell a truncated file.
        if (_file!.Length < length)
        {
            SyncedFile().Truncate(length);
        }

        StartHalf(1 - _half);
        (_otherBytes, _ledger.FileLength) = (fullBytes, length);
        _otherIsFree = false;
        OnHalfFull?.Invoke(full.FirstSequence, [.. full.Logs]);
    }

    private void StartHalf(int number)
    {
        var (half, file) = (_halves[number], SyncedFile());
        var start = _ledger.Start();
        ClaimUpTo(half, half.Start + start.Length);
        file.Write(half.Start, start);
        half.FirstSequence = _ledger.Add(default, half.Start + start.Length);
        Sync();
        _rounds.NoteDurable(_ledger.Sequence);
        half.Remains.BeginUse(half.Start + start.Length);
        (_half, _usedBytes) = (number, start.Length);
        half.Logs.Clear();
    }

    // Only the first blocks are written, so it needs no room: every log that counts on an entry is synced instead.
    private void Restart()
    {
        SyncAllLogs();
        StartGeneration();
    }
}
