using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing;

namespace FastLog.WebConsole.Api;

/// <summary>
/// A request that changes something is carried out as it was written, or not at all. ASP.NET Core would drop what a
/// route does not know, so that a DELETE meant for one partition would empty them all.
/// </summary>
internal static class StrictChanges
{
    /// <summary>Makes bodies refuse fields that are unknown or repeated. Only changes have bodies.</summary>
    public static void Apply(JsonSerializerOptions options)
    {
        options.UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow;
        options.AllowDuplicateProperties = false;
    }

    /// <summary>Refuses parameters and bodies that the route would ignore or guess at.</summary>
    public static async Task CheckAsync(HttpContext context, RequestDelegate next)
    {
        var request = context.Request;
        if (!HttpMethods.IsGet(request.Method) && context.GetEndpoint() is RouteEndpoint route)
        {
            CheckQuery(request.Query, route);
            await (route.Metadata.GetMetadata<IAcceptsMetadata>()?.RequestType is { } type
                ? CheckChoicesAsync(request, type)
                : RefuseBodyAsync(request));
        }

        await next(context);
    }

    private static void CheckQuery(IQueryCollection query, RouteEndpoint route)
    {
        var known = QueryParameters.Of(route);
        foreach (var (name, values) in query)
        {
            ApiException.Require(
                known.TryGetValue(name, out var type),
                $"This request has no parameter '{name}', and nothing was changed. It takes "
                + (known.Count == 0 ? "no parameters." : $"only {string.Join(", ", known.Keys)}."));

            // An empty value, as from a script's unset variable, would count as no parameter, which often means all.
            ApiException.Require(values is [{ Length: > 0 }], $"'{name}' must be given once, and with a value.");
            if (type.IsEnum)
            {
                RequireOneOf(type, name, values[0]);
            }
        }
    }

    private static async Task CheckChoicesAsync(HttpRequest request, Type body)
    {
        var json = ApiJson.OptionsOf(request.HttpContext);
        var choices = json.GetTypeInfo(body).Properties.Where(property => property.PropertyType.IsEnum).ToList();
        if (choices.Count == 0 || !request.HasJsonContentType())
        {
            return;
        }

        // The handler reads the body again. It stays in memory, since a broker may have no temporary folder.
        request.EnableBuffering(bufferThreshold: int.MaxValue);
        try
        {
            var fields = await request.ReadFromJsonAsync(json.GetTypeInfo<Dictionary<string, JsonElement>>()) ?? [];
            foreach (var (name, value) in fields)
            {
                if (choices.Find(one => one.Name.Equals(name, StringComparison.OrdinalIgnoreCase)) is { } choice)
                {
                    RequireOneOf(choice.PropertyType, name, value.ToString());
                }
            }
        }
        catch (JsonException e)
        {
            throw new BadHttpRequestException(e.Message, e);
        }

        request.Body.Position = 0;
    }

    // .NET would combine the numbers of "Read,Write" to that of another operation, Alter.
    private static void RequireOneOf(Type choices, string name, string? value) => ApiException.Require(
        Enum.GetNames(choices).Contains(value, StringComparer.OrdinalIgnoreCase),
        $"'{name}' must be one of {string.Join(", ", Enum.GetNames(choices))}.");

    // Some clients send an empty object with every request.
    private static async Task RefuseBodyAsync(HttpRequest request)
    {
        var head = new byte[3];
        var length = await request.Body.ReadAtLeastAsync(
            head, head.Length, throwOnEndOfStream: false, request.HttpContext.RequestAborted);
        ApiException.Require(
            head.AsSpan(0, length) is [] or [(byte)'{', (byte)'}'],
            "This request takes no body, and nothing was changed. /api lists its parameters.");
    }
}
