using Spectre.Console;
using Table = Spectre.Console.Table;

namespace FedActors.Cli.Screens;

/// <summary>
/// A table that never wraps a cell. On a narrow terminal it omits whole columns, least important first. Empty columns are
/// always omitted.
/// </summary>
/// <param name="columns">
/// The headings from left to right, each with a rank. Columns of higher rank are omitted first; rank 0 is never omitted for
/// lack of space.
/// </param>
internal sealed class FittedTable(params IReadOnlyList<(string Head, int Rank)> columns)
{
    // The width that the border adds to each column and to the whole table.
    private const int ColumnExtra = 3, TableExtra = 1;

    private readonly List<string[]> _rows = [];

    /// <summary>Formats a count that is rarely above 0, so that its column is usually omitted.</summary>
    public static string CountIfAny(int count) => count == 0 ? "-" : $"{count}";

    public void Add(params string[] cells) => _rows.Add(cells);

    /// <summary>Draws as many columns as fit the console's width.</summary>
    public void Write(IAnsiConsole console)
    {
        List<int> shown = Fitting(console.Profile.Width);
        Table table = new Table().Border(TableBorder.Simple);
        table.ShowRowSeparators = false;
        foreach (int column in shown)
        {
            table.AddColumn(new TableColumn(Markup.Escape(Screen.Printable(columns[column].Head))).RightAligned().NoWrap());
        }

        foreach (string[] row in _rows)
        {
            table.AddRow([.. shown.Select(column => Markup.Escape(Screen.Printable(row[column])))]);
        }

        console.Write(table);
    }

    public void WriteOr(string none)
    {
        if (_rows.Count == 0)
        {
            Console.Out.WriteLine(Screen.Printable(none));
        }
        else
        {
            Write(Screen.For(wantsJson: false).Out);
        }
    }

    private List<int> Fitting(int width)
    {
        List<int> shown = [.. Enumerable.Range(0, columns.Count).Where(column => _rows.Count == 0 || _rows.Any(row => row[column] != "-"))];
        while (shown.Sum(column => Width(column) + ColumnExtra) + TableExtra > width && shown.MaxBy(column => columns[column].Rank) is var least && columns[least].Rank > 0)
        {
            shown.Remove(least);
        }

        return shown;
    }

    private int Width(int column) => _rows.Select(row => row[column].Length).Append(columns[column].Head.Length).Max();
}
