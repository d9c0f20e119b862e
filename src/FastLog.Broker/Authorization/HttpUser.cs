using FastLog.Security;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Authorization;

/// <summary>Somebody who asks over HTTP, and what the ACLs allow him.</summary>
public sealed class HttpUser
{
    private readonly Authorizer? _authorizer;

    internal HttpUser(Requester who, Authorizer? authorizer) => (Who, _authorizer) = (who, authorizer);

    /// <summary>The node itself, which may do everything.</summary>
    public static HttpUser Node { get; } = new(new Requester(KafkaPrincipal.Anonymous, ""), authorizer: null);

    /// <summary>The user and the address.</summary>
    public Requester Who { get; }

    /// <summary>Who he is.</summary>
    public KafkaPrincipal Principal => Who.Principal;

    /// <summary>The hash that the cluster keeps of the password of his login; empty if none was checked.</summary>
    public byte[] Secret { get; init; } = [];

    /// <summary>Whether he may do something to a resource.</summary>
    /// <param name="operation">What.</param>
    /// <param name="type">The type of the resource.</param>
    /// <param name="name">Its name.</param>
    /// <param name="isAsked">Whether a refusal is logged: not for what is only left out of a list.</param>
    public bool May(AclOperation operation, AclResourceType type, string name, bool isAsked) =>
        _authorizer?.Has(Who, new Right(type, operation), name, "SchemaRegistry", isAsked) ?? true;

    /// <summary>Whether the Iceberg catalog may show this user a table of a topic.</summary>
    public bool MayReadTableOf(string topic, bool isAsked) =>
        _authorizer?.Has(Who, new Right(AclResourceType.Topic, AclOperation.Read), topic, "IcebergCatalog", isAsked)
        ?? true;
}
