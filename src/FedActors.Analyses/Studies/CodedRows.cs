using FedActors.Analyses.Pooling;

namespace FedActors.Analyses.Studies;

/// <summary>A site's table, encoded with the column types and levels that the sites have agreed on.</summary>
internal sealed class CodedRows
{
    /// <exception cref="DisclosureException">The study includes a column that is not in the site's copy of the plan.</exception>
    public CodedRows(StudyTable table, Study study, StudySite site)
    {
        int position = study.Sites.ToList().IndexOf(site.Name), count = study.Columns.Count;
        var coded = new NumberColumn[count];
        Dictionary<string, string[]> texts = [];
        List<NumberColumn> required = [];
        (Missing, IsUnlisted) = (new long[count], new bool[count]);
        MissingPeople = new long[count];
        foreach ((int i, StudyColumn column) in study.Columns.Index())
        {
            int own = NameIndex.FindAll(table.Columns, each => each.Name, column.Name).FirstOrDefault(-1);
            if (own >= 0 && table.Columns[own].Texts is { } cells)
            {
                texts[column.Name] = column.IsText
                    ? cells
                    : throw new DisclosureException($"the query reads the text \"{column.Name}\" as numbers");
            }

            coded[i] = own >= 0 ? Code(ChooseClock(table.Columns[own], study), column, table.CompleteRows, out IsUnlisted[i])
                : SiteValues(column, site.Name, table.AllRows);
            if (IsUnlisted[i] && ToleratesUnlisted(study, column))
            {
                int unlisted = coded[i].ToArray().AsSpan().Count(-1);
                if (2 * unlisted > Math.Max(table.AllRows, 2 * table.AllPeople.RowsMin(site.CellMin)))
                {
                    MostlyUnlisted ??= column.Name;
                }

                coded[i] = coded[i].Convert(level => level == -1 ? double.NaN : level);
            }

            coded[i] = RareClasses.LeaveOutScarce(study, column, coded[i]);
            if (own >= 0 && table.IsRequired[own])
            {
                double[] values = coded[i].ToArray();
                Missing[i] = values.Count(double.IsNaN);
                MissingPeople[i] = Missing[i] == 0 ? 0 : table.AllPeople.Count(row => double.IsNaN(values[row]));
                required.Add(coded[i]);
            }
        }

        HasErrors = study.Columns.Where((column, i) => IsUnlisted[i] && !ToleratesUnlisted(study, column)).Any();
        int[] rows = Positions = table.FindComplete(required);
        Dictionary<string, NumberColumn> columns = study.Columns.Index().ToDictionary(
            each => each.Item.Name, each => rows.Length == table.AllRows ? coded[each.Index] : coded[each.Index].Subset(rows));
        if (table.Groups is { } groups)
        {
            columns[Study.GroupColumn] = NumberColumn.Pack(GroupsOf(groups, rows));
        }

        if (table.Series is { } series)
        {
            columns[Study.SeriesColumn] = NumberColumn.Wrap(series).Subset(rows);
        }

        (Incomplete, HeldBack) = (table.AllRows - rows.Length, table.HeldBack);
        IncompletePeople = table.AllPeople.Repeat ? table.AllPeople.Count(row => Array.BinarySearch(rows, row) < 0) : Incomplete;
        Data = new SiteData(rows.Length, columns)
        {
            Site = position, CellMin = site.CellMin, IsMasked = site.IsMasked, Permissions = site.Permissions, Keep = site.Keep,
            Threads = site.Threads, CountsOverAllSites = site.CountsOverAllSites, Defer = site.Defer,
            AllowsTrees = site.AllowsTrees,
            Texts = texts.ToDictionary(column => column.Key, column => Array.ConvertAll(rows, row => column.Value[row])),
            Times = table.Times is { } times ? Array.ConvertAll(rows, row => times[row]) : null,
            Sides = table.Sides is { } sides ? Array.ConvertAll(rows, row => sides[row]) : null,
        };
    }

    /// <summary>The rows that have a value in every required column.</summary>
    public SiteData Data { get; }

    /// <summary>The positions of those rows in the table.</summary>
    public int[] Positions { get; }

    public long Incomplete { get; }

    public long IncompletePeople { get; }

