using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace FastLog.Hosting.Tables;

/// <summary>The catalog's OAuth endpoint, for engines that cannot send a password with each request.</summary>
internal static class TokenRoute
{
    private const int BodyBytesMax = 16 << 10;
    private const string FormType = "application/x-www-form-urlencoded";
    private const string Credentials = "client_credentials";

    // Iceberg's Java library renews a token this way, and logs in for that with the token or its credentials.
    private const string Exchange = "urn:ietf:params:oauth:grant-type:token-exchange";

    public static bool Matches(string method, string[] path) => method == "POST" && path is ["v1", "oauth", "tokens"];

    /// <summary>Also gives the errors, whose form is OAuth's and not the catalog's.</summary>
    public static async Task<JsonObject> AnswerAsync(HttpContext http, CatalogLogins logins)
    {
        if (await ReadFormAsync(http) is not { } form)
        {
            return Error("invalid_request", $"The body must be {FormType} of at most {BodyBytesMax} bytes.");
        }

        // With an actor, the engine asks for a token of one of its own users.
        if ($"{form["grant_type"]}" is not (Credentials or Exchange) || form.ContainsKey("actor_token"))
        {
            return Error("unsupported_grant_type", $"This catalog grants {Credentials}, and renews its own tokens.");
        }

        if (form["grant_type"] == Exchange && CatalogLogins.FindToken(http.Request) is { } token
            && form["subject_token"] != token)
        {
            return Error("invalid_request", "A token renews only itself: give it as subject_token too.");
        }

        try
        {
            return new JsonObject
            {
                ["access_token"] = await logins.GrantAsync(form["client_id"], $"{form["client_secret"]}", http),
                ["token_type"] = "bearer",
                ["issued_token_type"] = "urn:ietf:params:oauth:token-type:access_token",
                ["expires_in"] = CatalogTokens.LifetimeSeconds,
            };
        }
        catch (CatalogRefusal refusal) when (refusal.Status == StatusCodes.Status401Unauthorized)
        {
            return Error("invalid_client", refusal.Message, refusal.Status);
        }

        JsonObject Error(string code, string description, int status = StatusCodes.Status400BadRequest)
        {
            http.Response.StatusCode = status;
            return new JsonObject { ["error"] = code, ["error_description"] = description };
        }
    }

    private static async Task<IFormCollection?> ReadFormAsync(HttpContext http)
    {
        http.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = BodyBytesMax;
        try
        {
            return http.Request.ContentType?.StartsWith(FormType, StringComparison.OrdinalIgnoreCase) == true
                ? await http.Request.ReadFormAsync(http.RequestAborted)
                : null;
        }
        catch (Exception e) when (e is BadHttpRequestException or InvalidDataException or InvalidOperationException)
        {
            return null;
        }
    }
}
