using FastLog.Load.Conditions;
using FastLog.Load.Judging;
using FastLog.Load.Reports;
using Spectre.Console;

namespace FastLog.Load.Results;

/// <summary>Prints results for a person.</summary>
internal static class ResultTable
{
    /// <summary>One result: a line for every figure and condition that it has, then its warnings.</summary>
    public static void Print(LoadResult result)
    {
        Table table = new Table().Border(TableBorder.None).HideHeaders().AddColumn("").AddColumn("");
        foreach ((string head, Func<LoadResult, string> show) in ResultColumns.All)
        {
            string shown = show(result);
            if (shown != ResultColumns.Nothing)
            {
                table.AddRow(Markup.Escape(head), Markup.Escape(shown));
            }
        }

        table.AddEmptyRow();
        foreach (var line in ConditionLines.Of(result))
        {
            table.AddRow(Markup.Escape(line.Name), Markup.Escape(line.Text));
        }

        AnsiConsole.Write(table);
        foreach (var warning in RunWarnings.Of(result))
        {
            Console.WriteLine($"Note: {warning}");
        }

        if (result.Search is not null)
        {
            Console.WriteLine(Finding.Of(new("The cluster", result)));
        }
    }
}
