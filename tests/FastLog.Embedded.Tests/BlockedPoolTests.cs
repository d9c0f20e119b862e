using Confluent.Kafka;

namespace FastLog.Embedded.Tests;

public sealed class BlockedPoolTests : OtherSystem
{
    [Fact]
    public async Task The_broker_answers_while_a_test_blocks_the_pool_and_leaves_its_minimum_as_it_was()
    {
        ThreadPool.GetMinThreads(out var before, out _);
        await using (var broker = await StartAsync())
        {
            using var admin = new AdminClientBuilder(Clients.ConfigOf(broker)).Build();
            var release = new ManualResetEventSlim();
            try
            {
                // By itself, the pool would take minutes to get past these.
                for (var i = 0; i < before + 200; i++)
                {
                    ThreadPool.QueueUserWorkItem(_ => release.Wait());
                }

                Assert.Single(admin.GetMetadata(Wait.Limit).Brokers);
            }
            finally
            {
                release.Set();
            }
        }

        ThreadPool.GetMinThreads(out var after, out _);
        Assert.Equal(before, after);
    }
}
