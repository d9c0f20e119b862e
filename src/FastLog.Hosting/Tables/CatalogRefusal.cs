using System.Net;

namespace FastLog.Hosting.Tables;

/// <summary>An error of the REST catalog's protocol. Clients choose their exception by its status and type.</summary>
internal sealed class CatalogRefusal(HttpStatusCode status, string type, string message) : Exception(message)
{
    public int Status => (int)status;

    public string Type => type;

    public static CatalogRefusal Unauthenticated(string message) =>
        new(HttpStatusCode.Unauthorized, "NotAuthorizedException", message);

    public static CatalogRefusal UnknownToken() =>
        Unauthenticated("The token is unknown or has expired. Get a new one.");

    public static CatalogRefusal Forbidden(string message) =>
        new(HttpStatusCode.Forbidden, "ForbiddenException", message);

    public static CatalogRefusal NoRoute(string message) => new(HttpStatusCode.NotFound, "NotFoundException", message);

    public static CatalogRefusal NoNamespace(string name) =>
        new(HttpStatusCode.NotFound, "NoSuchNamespaceException", $"The namespace {name} does not exist.");

    // As with topics, a user without rights does not learn which names exist.
    public static CatalogRefusal NoTable(string name) => new(
        HttpStatusCode.NotFound,
        "NoSuchTableException",
        $"The table {name} does not exist yet, or this user may not read its topic.");

    public static CatalogRefusal NoView(string name) =>
        new(HttpStatusCode.NotFound, "NoSuchViewException", $"The view {name} does not exist.");

    public static CatalogRefusal Unavailable(string message) =>
        new(HttpStatusCode.ServiceUnavailable, "ServiceUnavailableException", message);
}
