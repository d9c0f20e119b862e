using System.Buffers;
using System.Text;
using FastLog.Broker.Authorization;
using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Tests.Authorization;

/// <summary>
/// Walks the table of rights: for each API and each right that it needs somebody asks who may do everything but just
/// that. He is refused, and told the same of what is there as of what is not.
/// </summary>
public sealed class ApiRightsTests(GuardedBroker guarded) : IClassFixture<GuardedBroker>
{
    // What is not named in the request is left out of the answer instead.
    private static readonly (ApiKey, AclResourceType)[] Lists =
    [
        (ApiKey.ListGroups, AclResourceType.Group),
        (ApiKey.DescribeChanges, AclResourceType.Topic),
        (ApiKey.DescribeChanges, AclResourceType.Group),
        (ApiKey.DescribeChanges, AclResourceType.Cluster),
        (ApiKey.ListTransactions, AclResourceType.TransactionalId),
        (ApiKey.DescribeTransactions, AclResourceType.Topic),
        (ApiKey.ConsumerGroupDescribe, AclResourceType.Topic),
        (ApiKey.StreamsGroupDescribe, AclResourceType.Topic),
    ];

    // What they need depends on whose tokens they are: see TokenRightsTests.
    private static readonly ApiKey[] TestedWithTokens = [ApiKey.CreateDelegationToken, ApiKey.DescribeDelegationToken];

    // Their topics take a session or a share group to be asked about: see ShareRightsTests.
    private static readonly ApiKey[] TestedWithShareGroups =
        [ApiKey.ShareFetch, ApiKey.ShareAcknowledge, ApiKey.ShareGroupDescribe, ApiKey.DeleteShareGroupOffsets];

    // Their topics are deleted ones, named by id: see UndeleteTests of the command line.
    private static readonly ApiKey[] TestedWithDeletedTopics = [ApiKey.DescribeDeletedTopics, ApiKey.AlterDeletedTopic];

    public static TheoryData<string, ApiKey, int> Rows() => RowsWhere(_ => true);

    // What is asked as a whole of the cluster could change it; what the rights are about decides nothing there.
    public static TheoryData<string, ApiKey, int> RowsOfParts() => RowsWhere(right => right.Whole is null);

    private static TheoryData<string, ApiKey, int> RowsWhere(Func<ApiRight, bool> isWanted)
    {
        var rows = new TheoryData<string, ApiKey, int>();
        foreach (var (listener, rights, flag) in new[]
        {
            (GuardedBroker.Clients, ApiRights.OfBrokers, ApiListeners.Broker),
            (GuardedBroker.Controller, ApiRights.OfControllers, ApiListeners.Controller),
        })
        {
            foreach (var api in ApiCatalog.All.Where(api => api.Listeners.HasFlag(flag)).Select(api => api.Key))
            {
                if (TestedWithTokens.Contains(api) || rights.Find(api) is not { } right || !isWanted(right))
                {
                    continue;
                }

                for (var i = 0; i < RightsOf(rights, api).Count; i++)
                {
                    if (!TestedWithShareGroups.Concat(TestedWithDeletedTopics).Contains(api)
                        || RightsOf(rights, api)[i].Resource != AclResourceType.Topic)
                    {
                        rows.Add(listener, api, i);
                    }
                }
            }
        }

        return rows;
    }

    [Theory]
    [MemberData(nameof(Rows))]
    public void Who_lacks_a_right_is_refused_and_learns_nothing(string listener, ApiKey api, int index)
    {
        Prepare();
        var rights = listener == GuardedBroker.Clients ? ApiRights.OfBrokers : ApiRights.OfControllers;
        var right = RightsOf(rights, api)[index];
        using var client = guarded.ConnectAs(UserWithout(api, right), listener);
        var name = NameOf(right.Resource);
        var gone = name.Replace("there", "gone-", StringComparison.Ordinal);

        var (errors, answer) = Ask(client, ApiSamples.For(api, right, name));

        if (Lists.Contains((api, right.Resource)))
        {
            Assert.DoesNotContain(name, answer, StringComparison.Ordinal);
            using var all = guarded.ConnectAs(UserWithout(api, null), listener);
            Assert.Empty(Refusals(Ask(all, ApiSamples.For(api, right, name)).Errors));
            return;
        }

        Assert.Contains(RefusalOf(api, right, rights.Find(api)!), errors);
        var (_, ofGone) = Ask(client, ApiSamples.For(api, right, gone));
        Assert.Equal(answer.Replace(name, gone, StringComparison.Ordinal), ofGone);
    }

    [Theory]
    [MemberData(nameof(RowsOfParts))]
    public void Who_has_all_rights_is_not_refused(string listener, ApiKey api, int index)
    {
        var rights = listener == GuardedBroker.Clients ? ApiRights.OfBrokers : ApiRights.OfControllers;
        Prepare();
        var right = RightsOf(rights, api)[index];
        using var client = guarded.ConnectAs(UserWithout(api, null), listener);

        var (errors, _) = Ask(client, ApiSamples.For(api, right, "free-" + Guid.NewGuid()));

        Assert.Empty(Refusals(errors));
    }

