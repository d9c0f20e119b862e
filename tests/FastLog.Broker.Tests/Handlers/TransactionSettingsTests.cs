using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Handlers;

/// <summary>What the broker's configuration and features say of transactions holds.</summary>
public sealed class TransactionSettingsTests
{
    [Fact]
    [Trait("Speed", "Slow")]
    public async Task An_id_that_nobody_uses_is_forgotten_also_by_a_restart()
    {
        await using var broker = await TestBroker.StartAsync("transactional.id.expiration.ms=1500");
        using (var client = broker.Connect())
        {
            client.CreateTopic("t");
            var producer = new TransactionalClient(client, "idle");
            producer.Init();
            producer.Produce(client, "t", "x", version: 12);
            producer.End(isCommit: true, version: 5);
            Assert.Equal(ErrorCode.None, Describe(client));

            Wait.Until(() => Describe(client) == ErrorCode.TransactionalIdNotFound);

            // Whoever comes back after that is a new producer, and the old one cannot go on.
            Assert.Equal(ErrorCode.InvalidProducerIdMapping, producer.End(isCommit: false, version: 5));
            var next = new TransactionalClient(client, "idle");
            next.Init();
            Assert.NotEqual(producer.ProducerId, next.ProducerId);
            Wait.Until(() => Describe(client) == ErrorCode.TransactionalIdNotFound);
        }

        await broker.RestartAsync();
        using var later = broker.Connect();
        Wait.Until(() => Describe(later) is not (ErrorCode.NotCoordinator or ErrorCode.CoordinatorLoadInProgress));
        Assert.Equal(ErrorCode.TransactionalIdNotFound, Describe(later));
    }

    [Fact]
    public async Task The_version_of_transactions_is_one_whose_requests_are_served()
    {
        await using var broker = await TestBroker.StartAsync();
        using var client = broker.Connect();
        var versions = client.Send(new ApiVersionsRequest { ClientSoftwareName = "t", ClientSoftwareVersion = "1" }, 4);
        var finalized = versions.FinalizedFeatures.Single(feature => feature.Name == "transaction.version");
        var supported = versions.SupportedFeatures.Single(feature => feature.Name == "transaction.version");

        Assert.Equal((2, 2), (finalized.MaxVersionLevel, supported.MaxVersion));
        // With version 2 clients leave it to brokers to name partitions, and take a new epoch from EndTxn.
        (ApiKey Key, int Version)[] needed =
            [(ApiKey.Produce, 12), (ApiKey.TxnOffsetCommit, 5), (ApiKey.EndTxn, 5), (ApiKey.AddPartitionsToTxn, 5)];
        Assert.All(needed, api => Assert.True(
            versions.ApiKeys.Single(served => served.ApiKey == (short)api.Key).MaxVersion >= api.Version));
        var update = new UpdateFeaturesRequest { TimeoutMs = 10_000 };
        var feature = update.FeatureUpdates.Add();
        (feature.Feature, feature.MaxVersionLevel, feature.UpgradeType) = ("transaction.version", 3, 1);
        Assert.Equal(ErrorCode.InvalidUpdateVersion, client.Send(update, 1).ErrorCode);
    }

    private static ErrorCode Describe(TestClient client)
    {
        var request = new DescribeTransactionsRequest();
        request.TransactionalIds.Add("idle");
        return client.Send(request, 0).TransactionStates[0].ErrorCode;
    }
}
