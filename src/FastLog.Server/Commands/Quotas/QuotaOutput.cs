using System.Globalization;
using FastLog.Client;
using FastLog.Security.Quotas;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Quotas;

/// <summary>Prints quotas: a table for people, JSON for programs.</summary>
internal static class QuotaOutput
{
    private const string Default = "(default)";

    public static void List(IReadOnlyList<ClientQuota> quotas, bool isJson, TextWriter? writer = null) =>
        CommandOutput.Write(
            quotas
                .OrderBy(quota => Subject(quota.Entity), StringComparer.Ordinal)
                .Select(quota => new QuotaDocument(
                    [.. quota.Entity.Parts.Select(part => new EntityPart(part.Type, part.Name))],
                    new SortedDictionary<string, double>(quota.Limits.ToDictionary(), StringComparer.Ordinal)))
                .ToList(),
            isJson,
            static (listed, to) =>
            {
                var table = new TextTable().Text("USER").Text("CLIENT ID").Text("IP").Text("QUOTA").Number("VALUE");
                foreach (var item in listed)
                {
                    foreach (var (key, value) in item.Quotas)
                    {
                        table.Row(
                            Cell(item, QuotaEntity.UserType),
                            Cell(item, QuotaEntity.ClientIdType),
                            Cell(item, QuotaEntity.IpType),
                            key,
                            Text(value));
                    }
                }

                table.WriteTo(to);
            },
            writer);

    public static void Changed(
        QuotaEntity entity, IReadOnlyDictionary<string, double?> changes, bool isDryRun, TextWriter? writer = null)
    {
        writer ??= Console.Out;
        var verb = isDryRun ? "could " : "";
        foreach (var (key, value) in changes)
        {
            writer.WriteLine(value is { } limit
                ? $"{verb}set {key}={Text(limit)} of {Subject(entity)}"
                : $"{verb}delete {key} of {Subject(entity)}");
        }
    }

    private static string Subject(QuotaEntity entity) =>
        string.Join(", ", entity.Parts.Select(part => $"{part.Type} {ShownText.Of(part.Name ?? Default)}"));

    private static string? Cell(QuotaDocument quota, string type) =>
        quota.Entity.FirstOrDefault(part => part.Type == type) is { } found ? found.Name ?? Default : null;

    private static string Text(double value) => value.ToString("0.######", CultureInfo.InvariantCulture);

    internal sealed record QuotaDocument(IReadOnlyList<EntityPart> Entity, SortedDictionary<string, double> Quotas);

    /// <summary>A null name is the default.</summary>
    internal sealed record EntityPart(string Type, string? Name);
}
