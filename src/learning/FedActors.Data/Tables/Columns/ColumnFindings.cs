namespace FedActors.Data.Tables.Columns;

/// <summary>Builds the profile of a column from the results of a scan.</summary>
/// <param name="table">The scans of all columns; null for an ignored one.</param>
internal sealed class ColumnFindings(TableOptions options, ColumnClassifier judge, ColumnScan column, ColumnScan?[] table)
{
    // A column with at most CodesMax distinct values is not suspected of numbering its rows.
    private const int CodesMax = 20, QuantileCount = 101, DifferentMin = 4;

    /// <summary>Why a column that holds only the date of its export is no feature.</summary>
    public const string Stamp = "all rows of a site have the same date, such as that of its export";

    private const string Personal = "it identifies a person or other subject";

    private IEnumerable<ColumnScan> Others => table.OfType<ColumnScan>().Where(other => other != column);

    public ColumnProfile Profile()
    {
        (ColumnKind kind, string? doubt) = MixedColumn.KindOf(column, options);
        DoubtCause cause = doubt is null ? judge.FindOpenFormat(column, kind) : DoubtCause.OtherCells;
        doubt ??= judge.Doubt(column, kind);
        IReadOnlyList<string> stray = cause == DoubtCause.OtherCells ? MixedColumn.ListStrayWords(column) : [];
        if (doubt is null && MissingCodes.Find(column, kind, Others, options) is { } open)
        {
            (cause, doubt, stray) = open;
        }

        ColumnProfile profile = kind is ColumnKind.Category ? OfWords(doubt) : OfNumbers(kind, doubt);

        // Either order of day and month gives a stamp, so nobody has to be asked.
        bool isOpenStamp = cause == DoubtCause.DateOrder && !column.Role.IsNamed && column.Dates.Least == column.Dates.Greatest;
        return profile with
        {
            PassedOver = profile.PassedOver ?? column.Role.Objection ?? (isOpenStamp ? Stamp : null),
            Choice = MixedColumn.ListOtherKinds(column, kind),
            DoubtCause = cause, StrayWords = stray,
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
        double[] rows = [.. column.ExactSample.Where(value => !double.IsNaN(value))], sorted = [.. rows];
        Array.Sort(sorted);
        float[] sample = Array.ConvertAll(sorted, value => (float)value);
        long dashes = column.Words?.Values.Where(word => word.Kind == WordKind.Dash).Sum(word => word.Count) ?? 0;
        bool isOpen = kind == ColumnKind.Number && !IsWanted(kind);
        PersonNumbers? numbers = isOpen && column.Reading.Unit is null ? PersonNumbers.Read(column.Name, rows, sorted) : null;
        string? reason = isOpen ? WhyNoMeasurement(sorted, spread, numbers) : null;
        Suspicion? suspicion = isOpen && reason is null ? SuspectNumbers(numbers, sorted) : null;
        bool mayBePeople = suspicion is not null || reason == Personal;
        bool isList = NeedsAllowance && (IsKnownList || LongLists.IsLong(sorted, kind));
        return new ColumnProfile(column.Name, kind)
        {
            Present = spread.Count,
            Missing = column.Missing + dashes,
            Mean = mean,
            Squares = squares,
            Quantiles = QuantilesOf(sample, spread),
            Sample = sample,
            PassedOver = suspicion?.Explain(kind) ?? reason,
            MayHoldCodes = suspicion is not null,
            Doubt = doubt,
            RepeatsPersons = mayBePeople && Repeat(sorted.Distinct().Count(), sorted.Length),
            Subject = mayBePeople || reason is not null ? FindSubjectSign(column.ExactSample, suspicion) : SubjectSign.None,
            Guard = isList ? ListGuard.Create(column.Name, options) : null,
            Unit = column.Reading.Unit == UnitText.Flags ? null : column.Reading.Unit,
            IsPercent = kind == ColumnKind.Number && (column.NumberSigns & NumberSigns.Percent) != 0,
        };
    }

    private bool IsWanted(ColumnKind kind) => column.Role.IsNamed || (kind == ColumnKind.Number && column.Role.IsNumber);

    private bool NeedsAllowance => options.FindPublic is not null && !column.Role.IsAllowed;

    private bool IsKnownList => options.FindShared(column.Name) is not null || options.FindPublic!(column.Name).IsList;

    private bool IsInUse(PublicUse use) => options.FindPublic?.Invoke(column.Name).Use == use;

    /// <summary>Shared ages count only for sure identifiers, because the rows of a car's model share its year too.</summary>
    private SubjectSign FindSubjectSign(IReadOnlyList<double> keys, Suspicion? suspicion) =>
        Identifiers.FindSubjectSign(column.Name) switch
        {
            SubjectSign.None when suspicion is { IsWeak: false } && HaveAges(keys) => SubjectSign.Likely,
            var byHeading => byHeading,
        };

    private Suspicion? SuspectLevels(ValueShape shape, IReadOnlyList<CategoryCount> levels, IReadOnlyList<double> keys) =>
        options.FindPublic is null
            ? PersonCodes.SuspectInOneProcess(shape, levels, () => HaveAges(keys))
            : PersonCodes.SuspectAtSite(shape, levels, () => HaveAges(keys));

    private bool HaveAges(IReadOnlyList<double> keys) => PersonTraits.Exist(keys, Others);

    private Suspicion? SuspectNumbers(PersonNumbers? numbers, double[] sample)
    {
        // A stored kind reads 0004821 as a number, but declares nothing.
        if (column is { Codes.AreCodes: true, Role.Kind: ColumnType.Number })
        {
            string format = new('0', column.Codes.First.Text.Length);
            CategoryCount[] codes = [.. sample.CountBy(value => value)
                .Select(same => new CategoryCount(same.Key.ToString(format, CultureInfo.InvariantCulture), same.Value))];
            if (PersonCodes.SuspectAtSite(PersonCodes.FindShape(codes), codes, () => HaveAges(column.ExactSample)) is { } asCodes)
            {
                return asCodes;
            }
        }

        bool MayBeListed() => options.FindPublic is null || IsInUse(PublicUse.Numbers);
        bool isKey = numbers is not null && Identifiers.NamesKey(column.Name);
        return numbers?.Suspect(() => HaveAges(column.ExactSample), MayBeListed)
            ?? (isKey ? PersonTraits.FindTwin(column.ExactSample, Others) : null);
    }

    private string? WhyNoMeasurement(double[] sample, RunningMoments spread, PersonNumbers? numbers)
    {
        if (column.CountsUp && column.Missing == 0 && spread.Count >= DifferentMin && spread.Least is 0 or 1)
        {
            return "it is a row number";
        }

        int different = sample.All(double.IsInteger) ? sample.Distinct().Count() : 0;

        // A few people can have many rows each. Only two values may be a flag, such as patient or control.
        if (different > (Identifiers.NamesPerson(column.Name) ? 2 : CodesMax) && Identifiers.NamesWhose(column.Name))
        {
            return Personal;
        }

        if (different > 2 && 2 * different <= sample.Length && Wording.Key(column.Name) == "id")
        {
            return Personal;
        }

        bool namesIdentifier = spread.Least >= 1000 ? Identifiers.Names(column.Name) : Identifiers.NamesKey(column.Name);
        if (namesIdentifier && different >= CodesMax && different * 10L >= sample.Length * 9L)
        {
            return "its name suggests an identifier, and nearly every value is different";
        }

        return numbers is { AreRowKeys: true } ? "it numbers the rows" : null;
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
        bool areMany = categories.Length > FrequentLevels.CountMax || uncounted > 0;
        bool areYesNo = !areMany && categories.Length is 1 or 2 && categories.Select(category => Wording.YesOrNo(category.Value)) is var meant
            && !column.Reading.IsLiteral && meant.All(yes => yes is not null) && meant.Distinct().Count() == categories.Length;
        var profile = new ColumnProfile(column.Name, areYesNo ? ColumnKind.YesNo : ColumnKind.Category)
        {
            Present = present,
            Missing = column.Missing + dashes.Sum(word => word.Count),
            Categories = areMany ? [] : categories,
            LongList = areMany && !column.Role.IsLabel ? categories : null,
            IsTicked = areYesNo && column.Reading.AreTicks,
            PassedOver = areMany && column.Role.IsLabel ? FrequentLevels.TooMany : null,
            Doubt = doubt ?? CaseDoubt(categories.Length),
        };
        if (options.FindCopied(column.Name) is { } copied)
        {
            return profile with { Guard = copied };
        }

        bool isSettled = IsWanted(ColumnKind.Category) && !NeedsAllowance;
        return isSettled || categories is [] ? profile : Judge(profile, uncounted);
    }

    /// <summary>Guards a list that nobody has allowed, and skips a category that looks like identifiers or free text.</summary>
    private ColumnProfile Judge(ColumnProfile profile, long uncounted)
    {
        IReadOnlyList<CategoryCount> levels = profile.Levels;
        ValueShape shape = PersonCodes.FindShape(levels);
        Suspicion? twin = shape == ValueShape.Code ? PersonTraits.FindTwin(column.SampledWords, Others) : null;
        Suspicion? suspicion = twin ?? SuspectLevels(shape, levels, column.SampledWords);
        bool isPersonal = Identifiers.TellWhose(column.Name, levels), isText = IsFreeText(levels);
        bool isSuspected = isPersonal || suspicion is not null;
        if (NeedsAllowance && (isSuspected || IsKnownList || LongLists.IsLong([.. levels.Select(level => level.Value)])))
        {
            profile = profile with { Guard = ListGuard.Create(column.Name, options) with { IsSuspected = isSuspected } };
        }

        string? diversity = shape == ValueShape.Band ? null : DescribeDiversity(levels.Count + uncounted, profile.Present);
        string advice = Identifiers.AreFrequentCodes(levels) ? " (to use it, list it in data.csv.categorical)" : "";
        string? reason = (isPersonal, isText) switch
        {
            _ when diversity is not null => diversity,
            (true, _) => Personal + advice,
            (_, true) => "it is free text",
            _ => null,
        };
        bool mayBeCategories = !isPersonal && !isText && suspicion is null or { IsWeak: true };
        if ((reason is null && suspicion is null) || IsWanted(ColumnKind.Category) || StaysInUse(profile.Guard, mayBeCategories))
        {
            return profile;
        }

        // Many people share a given name or a surname, so neither can group a person's rows.
        bool areWords = shape is ValueShape.Word or ValueShape.Han or ValueShape.Title
            || (shape == ValueShape.Name && 2 * levels.Count(level => level.Value.Contains(' ')) < levels.Count);
        bool areCodes = isSuspected && !isText && (!areWords || levels.All(level => level.Value.Any(char.IsAsciiDigit)));
        return profile with
        {
            PassedOver = reason ?? suspicion!.Explain(profile.Kind),
            MayHoldCodes = reason is null,
            MayBeCategories = mayBeCategories,
            LongList = diversity is null || mayBeCategories ? profile.LongList : null,
            RepeatsPersons = areCodes && Repeat(levels.Count, profile.Present - uncounted),
            Subject = areCodes ? FindSubjectSign(column.SampledWords, suspicion) : SubjectSign.None,
        };
    }

    /// <summary>Whether a column that a guess would skip is used. At a site, its guard still withholds every new value.</summary>
    private bool StaysInUse(ListGuard? guard, bool mayBeCategories)
    {
        if (mayBeCategories && options.Recurring.Any(name => Wording.Key(name) == Wording.Key(column.Name)))
        {
            return true;
        }

        if (guard is null)
        {
            return false;
        }

        bool hasSharedValues = options.FindShared(column.Name) is [_, ..] && (mayBeCategories || !guard.IsSuspected);
        return hasSharedValues || IsInUse(PublicUse.Levels);
    }

    private static string? DescribeDiversity(long values, long rows) => values switch
    {
        >= DifferentMin when values == rows => "every value is different",
        > CodesMax when values * 2 > rows => "nearly every value is different",
        _ => null,
    };

    /// <summary>Sentences are levels only if they come from a list, as the descriptions of diagnoses do.</summary>
    private static bool IsFreeText(IReadOnlyList<CategoryCount> levels)
    {
        LevelSpread spread = LevelSpread.Measure(levels);
        bool areListed = spread.IsConcentrated(PersonCodes.SteepUnevenness)
            && 10 * levels.Count(level => level.Count == 1) < levels.Sum(level => level.Count);
        return levels.Count > CodesMax && spread.IsScattered && !areListed
            && Sentences.AreMost([.. levels.Select(level => level.Value)]);
    }

    /// <summary>Asks about short codes in which case seems to carry the meaning, such as the genotypes AA, Aa and aa.</summary>
    private string? CaseDoubt(int levels) =>
        levels == 1 && column.MergedSpellings().FirstOrDefault() is [{ Length: <= 2 }, ..] same
        ? $"{Quote.List(same)} differ only in case, so they would be one level. Give each a name in data.csv.spellings." : null;

    /// <summary>Whether at least 5 % of the rows repeat an earlier value. Only two values may be a flag.</summary>
    public static bool Repeat(long values, long rows) => values > 2 && (rows - values) * 20 >= rows;

    private static SpellingCount Usual(IEnumerable<SpellingCount> spellings) =>
        spellings.OrderByDescending(word => word.Count).ThenBy(word => word.First.Text, StringComparer.Ordinal).First();
}
