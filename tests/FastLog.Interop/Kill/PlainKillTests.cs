namespace FastLog.Interop.Kill;

/// <summary>Kills while records are written once each.</summary>
public sealed class PlainKillTests(ITestOutputHelper output)
{
    private const int RoundsPercent = 30;
    private const int Partitions = 3;

    [Fact]
    public async Task Every_acknowledged_record_is_at_its_offset_after_a_kill()
    {
        await using var stand = await KillStand.StartAsync(output, "killed", Partitions, ("segment.bytes", "200000"));
        PartitionWriter[] writers = [.. stand.Ledgers.Select(ledger => new OnceWriter(ledger))];
        await stand.RunAsync(writers, RoundsPercent, stand.CheckAsync);
    }
}
