namespace FedActors.Configuration.Tabular;

/// <summary>
/// Keeps a schema's <see cref="ScarceValues"/> out of training in rounds. The rows of a scarce class are left out. A scarce level
/// or number trains as the column's usual value, because other features or the bias would otherwise fit its few rows. The methods
/// change the scaled features in place.
/// </summary>
internal sealed class ScarceRows(Schema schema, ScarceValues scarce, TableRows rows, People people)
{
    // A pooled mean has the rounding errors of float32.
    private const double Tolerance = 1e-5;

    private readonly FitThreshold _fit = new(scarce.PeopleMin);
    private readonly EncodedPeople _encoded = new(schema, rows, people);

    /// <summary>
    /// Whether a built-in model could fit one person's extreme number. A linear model can only if its schema is stated, because
    /// that need not clip the number.
    /// </summary>
    public static bool NeedsCaps(ModelOptions model, bool isStated) => model.HasHiddenLayers || (isStated && !model.IsOfProcess);

    /// <summary>Returns for each class whether its rows are left out.</summary>
    public bool[] FindDroppedClasses() => ScarceClasses.FindDropped(schema, _encoded.CountClasses());

    /// <summary>Test rows change too, so that they are scored as the model's file predicts them.</summary>
    /// <param name="isDense">Whether the model keeps the contract of <see cref="ScarceInput"/>.</param>
    public void ReplaceLevels(bool isDense)
    {
        foreach ((int level, int? standIn) in ScarceInput.List(schema))
        {
            if (standIn is not { } usual)
            {
                continue;
            }

            bool HasLevel(int row) => _encoded.At(row, level) == 1;
            bool isScarceHere = _fit.IsScarce(people.Count(HasLevel));
            foreach (int row in Enumerable.Range(0, rows.Examples.Count).Where(HasLevel))
            {
                _encoded.At(row, usual) = isScarceHere || isDense ? 1 : 0;
                _encoded.At(row, level) = isScarceHere ? 0 : 1;
            }
        }
    }

    public void ReplaceNumbers(int[] training)
    {
        ILookup<string?, ScarceValue> listed = scarce.Values.ToLookup(value => value.Column);
        foreach ((SchemaColumn column, int feature) in _encoded.ListColumns().Where(each => !each.Column.HasCategories))
        {
            if (listed[column.Name].FirstOrDefault() is { } constant && training is not [])
            {
                ReplaceExceptions(column, feature, constant.Number, training);
            }

            if (scarce.FrequentTails is not { } frequent)
            {
                continue;
            }

            (double centre, double limit) = column.Limit is { } clipping ? (0, clipping) : MeasureLimit(feature, training);
            foreach (ClippedTail tail in ((ClippedTail[])[new(column.Name), new(column.Name, IsUpper: true)]).Except(frequent))
            {
                CapTail(feature, centre, tail.IsUpper ? 1 : -1, (float)limit, isClipped: column.Limit is not null, training);
            }
        }
    }

    /// <param name="number">The usual number; null to take the median of these rows.</param>
    private void ReplaceExceptions(SchemaColumn column, int feature, double? number, int[] training)
    {
        double usual = (number - column.Mean) / column.Deviation
            ?? training.Select(row => _encoded.At(row, feature)).Order().ElementAt(training.Length / 2);
        double tolerance = Tolerance * Math.Max(1, Math.Abs(number ?? column.Mean)) / column.Deviation;
        bool Differs(int row) => Math.Abs(_encoded.At(row, feature) - usual) > tolerance;
        if (!_fit.IsScarce(people.Count(Differs)))
        {
            return;
        }

        foreach (int row in training.Where(Differs))
        {
            _encoded.At(row, feature) = (float)usual;
        }
    }

    /// <summary>Returns where these rows would be clipped, because a stated or raw scale says nothing of their spread.</summary>
    private (double Centre, double Limit) MeasureLimit(int feature, int[] training)
    {
        var spread = default(RunningMoments);
        foreach (int row in training)
        {
            spread.Add(_encoded.At(row, feature));
        }

        (double mean, double squares) = spread.Moments();
        return (mean, squares > 0 ? TableScale.Limit * Math.Sqrt(squares / training.Length) : double.PositiveInfinity);
    }

    /// <summary>
    /// A model can learn the numbers at or beyond a limit like a flag. If few people have them, they train with the most
    /// extreme number of the others. Without clipping they train with the mean, because a prediction far outside the range would
    /// magnify their pull on its end.
    /// </summary>
    private void CapTail(int feature, double centre, int sign, float limit, bool isClipped, int[] training)
    {
        List<int> beyond = [];
        double rest = 0;
        foreach (int row in training)
        {
            double value = sign * (_encoded.At(row, feature) - centre);
            if (value >= limit)
            {
                beyond.Add(row);
                continue;
            }

            rest = Math.Max(rest, value);
        }

        if (_fit.IsScarce(beyond.DistinctBy(row => people[row]).Count()))
        {
            double standIn = isClipped ? centre + (sign * rest) : centre;
            beyond.ForEach(row => _encoded.At(row, feature) = (float)standIn);
        }
    }
}
