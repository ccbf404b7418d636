namespace FedActors.Data.Tables.Columns;

/// <summary>Builds the profile of a column from the results of a scan.</summary>
internal sealed class ColumnFindings(TableOptions options, ColumnClassifier judge, ColumnScan column)
{
    // A column with at most CodesMax distinct values is not suspected of numbering its rows.
    private const int CodesMax = 20, QuantileCount = 101, DifferentMin = 4;

    // Above this value, float32 cannot represent every integer, so distinct integers may appear equal in the sample.
    private const int ExactMax = 1 << 24;

    public ColumnProfile Profile()
    {
        (ColumnKind kind, string? doubt) = column.Words is null ? (ColumnKind.Number, null) : MixedColumn.KindOf(column);
        doubt ??= judge.Doubt(column, kind);
        return (kind is ColumnKind.Category ? OfWords(doubt) : OfNumbers(kind, doubt)) with
        {
            NumberDoubt = judge.Doubt(column, ColumnKind.Number), DateDoubt = judge.Doubt(column, ColumnKind.Date),
            NumbersMean = MeanOf(column.Numbers), DatesMean = MeanOf(column.Dates),
        };
    }

    /// <summary>Whether the column might be read differently with <see cref="ColumnRole.IsAnalysed"/>.</summary>
    public static bool DependsOnNaming(ColumnScan? scanned, ColumnProfile? profile) =>
        scanned is not { Reading.AreCodes: false } || profile is not { PassedOver: null, Doubt: null }
        || (profile.Kind is not (ColumnKind.Number or ColumnKind.Date)
            && (scanned.Numbers.Count + scanned.Dates.Count > 0 || MixedColumn.Quantities(scanned).Any()));

    private static double? MeanOf(RunningMoments spread) => spread.Count > 0 ? spread.Moments().Mean : null;

    private ColumnProfile OfNumbers(ColumnKind kind, string? doubt)
    {
        RunningMoments spread = kind == ColumnKind.Date ? column.Dates : column.Numbers;
        (double mean, double squares) = spread.Moments();
        float[] sample = [.. column.Sample.Where(value => !float.IsNaN(value))];
        Array.Sort(sample);
        long dashes = column.Words?.Values.Where(word => word.Kind == WordKind.Dash).Sum(word => word.Count) ?? 0;
        bool isOpen = kind == ColumnKind.Number && !IsWanted(kind);
        string? reason = isOpen ? WhyNoMeasurement(sample, spread) : null;
        bool mayHoldCodes = isOpen && reason is null && column.Reading.Unit is null && PersonCodes.LookLikeCodes(sample);
        return new ColumnProfile(column.Name, kind)
        {
            Present = spread.Count,
            Missing = column.Missing + dashes,
            Mean = mean,
            Squares = squares,
            Quantiles = QuantilesOf(sample, spread),
            Sample = sample,
            PassedOver = mayHoldCodes ? PersonCodes.NumbersReason : reason,
            MayHoldCodes = mayHoldCodes,
            Doubt = doubt,
            RepeatsPersons = mayHoldCodes || (kind == ColumnKind.Number && spread.Greatest <= ExactMax
                && Identifiers.NamesWhose(column.Name) && Repeat(sample.Distinct().Count(), sample.Length)),
            Unit = column.Reading.Unit,
            IsPercent = kind == ColumnKind.Number && (column.NumberSigns & NumberSigns.Percent) != 0,
        };
    }

    private bool IsWanted(ColumnKind kind) => column.Role.IsNamed || (kind == ColumnKind.Number && column.Role.IsNumber);

    private string? WhyNoMeasurement(float[] sample, RunningMoments spread)
    {
        if (column.CountsUp && column.Missing == 0 && spread.Count >= DifferentMin && spread.Least is 0 or 1)
        {
            return "it is a row number";
        }

        int different = sample.All(float.IsInteger) ? sample.Distinct().Count() : 0;
        return different > CodesMax && Identifiers.NamesWhose(column.Name) ? "it identifies a person or other subject"
            : different >= CodesMax && spread.Least >= 1000 && different * 10L >= sample.Length * 9L && Identifiers.Names(column.Name) ?
                "its name suggests an identifier, and nearly every value is different"
            : null;
    }

