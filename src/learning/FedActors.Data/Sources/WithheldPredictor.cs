namespace FedActors.Data.Sources;

/// <summary>
/// A column that a site withholds, wholly or in part, with its worth for the label. If that is high, either it holds categories
/// that the model lacks, or people whose rows belong on one side of the test split. Only the site's steward learns of it.
/// </summary>
/// <param name="Share">The share of the label's variance that the withheld values explain.</param>
internal sealed record WithheldPredictor(ColumnProfile Column, double Share)
{
    /// <summary>The least <see cref="Share"/> at which withholding a column costs accuracy.</summary>
    public const double ShareMin = 0.05;

    private const int RowsMin = 30, RowsMax = 50_000, Shuffles = 20, Bins = 10;

    /// <summary>Returns the withheld columns that predict the label well.</summary>
    public static WithheldPredictor[] Find(Table table) =>
    [
        .. Measure(table, [.. table.Profile.Columns.Where(IsWithheld)], table.Options.Label)
            .Where(found => found.Share >= ShareMin),
    ];

    /// <summary>Returns the worth of these columns, or nothing if the table has too few rows with a label.</summary>
    public static WithheldPredictor[] Measure(Table table, ColumnProfile[] columns, string? labelName)
    {
        if (labelName is null || table.Profile.Find(labelName) is not { Doubt: null } label)
        {
            return [];
        }

        ColumnProfile[] features = Array.FindAll(columns, column => column.Name != label.Name);
        (double[] targets, string[][] cells) = features is [] ? ([], []) : ReadLabelled(table, label, features);
        if (targets.Length < RowsMin)
        {
            return [];
        }

        bool areNumbers = label.Kind == ColumnKind.Number;
        double MeasureGain(ColumnProfile column, string[] own)
        {
            double whole = ListGroupings(column, own).Max(groups => MeasureBeyondChance(groups, targets, areNumbers));
            if (column is not { PassedOver: null, Guard: { } guard })
            {
                return whole;
            }

            bool IsUsed(string cell) => guard.Permits(table.Options.SpelledValue(cell, column.Name));
            HashSet<string> used = [.. own.Distinct().Where(IsUsed)];
            People known = People.Of(own.Select(cell => used.Contains(cell) ? cell : ""));
            return whole - Math.Max(0, MeasureShare(known, targets, areNumbers));
        }

        return [.. features.Select((column, at) => new WithheldPredictor(column, Math.Max(0, MeasureGain(column, cells[at]))))];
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
        IEnumerable<string> remedies = columns.Select(each => DescribeRemedy(each.Column)).Distinct();
        yield return $"a withheld column predicts the label well: {string.Join(", ", shares)}. If it identifies nobody, "
            + $"{string.Join(" or ", remedies)}. Otherwise name it in data.csv.group, or test scores can be too optimistic";
    }

    private static string DescribeRemedy(ColumnProfile column) => column switch
    {
        { Kind: ColumnKind.Number } => "list it in data.csv.numeric",
        { Guard: not null } => "allow it with `fedactors site allow`",
        _ => "list it in data.csv.categorical",
    };

    private static bool IsWithheld(ColumnProfile column) => column switch
    {
        { Doubt: not null } => false,
        { PassedOver: not null } and ({ MayHoldCodes: true } or { RepeatsPersons: true } or { MayBeCategories: true }) => true,

        // A value with a single row predicts nothing.
        _ => FrequentLevels.ListWithheld(column, cellMin: 2).Any()
            && !Sentences.AreMost([.. column.Levels.Select(each => each.Value)]),
    };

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
