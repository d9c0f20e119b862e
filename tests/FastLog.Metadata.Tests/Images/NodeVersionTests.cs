using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Tests.Images;

public sealed class NodeVersionTests
{
    private readonly MetadataDraft _draft = new(MetadataImage.Empty("cluster"));
    private long _offset;

    [Fact]
    public void Brokers_and_controllers_have_the_version_that_they_registered()
    {
        RegisterBroker(1, NodeVersion.Feature.Name);
        RegisterController(1, NodeVersion.Feature.Name);
        RegisterController(2, "fastlog.build.9.1.0+1a2b3c4d");

        Assert.Equal([(1, NodeVersion.Own), (2, "9.1.0+1a2b3c4d")], NodeVersion.AllIn(_draft.ToDelta().After));
    }

    [Fact]
    public void A_node_that_returns_with_other_software_has_no_version()
    {
        RegisterController(1, NodeVersion.Feature.Name);
        RegisterBroker(1, NodeVersion.Feature.Name);
        RegisterBroker(1, FeatureLevels.MetadataVersion);

        Assert.Empty(NodeVersion.AllIn(_draft.ToDelta().After));
    }

    private void RegisterBroker(int id, string feature)
    {
        var record = new RegisterBrokerRecord { BrokerId = id };
        record.Features.Add().Name = feature;
        _draft.Apply(record, _offset++, epoch: 1);
    }

    private void RegisterController(int id, string feature)
    {
        var record = new RegisterControllerRecord { ControllerId = id };
        record.Features.Add().Name = feature;
        _draft.Apply(record, _offset++, epoch: 1);
    }
}
