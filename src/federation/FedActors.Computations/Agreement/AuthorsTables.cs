namespace FedActors.Computations.Agreement;

/// <summary>
/// Applies the <see cref="FitThreshold"/> to tables that belong to the run's author. They are all in this process, so their
/// people are counted together, and the model's file names no class or level that is scarce.
/// </summary>
internal sealed class AuthorsTables
{
    private readonly FitThreshold _fit;
    private readonly Dictionary<(string Column, string Word), long> _people = [];

    /// <param name="tables">At least one.</param>
    public AuthorsTables(StudyPlan plan, IReadOnlyList<StudyTable> tables, int cellMin)
    {
        // The groups of a forecast are its series.
        int rowsPerGroup = plan.Forecasts ? 1 : tables.Max(table => table.People.RowsMax);
        _fit = FitThreshold.ForAuthor(cellMin, tables.Sum(table => (long)table.People.All), rowsPerGroup);
        foreach (StudyTable table in tables)
        {
            Count(table);
        }
    }

    /// <summary>Returns a table's description without the scarce words. Declared words do not come from rows.</summary>
    public SiteTable Withhold(SiteTable description, StudyTable table) => description with
    {
        AuthorsFit = _fit,
        Columns =
            [.. description.Columns.Select(column => Withhold(column, SchemaFit.ValuesOf(table.Options, column.Name) ?? []))],
    };

    private SiteColumn Withhold(SiteColumn column, IReadOnlyList<string> declared)
    {
        string name = Wording.Key(column.Name);
        bool MayName(string word) =>
            declared.Contains(word) || !_fit.IsScarce(_people.GetValueOrDefault((name, CategoryKey.Of(word))));
        if (column.Words is not { } words || words.All(MayName))
        {
            return column;
        }

        string[] named = [.. words.Where(MayName)];
        return column with { Words = named, HasOther = true, Kind = named is [] ? ColumnKind.Category : column.Kind };
    }

    private void Count(StudyTable table)
    {
        People people = _fit.SelectPeople(table.People, table.Rows);
        foreach (ValueColumn column in table.Columns.Where(each => each.Words is not null))
        {
            double[] values = column.Values.ToArray();
            int FindWord(int row) => values[table.CompleteRows[row]] is >= 0 and var word ? (int)word : -1;
            foreach ((string word, long count) in column.Words!.Zip(people.CountByCell(column.Words!.Count, FindWord)))
            {
                (string, string) key = (Wording.Key(column.Name), CategoryKey.Of(word));
                _people[key] = _people.GetValueOrDefault(key) + count;
            }
        }
    }
}
