namespace FedActors.Computations.Agreement;

/// <summary>Until the people are counted, a class or level is scarce unless a site has named it.</summary>
internal static class UnnamedWords
{
    public static FitThreshold FindThreshold(IEnumerable<SiteTable> tables) =>
        new(tables.Max(table => table.CellMin) ?? DataSetRules.CellMinDefault);

    /// <summary>Returns the schema with the words that none of these descriptions names as its scarce values.</summary>
    public static Schema Mark(Schema schema, IReadOnlyList<SiteTable> tables)
    {
        FitThreshold fit = FindThreshold(tables);
        if (!fit.Applies)
        {
            return schema;
        }

        IEnumerable<ScarceValue> levels = schema.Columns.Where(column => column.HasCategories).SelectMany(
            column => List(column.Name, column.Categories, tables.Select(table => table.Find(column.Name)?.Words)));
        IEnumerable<ScarceValue> classes =
            List(null, schema.Label.Classes, tables.Where(table => !table.StatesClasses).Select(table => table.Classes));
        return schema with { Scarce = ScarceValues.Create(fit.PeopleMin, [.. classes, .. levels]) };
    }

    /// <summary>Returns the scarce values of a marked schema if no sums follow. Each site then counts for itself.</summary>
    public static ScarceValues? AddNumbers(Schema marked, IReadOnlyList<SiteTable> tables, bool needsCaps)
    {
        FitThreshold fit = FindThreshold(tables);
        ScarceValue[] numbers =
            [.. marked.Columns.Where(column => !column.HasCategories).Select(each => new ScarceValue(each.Name))];
        if (!fit.Applies || numbers is [])
        {
            return marked.Scarce;
        }

        return ScarceValues.Create(fit.PeopleMin, [.. marked.Scarce?.Values ?? [], .. numbers], needsCaps ? [] : null);
    }

    private static IEnumerable<ScarceValue> List(
        string? column, IReadOnlyList<string> words, IEnumerable<IReadOnlyList<string>?> bySite)
    {
        var index = new CategoryIndex(words);
        HashSet<int> named = [.. bySite.SelectMany(own => own ?? []).Select(word => index.Of(word))];
        return words.Where((_, at) => !named.Contains(at)).Select(word => new ScarceValue(column, word));
    }
}
