using FastLog.Client;
using FastLog.Operations;
using FastLog.WebConsole.Sessions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace FastLog.WebConsole.Api;

/// <summary>The history of changes.</summary>
internal static class ChangeApi
{
    private const int ChangesMax = 1_000;

    public static void Map(IEndpointRouteBuilder api) => api.MapGet("/changes", ListAsync);

    /// <summary>Lists who changed what: the newest 1,000 entries that match. The search looks at all their texts.
    /// 'missing' says where there are gaps, and whether older entries match too. With 'units', the details have
    /// times and sizes such as 30 d in place of plain numbers.</summary>
    public static async Task<Paged<RecordedChange>> ListAsync(
        Session session,
        [AsParameters] PageQuery query,
        string? type,
        string? resource,
        string? user,
        bool units = false)
    {
        var filter = new ChangeFilter
        {
            ResourceType = type,
            Resource = resource,
            User = user,
            Text = units ? ConfigAmounts.AsInDetail(query.Search) : query.Search,
            Limit = ChangesMax + 1,
        };
        var (changes, gaps) = await session.Admin.DescribeHistoryAsync(filter, session.Ended);
        var missing = gaps.OrderByDescending(gap => gap.LastTimeMs).Select(gap => $"{HistoryGaps.Describe(gap)}.")
            .ToList();
        if (changes.Count > ChangesMax)
        {
            missing.Insert(0, $"Only the newest {ChangesMax} are listed. Search to find older ones.");
        }

        var page = (query with { Search = "" }).Cut(changes.Take(ChangesMax), change => change.Resource);
        var shown = page.Items.Select(change =>
            units ? change with { Details = [.. change.Details.Select(ConfigAmounts.ShowInDetail)] } : change);
        return page.With(shown) with { Missing = missing is [] ? null : missing };
    }
}
