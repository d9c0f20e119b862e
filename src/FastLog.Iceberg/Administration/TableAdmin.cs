using FastLog.Client;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Values;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Schemas.Rest;

namespace FastLog.Iceberg.Administration;

/// <summary>What commands do to tables in several steps. They reach the ledger, but no catalog and no store.</summary>
public sealed class TableAdmin(TableLedger ledger, TimeProvider time)
{
    private static readonly TimeSpan TrialTimeMax = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan DeletionTimeMax = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(200);

    // By then a dead writer no longer counts.
    private static readonly TimeSpan StopTimeMax = TimeSpan.FromMilliseconds(4 * WriterStatus.HeartbeatMs);

    /// <summary>The folders that dropping a table empties; none unless FastLog's own catalog has it.</summary>
    public static List<string> FoldersOf(LedgerState state, string name) =>
        DropsOf(state, name).ConvertAll(drop => drop.Folder);

    /// <summary>Refuses a new definition that cannot be honoured, and returns what else its creator should know.
    /// </summary>
    /// <exception cref="KafkaException">The stored table of that name has other options.</exception>
    /// <exception cref="InvalidDataException">A schema of the options cannot be used.</exception>
    public async Task<List<string>> CheckAsync(
        TableDefinition table, AdminClient admin, SchemaRegistryClient? registry, CancellationToken cancellation)
    {
        // A drop of this name may have been interrupted.
        var pointer = (await DeleteVoidPointersAsync(cancellation)).PointerOf(table.Name);
        if (pointer?.Layout is { } stored
            && stored != TableLayout.Of(table.Topic, table.Keys, table.Values, table.Partitioning))
        {
            throw new KafkaException(
                ErrorCode.DuplicateResource,
                $"the catalog still has a table {table.Name}, of {stored}: give the same options, choose another "
                + $"--name, or run 'fastlog table drop {table.Name}'");
        }

        foreach (var named in new[] { table.ValueSchema, table.KeySchema }.OfType<NamedSchema>())
        {
            await new BareSchema(named, registry, time).LoadAsync(cancellation);
        }

        string?[] warnings =
        [
            pointer is { Layout: null }
                ? "an earlier release has stored a table of this name, which cannot take another topic, keys, values "
                    + $"or partitioning: for those, choose another --name, or run 'fastlog table drop {table.Name}'"
                : null,
            .. table is { Keys: ValueMode.Bytes, Values: ValueMode.Bytes }
                ? []
                : await TryAsync(table, admin, registry, cancellation),
        ];
        return [.. warnings.OfType<string>()];
    }

    /// <summary>Drops a table and that of its rejected records. It may be repeated after a failure.</summary>
    /// <returns>Whether their files are gone. Otherwise a worker deletes them later.</returns>
    public async Task<bool> DropAsync(string name, CancellationToken cancellation)
    {
        if ((await ledger.ReadAsync(cancellation)).Definitions.TryGetValue(name, out var definition))
        {
            // A running writer would create the table again. Unlike a deletion, a pause is confirmed by each of them.
            await ledger.PutAsync(definition with { IsPaused = true }, cancellation);
            if (!await WaitAsync(state => !state.StatusesOf(name).Any(IsLive), StopTimeMax, cancellation))
            {
                throw new KafkaException(
                    ErrorCode.RequestTimedOut, $"table {name} is paused, but a writer has not stopped: try again");
            }

            await ledger.DeleteAsync(name, cancellation);
        }

        // Just after a deletion, a writer that has not noticed it may create the table once more.
        var isEmptied = true;
        while (await ledger.ReadAsync(cancellation) is var now && !now.Definitions.ContainsKey(name)
            && DropsOf(now, name) is [_, ..] drops)
        {
            await Task.WhenAll(drops.Select(drop => ledger.PutAsync(drop, cancellation)));
            await DeleteVoidPointersAsync(cancellation);
            isEmptied &= await WaitAsync(state => !drops.Any(state.Drops.ContainsValue), DeletionTimeMax, cancellation);
        }

        return isEmptied;

        bool IsLive(WriterStatus status) => status.IsLiveAt(time.GetUtcNow().ToUnixTimeMilliseconds());
    }

    private static List<TableDrop> DropsOf(LedgerState state, string name) =>
    [
        .. new[] { name, name + TableDefinition.RejectedSuffix }.Select(state.PointerOf).OfType<TablePointer>()
            .Select(TableDrop.Of).OfType<TableDrop>(),
    ];

    /// <summary>A writer of an earlier release would otherwise put a new table's rows into a dropped folder.</summary>
    private async Task<LedgerState> DeleteVoidPointersAsync(CancellationToken cancellation)
    {
        var state = await ledger.ReadAsync(cancellation);
        await ledger.DeleteAsync(state.VoidPointers, cancellation);
        return state;
    }

    /// <summary>Creating a table takes no right to read its topic, so a trial that fails refuses nothing.</summary>
    private async Task<List<string>> TryAsync(
        TableDefinition table, AdminClient admin, SchemaRegistryClient? registry, CancellationToken cancellation)
    {
        using var limit = new CancellationTokenSource(TrialTimeMax, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellation);
        try
        {
            var topic = await admin.DescribeTopicAsync(table.Topic, either.Token);
            var samples = await RecordSample.ReadAsync(admin, topic, either.Token);
            return await TableTrial.FindWarningsAsync(table, samples, registry, time, either.Token);
        }
        catch (Exception e) when (e is KafkaException or SchemaRegistryException or RecordFormatException)
        {
            return [$"the options were not tried on records: {e.Message}"];
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return [$"the options were not tried on records: that took more than {TrialTimeMax.TotalSeconds} s"];
        }
    }

    private async Task<bool> WaitAsync(Func<LedgerState, bool> isDone, TimeSpan timeMax, CancellationToken cancellation)
    {
        var startedAt = time.GetTimestamp();
        while (!isDone(await ledger.ReadAsync(cancellation)))
        {
            if (time.GetElapsedTime(startedAt) >= timeMax)
            {
                return false;
            }

            await Task.Delay(LookPeriod, time, cancellation);
        }

        return true;
    }
}
