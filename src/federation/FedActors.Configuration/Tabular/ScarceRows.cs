namespace FedActors.Configuration.Tabular;

/// <summary>
/// Keeps a schema's <see cref="ScarceValues"/> out of training in rounds. The rows of a scarce class are left out. A scarce level
/// or number trains as the column's usual value, because other features or the bias would otherwise fit its few rows.
/// </summary>
internal sealed class ScarceRows(Schema schema, ScarceValues scarce, TableRows rows, People people)
{
    // A pooled mean has the rounding errors of float32.
    private const double Tolerance = 1e-5;

    private readonly FitThreshold _fit = new(scarce.PeopleMin);
    private readonly EncodedPeople _encoded = new(schema, rows, people);

    /// <summary>Returns for each class whether its rows are left out.</summary>
    public bool[] FindDroppedClasses()
    {
        string[] listed = scarce.ListClasses();
        return [.. schema.Label.Classes.Zip(_encoded.CountClasses(), (name, own) => listed.Contains(name) && _fit.IsScarce(own))];
    }

    /// <summary>Changes the scaled features of the training rows in place.</summary>
    public void ReplaceFeatures(int[] training)
    {
        ILookup<string?, string?> listed = scarce.Values.ToLookup(value => value.Column, value => value.Word);
        foreach ((SchemaColumn column, int start) in _encoded.ListColumns().Where(each => listed.Contains(each.Column.Name)))
        {
            if (column.HasCategories)
            {
                ReplaceLevels(column, start, [.. listed[column.Name]], training);
            }
            else
            {
                ReplaceNumbers(column, start, training);
            }
        }
    }

    private void ReplaceLevels(SchemaColumn column, int start, HashSet<string?> listed, int[] training)
    {
        long[] own = _encoded.CountLevels(column, start);
        bool[] isScarce = [.. column.Categories.Select((name, level) => listed.Contains(name) && _fit.IsScarce(own[level]))];
        int usual = Enumerable.Range(0, column.Width)
            .MaxBy(level => (!isScarce[level], column.Categories[level] == column.FillCategory));
        foreach (int row in training)
        {
            Span<float> flags = _encoded.Slice(row, start, column.Width);
            if (flags.IndexOf(1) is >= 0 and var level && isScarce[level])
            {
                flags[level] = 0;
                flags[usual] = 1;
            }
        }
    }

    private void ReplaceNumbers(SchemaColumn column, int feature, int[] training)
    {
        double number = column.FillNumber ?? column.Mean, usual = (number - column.Mean) / column.Deviation;
        double tolerance = Tolerance * Math.Max(1, Math.Abs(number)) / column.Deviation;
        bool Differs(int row) => Math.Abs(_encoded.Slice(row, feature, 1)[0] - usual) > tolerance;
        if (!_fit.IsScarce(people.Count(Differs)))
        {
            return;
        }

        foreach (int row in training.Where(Differs))
        {
            _encoded.Slice(row, feature, 1)[0] = (float)usual;
        }
    }
}