    [Fact]
    public void Every_API_that_is_served_has_a_row()
    {
        Assert.All(Served(GuardedBroker.Clients), api => Assert.NotNull(ApiRights.OfBrokers.Find(api)));
        Assert.All(Served(GuardedBroker.Controller), api => Assert.NotNull(ApiRights.OfControllers.Find(api)));
    }

    private static List<Right> RightsOf(ApiRights rights, ApiKey api) => rights.Find(api) is not { } row
        ? []
        : row.Whole is { } whole ? [whole] : [.. row.Parts];

    private static string NameOf(AclResourceType type) => type switch
    {
        AclResourceType.Topic => ApiSamples.Topic,
        AclResourceType.Group => ApiSamples.Group,
        AclResourceType.TransactionalId => ApiSamples.TransactionalId,
        _ => AclBinding.ClusterName,
    };

    // A follower that is no node is told so of every partition.
    private static ErrorCode RefusalOf(ApiKey api, Right right, ApiRight row) =>
        api == ApiKey.Fetch && row.Whole is null ? ErrorCode.TopicAuthorizationFailed : right.Refusal;

    private static IEnumerable<ErrorCode> Refusals(IEnumerable<ErrorCode> errors) =>
        errors.Where(error => error.ToString().EndsWith("AuthorizationFailed", StringComparison.Ordinal));

    private static (List<ErrorCode> Errors, string Answer) Ask(
        TestClient client, (IRequest Request, short Version) sample)
    {
        var (request, version) = sample;
        var frame = client.SendBytes(client.Frame(request, version)).ToArray();
        var reader = new MessageReader(new ReadOnlySequence<byte>(frame));
        ResponseHeader.Decode(ref reader, request.ApiKey, version);
        var response = ApiCatalog.CreateResponse(request.ApiKey);
        response.Decode(ref reader, version);
        var errors = new Collected();
        response.CollectErrors(errors);
        // All but the number of the request.
        return (errors, Encoding.Latin1.GetString(frame.AsSpan(sizeof(int))));
    }

    private HashSet<ApiKey> Served(string listener)
    {
        using var client = guarded.ConnectAs("root", listener);
        var request = new ApiVersionsRequest { ClientSoftwareName = "t", ClientSoftwareVersion = "1" };
        return [.. client.Send(request, 3).ApiKeys.Select(api => (ApiKey)api.ApiKey)];
    }

    /// <summary>Makes a user who may do everything but one thing, and what stands in for it.</summary>
    private string UserWithout(ApiKey api, Right? right)
    {
        var user = "without-" + Guid.NewGuid();
        var principal = "User:" + user;
        guarded.Allow([.. new[]
        {
            AclResourceType.Topic, AclResourceType.Group, AclResourceType.Cluster, AclResourceType.TransactionalId,
        }.Select(type => new AclBinding(
            type,
            type == AclResourceType.Cluster ? AclBinding.ClusterName : "*",
            AclPatternType.Literal,
            principal,
            "*",
            AclOperation.All,
            AclPermissionType.Allow))]);
        if (right is not null)
        {
            Deny(right.Resource, right.Operation);
            if (right.OrOnCluster is { } operation)
            {
                Deny(AclResourceType.Cluster, operation);
            }

            if (api == ApiKey.InitProducerId && right.Resource == AclResourceType.Cluster)
            {
                Deny(AclResourceType.Topic, AclOperation.Write);
            }
        }

        return user;

        void Deny(AclResourceType type, AclOperation operation) => guarded.Allow(new AclBinding(
            type,
            type == AclResourceType.Cluster ? AclBinding.ClusterName : "*",
            AclPatternType.Literal,
            principal,
            "*",
            operation,
            AclPermissionType.Deny));
    }

    /// <summary>Makes what is there: a topic with a record, a group with an offset, an open transaction.</summary>
    private void Prepare()
    {
        lock (guarded)
        {
            if (guarded.Broker.Server.Image.FindTopic(ApiSamples.Topic) is not null)
            {
                return;
            }

            var admin = guarded.Admin;
            admin.CreateTopic(ApiSamples.Topic);
            admin.Produce(ApiSamples.Topic, TestBatch.Of("secret"));
            admin.Send(new FindCoordinatorRequest { Key = ApiSamples.Group }, 3);
            var commit = ApiSamples.For(
                ApiKey.OffsetCommit, new Right(AclResourceType.Group, AclOperation.Read), ApiSamples.Group).Request;
            Wait.Until(
                () => admin.Send((OffsetCommitRequest)commit, 9).Topics[0].Partitions[0].ErrorCode == ErrorCode.None);
            var transaction = new TransactionalClient(admin, ApiSamples.TransactionalId);
            transaction.Init();
            Assert.Equal(ErrorCode.None, transaction.Add(ApiSamples.Topic));
        }
    }

    private sealed class Collected : List<ErrorCode>, IErrorCollector;
}
