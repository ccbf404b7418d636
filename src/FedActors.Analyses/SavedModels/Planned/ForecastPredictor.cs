using FedActors.Analyses.Features;

namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>Applies a forecast to a table, and can continue each series until one horizon after its last label.</summary>
internal sealed class ForecastPredictor : TablePredictor
{
    private readonly PlanFeatures _features;
    private readonly SeriesPlan _series;
    private readonly ForecastTimes _times;
    private readonly string _source, _label;

    // The rows without a label that have been predicted.
    private long _forecastRows;

    /// <param name="kept">The columns whose cells are copied to the output, after the series and the time.</param>
    /// <exception cref="MalformedInputException">The table lacks a column.</exception>
    public ForecastPredictor(TableModel model, SeriesPlan series, Table table, IReadOnlyList<string> kept, bool explains)
        : base(model, RequireColumns(table, series, model.Schema.Label.Name), AddAxes(series, kept), explains)
    {
        (_features, _series) = ((PlanFeatures)model.Features, series);
        (_source, _label) = (table.Profile.Source, model.Schema.Label.Name);
        _times = new ForecastTimes(_features, series, table);
    }

    /// <summary>Whether it also predicts times that the table does not have.</summary>
    public bool ContinuesSeries { get; init; }

    private string[] KnownInAdvance => [.. _features.Plan.Features
        .Where(feature => feature.Kind == FeatureKind.Value).Select(feature => feature.Column)
        .Concat(_features.Plan.Words.Select(words => words.Column))];

    protected override IEnumerable<string> DescribeRows() =>
        KnownInAdvance is [] ? DescribeForecast() : [.. base.DescribeRows(), .. DescribeForecast()];

    protected override double[] Score(InputBlock block, List<EncodedRow> read)
    {
        (double[] times, double[] keys) = (_features.ReadTimes(block), _features.NumberSeries(block));
        int[] labelled = [.. Enumerable.Range(0, block.Count).Where(row => block.Problems[row] is null && HasLabel(block, row))];
        RequireSeparateSeries(labelled.Select(row => (keys[row], times[row], block.Truths[row])));
        int timePlace = Kept.ToList().FindIndex(column => DataRequest.Names([_series.Time], column));
        FutureTime[] future = _times.Review(block, [.. read.Select(row => row.Kept[timePlace])]);
        if (ContinuesSeries && KnownInAdvance is [])
        {
            read.AddRange(future.Select(time => AddRow(block, time)));
        }

        double[] scores = base.Score(block, read);
        History += labelled.Count(row => block.Problems[row] is not null);
        _forecastRows += Enumerable.Range(0, block.Count).Count(row => block.Problems[row] is null && !HasLabel(block, row));
        return scores;
    }

    private static bool HasLabel(InputBlock block, int row) => !double.IsNaN(block.Truths[row]);

    private static string[] AddAxes(SeriesPlan series, IReadOnlyList<string> kept) =>
        [.. new[] { series.Key, series.Time }.OfType<string>().Where(name => !DataRequest.Names(kept, name)), .. kept];

    private static Table RequireColumns(Table table, SeriesPlan series, string label)
    {
        if (table.PlaceOf(label) is null)
        {
            throw new MalformedInputException(table.Profile.Source, $"the model forecasts from recent values of \"{label}\", but "
                + "there is no such column. "
                + $"Give it at least the last {series.Describe(series.Horizon + series.Window)} of each series.");
        }

        if (series.Key is { } key && table.PlaceOf(key) is null)
        {
            throw new MalformedInputException(table.Profile.Source, $"the model tells series apart by \"{key}\", but there is no "
                + "such column. Add it, or map its name with data.csv.spellings.");
        }

        return table;
    }

    private void RequireSeparateSeries(IEnumerable<(double Series, double Time, double Label)> rows)
    {
        if (Repeats.AreUsual(rows.Where(row => double.IsFinite(row.Time))))
        {
            throw new MalformedInputException(_source, $"many rows have the same \"{_series.Time}\" as another row of their "
                + $"series, but another \"{_label}\". Predict one series at a time, or train with model.series.");
        }
    }

    private EncodedRow AddRow(InputBlock block, FutureTime time)
    {
        string FormatCell(string column)
        {
            if (DataRequest.Names([_series.Time], column))
            {
                return time.Text;
            }

            return DataRequest.Names([_series.Key ?? ""], column) ? time.Key : "";
        }

        Span<double> values = block.GetValues(block.Add([.. _features.WrittenColumns.Select(FormatCell)]));
        values.Fill(double.NaN);
        values[Array.IndexOf(_features.Sources, _series.Time)] = time.Cell;
        return new EncodedRow(0, [.. Kept.Select(FormatCell)]);
    }

    private IEnumerable<string> DescribeForecast()
    {
        SeriesPlan series = _series;
        yield return $"each prediction uses only what was known {series.Describe(series.Horizon)} before its time";
        if (History > 0)
        {
            yield return $"{History} early rows serve only as history";
        }

        foreach (string note in _times.Describe())
        {
            yield return note;
        }

        if (_forecastRows > 0)
        {
            yield return $"{_forecastRows} of the predictions are forecasts for times "
                + $"without a known {_label}";
        }
        else if (KnownInAdvance is not [])
        {
            yield return $"to forecast later times, add rows with {Cells.List([series.Time, .. KnownInAdvance])} and no label";
        }
        else
        {
            yield return $"there is no forecast. It needs the last {series.Describe(series.Horizon + series.Window)} of a series";
        }
    }
}