    private static double[] QuantilesOf(float[] sorted, RunningMoments spread)
    {
        int count = Math.Min(QuantileCount, sorted.Length);
        if (count < 2)
        {
            return spread.Count == 0 ? [] : [spread.Least];
        }

        double[] quantiles = [.. Enumerable.Range(0, count).Select(i => (double)sorted[(int)Math.Round((double)i * (sorted.Length - 1) / (count - 1))])];
        (quantiles[0], quantiles[^1]) = (spread.Least, spread.Greatest);
        return quantiles;
    }

    private ColumnProfile OfWords(string? doubt)
    {
        HashSet<SpellingCount> dashes = [.. Dashes.MissingIn(column, options)];
        CategoryCount[] categories = [.. column.Words!.Values
            .Where(word => word.Kind != WordKind.Missing && !dashes.Contains(word))
            .GroupBy(word => CategoryKey.Of(options.SpelledValue(word.First.Text, column.Name)), StringComparer.Ordinal)
            .Select(same => new CategoryCount(
                CategoryKey.Plain(options.SpelledValue(Usual(same).First.Text, column.Name)),
                same.Sum(word => word.Count)))
            .OrderBy(category => category.Value, StringComparer.Ordinal)];
        long uncounted = column.Uncounted[(int)WordKind.Word] + column.Uncounted[(int)WordKind.Number] + column.Uncounted[(int)WordKind.Date] + column.Uncounted[(int)WordKind.Dash];
        long present = categories.Sum(category => category.Count) + uncounted;
        bool areMany = categories.Length > ColumnScan.WordsMax || uncounted > 0;
        bool areYesNo = !areMany && categories.Length is 1 or 2 && categories.Select(category => Wording.YesOrNo(category.Value)) is var meant
            && !column.Reading.IsLiteral && meant.All(yes => yes is not null) && meant.Distinct().Count() == categories.Length;
        bool isOpen = !IsWanted(ColumnKind.Category), areCodes = isOpen && PersonCodes.LookLikeCodes(categories);
        bool namesPeople = Identifiers.NamesWhose(column.Name) && categories.All(each => each.Value.Any(char.IsAsciiDigit));
        string? reason =
            areMany ? $"it has more than {ColumnScan.WordsMax} different values" : WhyNoCategory(categories, present);
        bool mayHoldCodes = isOpen && reason is null && (areCodes || PersonCodes.AreScattered(categories));
        return new ColumnProfile(column.Name, areYesNo ? ColumnKind.YesNo : ColumnKind.Category)
        {
            Present = present,
            Missing = column.Missing + dashes.Sum(word => word.Count),
            Categories = areMany ? [] : categories,
            RepeatsPersons = (areCodes || namesPeople) && Repeat(categories.Length, present - uncounted),
            IsTicked = areYesNo && column.Reading.AreTicks,
            PassedOver = mayHoldCodes ? PersonCodes.LevelsReason : reason,
            MayHoldCodes = mayHoldCodes,
            Doubt = doubt ?? CaseDoubt(categories.Length),
        };
    }

    private string? WhyNoCategory(CategoryCount[] categories, long present) => categories.Length switch
    {
        _ when IsWanted(ColumnKind.Category) => null,
        >= DifferentMin when categories.Length == present => "every value is different",
        > CodesMax when categories.Length * 2 > present => "nearly every value is different",
        _ when Identifiers.TellWhose(column.Name, categories) => "it identifies a person or other subject"
            + (Identifiers.AreFrequentCodes(categories) ? " (to use it, list it in data.csv.categorical)" : ""),
        _ => null,
    };

    /// <summary>Asks about short codes in which case seems to carry the meaning, such as the genotypes AA, Aa and aa.</summary>
    private string? CaseDoubt(int levels) =>
        levels == 1 && column.MergedSpellings().FirstOrDefault() is [{ Length: <= 2 }, ..] same
        ? $"{Cells.List(same)} differ only in case, so they would be one level. Give each a name in data.csv.spellings." : null;

    /// <summary>
    /// Whether a column has too many distinct values to be a set of codes, and at least 5 % of its rows repeat an earlier
    /// value.
    /// </summary>
    private static bool Repeat(long values, long rows) => values > CodesMax && (rows - values) * 20 >= rows;

    private static SpellingCount Usual(IEnumerable<SpellingCount> spellings) =>
        spellings.OrderByDescending(word => word.Count).ThenBy(word => word.First.Text, StringComparer.Ordinal).First();
}
