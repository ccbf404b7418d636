using System.Globalization;
using System.Runtime.InteropServices;
using FedActors.Analyses.Primitive;
using FedActors.Core.Randomness;

namespace FedActors.Bench.Trees;

/// <summary>Rows in memory as float64 columns. A category holds the indices of its levels. The last column is the label.</summary>
internal sealed record TreeTable(StudyColumn[] Columns, double[][] Values)
{
    public const int SiteCount = 4, GeneratedFeatures = 28;

    public int Rows => Values[0].Length;

    /// <summary>The number of classes, or 0 for regression.</summary>
    public int Classes => Columns[^1].Levels?.Count ?? 0;

    public SiteData Data => new(Rows, Columns.Zip(Values).ToDictionary(each => each.First.Name, each => each.Second));

    /// <summary>Generates two classes that depend on most of 28 correlated features, with interactions and noise.</summary>
    public static TreeTable Generate(int rows, int site)
    {
        var random = new SeededRandom(32, 0, site, RandomPurpose.DataGeneration);
        double[][] values = [.. Enumerable.Range(0, GeneratedFeatures + 1).Select(_ => new double[rows])];
        for (int row = 0; row < rows; row++)
        {
            double margin = 0, previous = 0, shared = (random.NextGaussian() / 2) + (site / 8.0);
            for (int feature = 0; feature < GeneratedFeatures; feature++)
            {
                double x = random.NextGaussian() + shared;
                values[feature][row] = (float)(feature % 3 == 0 ? Math.Exp(x / 2) : x);
                margin += (feature % 4) switch { 0 => Math.Sin(2 * x), 1 => x * previous / 2, 2 => 1 - Math.Abs(x), _ => -x / 4 };
                previous = x;
            }

            values[^1][row] = random.NextDouble() < 1 / (1 + Math.Exp((1.5 - margin) / 2)) ? 1 : 0;
        }

        return new TreeTable([.. Enumerable.Range(1, GeneratedFeatures).Select(n => new StudyColumn($"x{n}")), new("y", ["0", "1"])], values);
    }

    public static TreeTable[] GenerateSites(int rows) => [.. Enumerable.Range(0, SiteCount).Select(site => Generate(rows / SiteCount, site))];

    /// <summary>Parses cells that are numbers, levels or empty.</summary>
    /// <param name="columns">The positions of the features and then of the label.</param>
    public static TreeTable Parse(string[] names, string[][] rows, int[] columns, bool isRegression)
    {
        static bool IsNumber(string cell) => cell == "" || double.TryParse(cell, CultureInfo.InvariantCulture, out _);
        string[]?[] levels = [.. columns.Select(at => (at != columns[^1] || isRegression) && rows.All(row => IsNumber(row[at])) ? null
            : rows.Select(row => row[at]).Where(cell => cell != "").Distinct().Order(StringComparer.Ordinal).ToArray())];
        return new TreeTable(
            [.. columns.Zip(levels, (at, known) => new StudyColumn(names[at], known))],
            [.. columns.Zip(levels, (at, known) => Array.ConvertAll(rows, row => row[at] == "" ? double.NaN
                : known is null ? double.Parse(row[at], CultureInfo.InvariantCulture) : Array.IndexOf(known, row[at])))]);
    }

    public TreeTable Subset(IEnumerable<int> rows)
    {
        int[] chosen = [.. rows];
        return this with { Values = [.. Values.Select(column => Array.ConvertAll(chosen, row => column[row]))] };
    }

    /// <summary>Writes the features of all tables row by row, and then their labels.</summary>
    public static void Write(string path, params TreeTable[] tables)
    {
        using var file = new FileStream(path, FileMode.Create, FileAccess.Write, FileShare.None, 1 << 20);
        var cells = new double[tables[0].Columns.Length - 1];
        foreach ((TreeTable table, int row) in tables.SelectMany(table => Enumerable.Range(0, table.Rows).Select(row => (table, row))))
        {
            for (int feature = 0; feature < cells.Length; feature++)
            {
                cells[feature] = table.Values[feature][row];
            }

            file.Write(MemoryMarshal.AsBytes(cells.AsSpan()));
        }

        Array.ForEach(tables, table => file.Write(MemoryMarshal.AsBytes(table.Values[^1].AsSpan())));
    }
}
