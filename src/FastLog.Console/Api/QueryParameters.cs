using System.Globalization;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing;

namespace FastLog.WebConsole.Api;

/// <summary>The parameters that a route takes from the query.</summary>
internal static class QueryParameters
{
    /// <summary>Their types, by their names.</summary>
    public static Dictionary<string, Type> Of(RouteEndpoint route) =>
        route.Metadata.GetOrderedMetadata<IParameterBindingMetadata>()
            .Where(parameter => parameter.HasTryParse || parameter.ParameterInfo.ParameterType == typeof(string))
            .Where(parameter => route.RoutePattern.GetParameter(parameter.Name) is null)
            .ToDictionary(
                parameter => JsonNamingPolicy.CamelCase.ConvertName(parameter.Name),
                parameter => parameter.ParameterInfo.ParameterType,
                StringComparer.OrdinalIgnoreCase);

    /// <summary>
    /// Refuses a value that is not of its parameter's type. The code that ASP.NET Core generates would answer
    /// <c>page=x</c> without a reason, and take <c>partition=</c> for all partitions or for the first.
    /// </summary>
    public static Task CheckAsync(HttpContext context, RequestDelegate next)
    {
        foreach (var (name, type) in context.GetEndpoint() is RouteEndpoint route ? Of(route) : [])
        {
            string? value = context.Request.Query[name];
            ApiException.Require(
                value is null || Fits(value, Nullable.GetUnderlyingType(type) ?? type),
                $"'{name}' cannot be \"{value}\".");
        }

        return next(context);
    }

    private static bool Fits(string value, Type type) => type.IsEnum
        ? Enum.TryParse(type, value, out _)
        : Type.GetTypeCode(type) switch
        {
            TypeCode.Boolean => bool.TryParse(value, out _),
            TypeCode.Int32 => int.TryParse(value, CultureInfo.InvariantCulture, out _),
            TypeCode.Int64 => long.TryParse(value, CultureInfo.InvariantCulture, out _),
            _ => true,
        };
}
