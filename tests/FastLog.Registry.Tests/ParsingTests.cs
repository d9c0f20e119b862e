using FastLog.Registry.State;
using FastLog.Registry.Store;
using FastLog.Schemas;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Registry.Tests;

public sealed class ParsingTests
{
    private readonly SchemaStore _store = new(null!, TimeProvider.System, NullLogger.Instance);

    [Fact]
    public async Task A_third_request_waits_until_one_of_two_has_parsed_its_schema()
    {
        var third = Task.FromResult(0);

        // Each asks from inside the one before, which then still has its turn.
        var hasWaited = await await ParseAsync(() => ParseAsync(() =>
        {
            third = ParseAsync(() => 3);
            return !third.IsCompleted;
        }));

        Assert.True(hasWaited);
        Assert.Equal(3, await third);
    }

    [Fact]
    public async Task An_invalid_schema_gives_its_turn_back()
    {
        for (var i = 0; i <= MemoryBudget.OfProcess.ParsesMax; i++)
        {
            var refused = ParseAsync(() => ParsedSchema.Parse(new(SchemaType.Avro, "{")));
            Assert.True(refused.IsCompleted);
            await Assert.ThrowsAsync<SchemaException>(() => refused);
        }
    }

    private Task<T> ParseAsync<T>(Func<T> work) => _store.ParseAsync(work, CancellationToken.None);
}
