using System.Text.Json.Nodes;
using FastLog.Registry.Rules;
using FastLog.Registry.State;
using FastLog.Security.Authorization;

namespace FastLog.Registry.Api;

/// <summary>What is under <c>/config</c> and <c>/mode</c>. Everybody who is let in may read the global ones.</summary>
internal static class SettingRoutes
{
    public static async Task<JsonNode> GetConfigAsync(Call call, string? subject)
    {
        var state = await OpenAsync(call, subject);
        return subject is null or Subjects.Global || call.Flag("defaultToGlobal") ? state.ConfigOf(subject)
            : state.OwnConfig(subject) ?? throw new RegistryException(
                RegistryError.SubjectConfigNotFound,
                $"Subject '{subject}' does not have subject-level compatibility configured");
    }

    public static async Task<JsonNode> SetConfigAsync(Call call, string? subject)
    {
        call.Rights.Require(AclOperation.AlterConfigs, subject);
        return await call.WriteAsync(state => Settings.SetConfig(state, subject, call.Body));
    }

    public static async Task<JsonNode> DeleteConfigAsync(Call call, string? subject)
    {
        call.Rights.Require(AclOperation.AlterConfigs, subject);
        return await call.WriteAsync(state => Settings.DeleteConfig(state, subject));
    }

    public static async Task<JsonNode> GetModeAsync(Call call, string? subject)
    {
        var state = await OpenAsync(call, subject);
        return Show(subject is null or Subjects.Global || call.Flag("defaultToGlobal") ? state.ModeOf(subject)
            : state.OwnMode(subject) ?? throw new RegistryException(
                RegistryError.SubjectModeNotFound, $"Subject '{subject}' does not have subject-level mode configured"));
    }

    public static async Task<JsonNode> SetModeAsync(Call call, string? subject)
    {
        // An import chooses ids, which all subjects share.
        var mode = call.Body.Text("mode");
        var isImport = Settings.Import.Equals(mode, StringComparison.OrdinalIgnoreCase);
        call.Rights.Require(AclOperation.AlterConfigs, isImport ? null : subject);
        return Show(await call.WriteAsync(state => Settings.SetMode(state, subject, mode, call.Flag("force"))));
    }

    public static async Task<JsonNode> DeleteModeAsync(Call call, string? subject)
    {
        call.Rights.Require(AclOperation.AlterConfigs, subject);
        return Show(await call.WriteAsync(state => Settings.DeleteMode(state, subject)));
    }

    private static JsonObject Show(string mode) => new() { ["mode"] = mode };

    private static async Task<RegistryState> OpenAsync(Call call, string? subject)
    {
        var state = await call.ReadAsync();
        if (subject is not null && Subjects.NameOf(subject).Length > 0)
        {
            call.Rights.RequireRead(state, subject);
        }

        return state;
    }
}
