using FedActors.Analyses.Pooling;

namespace FedActors.Configuration.Tabular;

/// <summary>
/// Applies the <see cref="FitThreshold"/> to a table that holds the rows of all sites, for training in rounds. It decides what
/// the sites of a cluster decide with their descriptions and column sums.
/// </summary>
/// <param name="rows">The examples, as the schema encodes them.</param>
internal sealed class PooledTable(Schema schema, TableRows rows, FitThreshold fit)
{
    private readonly EncodedPeople _encoded =
        new(schema, rows, fit.SelectPeople(EncodedPeople.FindGroups(rows), rows.Examples.Count));

    /// <summary>Returns the schema of a saved or resumed model, with the table's classes that were too rare for it.</summary>
    public static Schema SkipRareClasses(Schema schema, Table table, int rowsMin)
    {
        var classes = new CategoryIndex(schema.Label.Classes);
        IEnumerable<CategoryCount> own = schema.Label.IsClass ? table.Profile.Find(schema.Label.Name)?.Categories ?? [] : [];
        string[] rare = [.. own.Where(each => each.Count < rowsMin && classes.Of(each.Value) < 0).Select(each => each.Value)];
        return rare is [] ? schema : schema with { Label = schema.Label with { RareClasses = rare } };
    }

    /// <summary>Returns the classes that some people have, but too few.</summary>
    /// <exception cref="MalformedInputException">Fewer than two classes remain without them.</exception>
    public string[] CheckClasses(string source) =>
        ScarceClasses.Check(source, schema.Label, _encoded.CountClasses(), fit);

    /// <summary>Returns the schema without the scarce words that come from rows; null if it has none.</summary>
    /// <param name="classesOfFew">The result of <see cref="CheckClasses"/>.</param>
    public Schema? WithholdWords(TableOptions options, string[] classesOfFew)
    {
        SchemaColumn Withhold(SchemaColumn column, int start) =>
            column.Kind == ColumnKind.Category && SchemaFit.ValuesOf(options, column.Name) is null
                ? MergeIntoOther(column, ListScarce(column.Categories, _encoded.CountLevels(column, start)))
                : column;
        SchemaColumn[] columns = [.. _encoded.ListColumns().Select(each => Withhold(each.Column, each.Start))];
        SchemaLabel label = schema.Label;
        string[] classes = SchemaFit.ValuesOf(options, label.Name) is null ? classesOfFew : [];
        if (classes is [] && columns.SequenceEqual(schema.Columns))
        {
            return null;
        }

        return schema with
        {
            Columns = columns, Label = label with { Classes = [.. label.Classes.Except(classes)], RareClasses = classes },
        };
    }

    /// <summary>Returns, by feature, the range of the others if a few people's numbers would set a column's scale.</summary>
    public Dictionary<int, (float Least, float Greatest)> FindBounds(int[] training)
    {
        Dictionary<int, (float, float)> bounds = [];
        var values = new double[rows.Examples.Count];
        foreach ((_, int feature) in _encoded.ListColumns().Where(each => !each.Column.HasCategories))
        {
            foreach (int row in training)
            {
                values[row] = _encoded.At(row, feature);
            }

            var own = SiteValues.Select(values, _encoded.People, training);
            if ((fit.IsScarce(own.People.All) ? new NumberRange(0, 0) : Dominance.FindRest(own, fit.PeopleMin)) is { } rest)
            {
                bounds[feature] = ((float)rest.Least, (float)rest.Greatest);
            }
        }

        return bounds;
    }

    /// <param name="bounds">The result of <see cref="FindBounds"/>.</param>
    /// <param name="isScaled">Whether the rows have scaled numbers.</param>
    public ScarceValues? FindScarce(Dictionary<int, (float Least, float Greatest)> bounds, ModelOptions model, bool isScaled)
    {
        List<ScarceValue> found =
            [.. ListScarce(schema.Label.Classes, _encoded.CountClasses()).Select(name => new ScarceValue(Word: name))];
        foreach ((SchemaColumn column, int start) in _encoded.ListColumns())
        {
            if (column.HasCategories)
            {
                found.AddRange(ListScarce(column.Categories, _encoded.CountLevels(column, start))
                    .Select(level => new ScarceValue(column.Name, level)));
            }
            else if (bounds.TryGetValue(start, out (float Least, float Greatest) rest) && rest.Least == rest.Greatest)
            {
                found.Add(new(column.Name) { Number = isScaled ? column.Mean + (rest.Least * column.Deviation) : rest.Least });
            }
        }

        // All people are here, so no tail needs to be listed for them to count.
        return ScarceValues.Create(fit.PeopleMin, found, ScarceRows.NeedsCaps(model, isStated: isScaled) ? [] : null);
    }

    private static SchemaColumn MergeIntoOther(SchemaColumn column, string[] scarce)
    {
        string other = column.OtherCategory
            ?? column.Categories.FirstOrDefault(level => CategoryKey.Of(level) == SchemaColumn.Other) ?? SchemaColumn.Other;
        if (scarce.All(level => level == column.OtherCategory))
        {
            return column;
        }

        string[] levels = [.. column.Categories.Except(scarce).Union([other])];
        return column with
        {
            Categories = levels, OtherCategory = other,
            FillCategory = levels.Contains(column.FillCategory) ? column.FillCategory : levels[0],
        };
    }

    private string[] ListScarce(IReadOnlyList<string> words, long[] people) =>
        [.. words.Where((_, at) => fit.IsScarce(people[at]))];
}
