using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;

namespace FastLog.WebConsole.Api;

/// <summary>Says what is wrong with a request's fields. ASP.NET Core's own messages name the types of .NET.</summary>
internal static partial class BindingFaults
{
    public static string Explain(BadHttpRequestException failure) => failure.InnerException is JsonException json
        ? $"{Explain(json)} /api lists the fields of each request."
        : Parameter().Match(failure.Message) is { Success: true, Groups: [_, var name, var value] }
            ? $"'{JsonNamingPolicy.CamelCase.ConvertName(name.Value)}' "
                + (value.Success ? $"cannot be {value.Value}." : "is missing.")
            : failure.Message;

    private static string Explain(JsonException failure)
    {
        var field = failure.Path?.TrimStart('$', '.') is { Length: > 0 } path ? $"'{path}'" : "The body";
        return Says("could not be mapped") ? $"{field} is not a field of this request."
            : Says("missing required") ? $"{field} lacks {failure.Message.Split(": ", 2)[^1].TrimEnd('.')}."
            : Says("Duplicate property") ? $"{field} is given twice."
            : Says("null values") ? $"{field} cannot be null."
            : Says("could not be converted") ? $"{field} has the wrong kind of value, or a number that does not fit."
            : failure.Message;

        bool Says(string words) => failure.Message.Contains(words, StringComparison.Ordinal);
    }

    [GeneratedRegex("""^(?:Failed to bind|Required) parameter "[^"]* (\w+)"(?: from (".*"))?""")]
    private static partial Regex Parameter();
}
