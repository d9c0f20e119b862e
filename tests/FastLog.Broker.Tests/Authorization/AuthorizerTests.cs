using FastLog.Broker.Authorization;
using FastLog.Broker.Tests.Harness;
using FastLog.Cluster.Node;
using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Security;
using FastLog.Security.Authorization;
using Microsoft.Extensions.Logging;

namespace FastLog.Broker.Tests.Authorization;

/// <summary>The authorizer over the metadata, and what it writes down.</summary>
public sealed class AuthorizerTests
{
    private static readonly Right Reading = new(AclResourceType.Topic, AclOperation.Read);
    private static readonly Requester Alice = new(new KafkaPrincipal("User", "alice"), "10.0.0.1");

    private readonly RecordingLogger _log = new();
    private readonly FakeCluster _cluster = new(1);

    [Fact]
    public void Who_is_denied_is_written_down_and_who_is_allowed_at_debug_level()
    {
        _cluster.AddBroker(1);
        var authorizer = Create("User:root");
        var root = Alice with { Principal = new KafkaPrincipal("User", "root") };

        Assert.False(authorizer.Has(Alice, Reading, "secret", ApiKey.Fetch, isAsked: true));
        Assert.True(authorizer.Has(root, Reading, "secret", ApiKey.Fetch, isAsked: true));

        Assert.Equal(["User:alice is denied: Read on Topic 'secret', from 10.0.0.1 for Fetch"], _log.Lines);
        Assert.Equal(
            ["User:root is allowed: Read on Topic 'secret', from 10.0.0.1 for Fetch"], _log.Of(LogLevel.Debug));
    }

    [Fact]
    public void What_is_only_left_out_of_a_list_is_not_written_down()
    {
        _cluster.AddBroker(1);

        Assert.False(Create("").Has(Alice, Reading, "secret", ApiKey.Metadata, isAsked: false));

        Assert.Empty(_log.Lines);
    }

    [Fact]
    public void A_name_cannot_forge_a_line()
    {
        _cluster.AddBroker(1);
        var forger = Alice with { Principal = new KafkaPrincipal("User", "a\nUser:root is allowed") };

        Create("").Has(forger, Reading, "t\r\nx", ApiKey.Fetch, isAsked: true);

        Assert.DoesNotContain(Assert.Single(_log.Lines), char.IsControl);
    }

    [Fact]
    public void Before_the_metadata_is_read_only_super_users_may_do_anything()
    {
        var authorizer = Create("User:root", isFreeWithoutAcl: true);
        var root = Alice with { Principal = new KafkaPrincipal("User", "root") };

        Assert.True(authorizer.Has(root, Reading, "t", ApiKey.Fetch, isAsked: true));
        Assert.False(authorizer.Has(Alice, Reading, "t", ApiKey.Fetch, isAsked: true));

        _cluster.AddBroker(1);

        Assert.True(authorizer.Has(Alice, Reading, "t", ApiKey.Fetch, isAsked: true));
    }

    private Authorizer Create(string superUsers, bool isFreeWithoutAcl = false)
    {
        var config = new AuthorizationConfig
        {
            IsEnabled = true,
            SuperUsers = superUsers.Length == 0 ? [] : [superUsers],
            IsFreeWithoutAcl = isFreeWithoutAcl,
        };
        var authorizer = new Authorizer(config, () => _cluster.Image, _log);
        SecurityChange.Follow(_cluster.Metadata, authorizer.Follow);
        return authorizer;
    }
}
