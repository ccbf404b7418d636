using System.Text.RegularExpressions;
using FedActors.Analyses.Features;

namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>Applies a forecast to a table, and can continue each series until one horizon after its last label.</summary>
internal sealed partial class ForecastPredictor : TablePredictor
{
    private readonly PlanFeatures _features;
    private readonly SeriesPlan _series;
    private readonly string _source, _label;

    // The rows without a label that have been predicted.
    private long _forecastRows;
    private bool _hasOffsets;

    /// <param name="kept">The columns whose cells are copied to the output, after the series and the time.</param>
    /// <exception cref="MalformedInputException">The table lacks a column.</exception>
    public ForecastPredictor(TableModel model, SeriesPlan series, Table table, IReadOnlyList<string> kept, bool explains)
        : base(model, RequireColumns(table, series, model.Schema.Label.Name), AddAxes(series, kept), explains)
    {
        (_features, _series) = ((PlanFeatures)model.Features, series);
        (_source, _label) = (table.Profile.Source, model.Schema.Label.Name);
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
        int[][] allSeries = [.. Enumerable.Range(0, block.Count).Where(row => double.IsFinite(times[row]))
            .GroupBy(row => keys[row], (_, rows) => rows.ToArray())];
        int[] labelled = [.. Enumerable.Range(0, block.Count).Where(row => block.Problems[row] is null && HasLabel(block, row))];
        RequireSeparateSeries(labelled.Select(row => (keys[row], times[row], block.Truths[row])));
        RequireSpacing(allSeries, times);

        string lastTime = read[^1].Kept[Kept.ToList().FindIndex(column => DataRequest.Names([_series.Time], column))];
        _hasOffsets = Offset().IsMatch(lastTime);
        string? format = _hasOffsets ? "yyyy-MM-ddTHH:mm:ss'Z'" : _series.FindFormat(times[^1], lastTime);
        foreach (int[] rows in ContinuesSeries && KnownInAdvance is [] ? allSeries : [])
        {
            string key = _series.Key is null ? "" : block.Written[rows[0]][^1];
            read.AddRange(ListFuture(block, rows, times).Select(time => AddRow(block, key, time, format)));
        }

        double[] scores = base.Score(block, read);
        History += labelled.Count(row => block.Problems[row] is not null);
        _forecastRows += Enumerable.Range(0, block.Count).Count(row => block.Problems[row] is null && !HasLabel(block, row));
        return scores;
    }

    [GeneratedRegex(@":\d\d(\.\d+)? ?[+-]\d\d(:?\d\d)?$")]
    private static partial Regex Offset();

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

    private void RequireSpacing(int[][] allSeries, double[] times)
    {
        double[] gaps =
        [
            .. allSeries.Select(rows => rows.Select(row => _series.ToSteps(times[row])).Distinct().Order().ToArray())
                .SelectMany(steps => steps.Zip(steps.Skip(1), (before, after) => after - before)).Order(),
        ];
        if (gaps is not [] && gaps[gaps.Length / 2] is (< 0.5 or > 1.9) and var spacing && times.Length > _series.Window / 4)
        {
            throw new MalformedInputException(_source, $"its rows are {_series.Describe(spacing)} apart, but the model has "
                + $"learnt from rows that are {_series.Describe(1)} apart. Give it such rows.");
        }
    }

    /// <summary>Returns the times after the last row of a series, until one horizon after its last label.</summary>
    private IEnumerable<double> ListFuture(InputBlock block, int[] rows, double[] times)
    {
        if (rows.Where(row => HasLabel(block, row)).Max(row => (double?)times[row]) is not { } known)
        {
            return [];
        }

        double end = _series.ToSteps(rows.Max(row => times[row]));
        return Enumerable.Range(1, _series.Horizon).Select(step => _series.Advance(known, step))
            .Where(time => _series.ToSteps(time) > end + 0.5);
    }

    private EncodedRow AddRow(InputBlock block, string key, double time, string? format)
    {
        string FormatCell(string column)
        {
            if (DataRequest.Names([_series.Time], column))
            {
                return _series.FormatTime(time, format);
            }

            return DataRequest.Names([_series.Key ?? ""], column) ? key : "";
        }

        Span<double> values = block.GetValues(block.Add([.. _features.WrittenColumns.Select(FormatCell)]));
        values.Fill(double.NaN);
        values[Array.IndexOf(_features.Sources, _series.Time)] = time;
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

        if (_hasOffsets)
        {
            yield return $"warning: the offsets in {series.Time} convert it to UTC. If the training tables had "
                + "local times without offsets, the forecast is wrong; remove them here too";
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