    public int HeldBack { get; }

    /// <summary>The number of rows with a missing value in each column of the study.</summary>
    public long[] Missing { get; }

    public long[] MissingPeople { get; }

    /// <summary>
    /// For each column of the study, whether a complete row has an invalid value: an unlisted level, or text in a numeric
    /// column.
    /// </summary>
    public bool[] IsUnlisted { get; }

    /// <summary>A column in which most rows have a level that the study does not list; null if there is none.</summary>
    public string? MostlyUnlisted { get; }

    /// <summary>Whether an invalid value prevents any computation on these rows.</summary>
    public bool HasErrors { get; }

    /// <summary>
    /// Whether a level that the study does not list is treated as a missing value. That holds for a model's features, and
    /// for its label, whose row is then left out.
    /// </summary>
    public static bool ToleratesUnlisted(Study study, StudyColumn column) =>
        study.Label is not null && column is { Levels: not null, IsAuxiliary: false };

    private static NumberColumn SiteValues(StudyColumn column, string site, int rows) =>
        StudyNeeds.IsSite(column.Name) && column.Levels?.ToList().IndexOf(site) is >= 0 and var level
            ? NumberColumn.Pack([.. Enumerable.Repeat((double)level, rows)])
            : throw new DisclosureException(
                $"the query uses the column \"{column.Name}\", which is not in the run's description");

    private static ValueColumn ChooseClock(ValueColumn own, Study study) =>
        own.HasStatedZone && !study.UsesLocalCalendar ? own with { LocalTimes = null } : own;

    private static NumberColumn Code(ValueColumn own, StudyColumn agreed, int[] complete, out bool isUnlisted)
    {
        if (agreed.Slot?.FindMisfit(own.Slot) is { } misfit)
        {
            throw new DisclosureException(misfit.TrimEnd('.'));
        }

        if (agreed.Levels is null && own.Words is null)
        {
            own = agreed.IsLocalTime && own.LocalTimes is { } local ? own with { Values = NumberColumn.Wrap(local) } : own;
            bool isDate = own.Profile.Kind == ColumnKind.Date || (agreed.IsLocalTime && own.Calendar is not null);
            isUnlisted = agreed.IsDate != isDate && complete.Any(row => !double.IsNaN(own.Values[row]));
            return agreed.Unit == SchemaColumn.Percent && own.Profile.IsPercent
                ? own.Values.Convert(share => 100 * share) : own.Values;
        }

        // In a numeric column, text such as "not measured" is a missing value.
        own = own.AsCategory();
        double[] levels = agreed.Levels is null
            ? [.. own.Words!.Select(word => Cells.Usual.IsMissingNumber(word) ? double.NaN : -1)]
            : LevelsOf(own, agreed.Levels, agreed.OtherLevel);
        NumberColumn values = levels.Index().All(each => each.Item == each.Index) ? own.Values
            : own.Values.Convert(word => double.IsNaN(word) ? word : levels[(int)word]);
        isUnlisted = levels.Contains(-1) && complete.Any(row => values[row] == -1);
        return values;
    }

    /// <summary>
    /// Returns the level index of each distinct value, or -1 for a value that matches no level if there is no catch-all
    /// level. Synonyms of a level are accepted only in a yes/no column.
    /// </summary>
    private static double[] LevelsOf(ValueColumn own, IReadOnlyList<string> levels, string? other)
    {
        var index = new CategoryIndex(levels);
        double FindUnlisted(string word) => (other, Cells.Usual.IsMissingNumber(word)) switch
        {
            (null, _) => -1,
            (_, true) => double.NaN,
            _ => index.Of(other),
        };
        bool IsSame(string word, int level) =>
            own.Profile.Kind != ColumnKind.Category || CategoryKey.Of(levels[level]) == CategoryKey.Of(word);
        return [.. own.Words!.Select(
            word => index.Of(word) is >= 0 and var level && IsSame(word, level) ? level : FindUnlisted(word))];
    }

    private static double[] GroupsOf(int[] groups, int[] rows)
    {
        var numbers = new Dictionary<int, int>();
        return [.. rows.Select(row => numbers.TryAdd(groups[row], numbers.Count) ? numbers.Count - 1 : numbers[groups[row]])];
    }
}
