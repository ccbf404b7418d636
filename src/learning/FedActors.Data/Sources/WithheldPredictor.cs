namespace FedActors.Data.Sources;

/// <summary>
/// A column that a site skips as an identifier, although it predicts the label. Either it holds categories that the model lacks,
/// or people whose rows belong on one side of the test split. Only the site's steward learns of it.
/// </summary>
/// <param name="Share">The share of the label's variance that the column explains.</param>
internal sealed record WithheldPredictor(ColumnProfile Column, double Share)
{
    private const int RowsMin = 30, RowsMax = 50_000, Shuffles = 20, Bins = 10;
    private const double ShareMin = 0.05;

    public static WithheldPredictor[] Find(Table table)
    {
        ColumnProfile[] withheld = [.. table.Profile.Columns.Where(column => column is { PassedOver: not null, Doubt: null }
            and ({ MayHoldCodes: true } or { RepeatsPersons: true } or { Clearance: not Clearance.Declaration }))];
        if (withheld is [] || table.Options.Label is not { } name || table.Profile.Find(name) is not { Doubt: null } label)
        {
            return [];
        }

        (double[] targets, string[][] cells) = ReadLabelled(table, label, withheld);
        if (targets.Length < RowsMin)
        {
            return [];
        }

        double Measure(ColumnProfile column, string[] own) =>
            ListGroupings(column, own).Max(groups => MeasureBeyondChance(groups, targets, label.Kind == ColumnKind.Number));
        return [.. withheld.Select((column, at) => new WithheldPredictor(column, Measure(column, cells[at])))
            .Where(found => found.Share >= ShareMin)];
    }

    /// <summary>Returns one warning for all columns, if there are any.</summary>
    public static IEnumerable<string> Warn(IEnumerable<WithheldPredictor> found)
    {
        WithheldPredictor[] columns = [.. found.OrderByDescending(each => each.Share).DistinctBy(each => each.Column.Name)];
        if (columns is [])
        {
            yield break;
        }

        IEnumerable<string> shares = columns.Select(each => $"\"{each.Column.Name}\" explains {100 * each.Share:0} % of it");
        IEnumerable<string> settings = columns
            .Select(each => each.Column.Kind == ColumnKind.Number ? "data.csv.numeric" : "data.csv.categorical").Distinct();
        yield return $"a withheld column predicts the label well: {string.Join(", ", shares)}. If it identifies nobody, "
            + $"list it in {string.Join(" or ", settings)}. Otherwise name it in data.csv.group, or test scores can be too "
            + "optimistic";
    }

    private static (double[] Targets, string[][] Cells) ReadLabelled(Table table, ColumnProfile label, ColumnProfile[] columns)
    {
        int place = table.PlaceOf(label.Name)!.Value;
        int[] places = [.. columns.Select(column => table.PlaceOf(column.Name)!.Value)];
        var schema = new SchemaColumn(label.Name, label.Kind)
        {
            Categories = [.. label.Categories.Select(level => level.Value)], Unit = label.Unit,
        };
        var missing = new Cells(table.Options.MissingWords);
        var encoder = new ColumnEncoder(place, schema, table.Readings[place], missing, table.Options);
        List<double> targets = [];
        List<string[]> rows = [];
        foreach (CellRows row in table.EachRow().Take(RowsMax))
        {
            if (encoder.Decode(row[place], out double number) is >= 0 and var level)
            {
                targets.Add(schema.HasCategories ? level : number);
                rows.Add(Array.ConvertAll(places, at => row[at].ToString()));
            }
        }

        return ([.. targets], [.. places.Select((_, at) => rows.Select(row => row[at]).ToArray())]);
    }

    /// <summary>Groups the rows by value. Numbers are also grouped by size, in case they are measurements.</summary>
    private static IEnumerable<People> ListGroupings(ColumnProfile column, string[] cells)
    {
        yield return People.Of(cells);
        if (column.Kind != ColumnKind.Number)
        {
            yield break;
        }

        int FindBin(string cell) => double.TryParse(cell, CultureInfo.InvariantCulture, out double number)
            ? Bins * column.Quantiles.Count(quantile => quantile < number) / column.Quantiles.Count
            : -1;
        yield return People.Of(cells.Select(FindBin));
    }

    /// <summary>Returns 0 unless the share is twice the largest one that shuffled labels reach.</summary>
    private static double MeasureBeyondChance(People groups, double[] targets, bool areNumbers)
    {
        double share = MeasureShare(groups, targets, areNumbers);
        double[] shuffled = [.. targets];
        var random = new SeededRandom(seed: 0, round: 0, slot: 0, RandomPurpose.Partition);
        for (int trial = 0; trial < Shuffles && share >= ShareMin; trial++)
        {
            random.Shuffle(shuffled.AsSpan());
            share = 2 * MeasureShare(groups, shuffled, areNumbers) < share ? share : 0;
        }

        return share;
    }

    /// <summary>
    /// Returns the adjusted R squared of the groups' means, or of their shares of each class. A group's first row counts as
    /// unexplained, because nothing predicts it.
    /// </summary>
    private static double MeasureShare(People groups, double[] targets, bool areNumbers)
    {
        double SumSquares(IEnumerable<double> part)
        {
            double[] values = [.. part];
            double mean = values.Average();
            return areNumbers ? values.Sum(value => (value - mean) * (value - mean))
                : values.CountBy(value => value).Sum(same => same.Value * (1 - ((double)same.Value / values.Length)));
        }

        int freedom = targets.Length - groups.All;
        double total = SumSquares(targets) / (targets.Length - 1);
        if (freedom < Bins || total == 0)
        {
            return 0;
        }

        double within = targets.Index().GroupBy(row => groups[row.Index], row => row.Item).Sum(SumSquares) / freedom;
        return (1 - (within / total)) * freedom / targets.Length;
    }
}
