using FedActors.Analyses.Features;

namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>Applies a forecast to a table, and can continue each series until one horizon after its last label.</summary>
internal sealed class ForecastPredictor : TablePredictor
{
    private const string NoInterval = "the series is too short for an interval";
    private const int DoubtsMax = 5;

    private readonly PlanFeatures _features;
    private readonly SeriesPlan _series;
    private readonly ForecastTimes _times;
    private readonly string _source, _label;
    private readonly IReadOnlyList<string> _timeColumns;
    private readonly int[] _timePlaces;
    private ForecastTracer? _tracer;

    // For each row, the warning about its series' values, if there is one.
    private string?[] _doubts = [];

    // The rows without a label that have been predicted, and those of them that have a caveat.
    private long _forecastRows, _caveats;

    /// <param name="kept">The columns whose cells are copied to the output, after the series and the time.</param>
    /// <exception cref="MalformedInputException">The table lacks a column.</exception>
    public ForecastPredictor(TableModel model, SeriesPlan series, ForecastTable view, IReadOnlyList<string> kept, bool explains)
        : base(model, RequireColumns(view.Table, ((PlanFeatures)model.Features).Plan), AddAxes(series, view, kept), explains)
    {
        (_features, _series) = ((PlanFeatures)model.Features, series);
        (_source, _label) = (view.Table.Profile.Source, model.Schema.Label.Name);
        _times = new ForecastTimes(_features, series, view);
        _timeColumns = view.Joined?.Columns ?? [series.Time];
        _timePlaces = [.. _timeColumns.Select(time => Kept.ToList().FindIndex(column => DataRequest.Names([time], column)))];
    }

    public required ForecastRequest Request { get; init; }

    /// <summary>Null unless it was requested and a row has been read.</summary>
    public ForecastTrace? Trace => _tracer?.Trace;

    public override IReadOnlyList<string> FurtherScores =>
        [.. Request.Coverages.SelectMany(coverage => new[] { $"lower{100 * coverage:G10}", $"upper{100 * coverage:G10}" })];

    private string[] KnownInAdvance => [.. _features.Plan.Features
        .Where(feature => feature.Kind == FeatureKind.Value).Select(feature => feature.Column)
        .Concat(_features.Plan.Words.Select(words => words.Column))];

    /// <summary>Says which future rows a table must have; null if the model can add them itself.</summary>
    public string? DescribeFutureRows() => KnownInAdvance is []
        ? null
        : $"to forecast later times, add rows with {Quote.List([.. _timeColumns, .. KnownInAdvance])} and no label";

    protected override IEnumerable<string> DescribeRows() =>
        KnownInAdvance is [] ? DescribeForecast() : [.. base.DescribeRows(), .. DescribeForecast()];

    protected override double[] Score(InputBlock block, List<EncodedRow> read)
    {
        (double[] times, double[] keys) = (_features.ReadTimes(block), _features.NumberSeries(block));
        int[] labelled = [.. Enumerable.Range(0, block.Count).Where(row => block.Problems[row] is null && HasLabel(block, row))];
        RequireSeparateSeries(labelled.Select(row => (keys[row], times[row], block.Truths[row])));
        FutureTime[] future = _times.Review(block, [.. read.Select(WriteTime)]);
        if (Request.ContinuesSeries && KnownInAdvance is [])
        {
            read.AddRange(future.Select(time => AddRow(block, time)));
        }

        double[] scores = base.Score(block, read);
        _doubts = FindDoubts(block, read);
        History += labelled.Count(row => block.Problems[row] is not null) + _times.ClosedRows;
        _forecastRows += Enumerable.Range(0, block.Count).Count(row => block.Problems[row] is null && !HasLabel(block, row));
        _tracer = Request.IsTraced ? new ForecastTracer(_features, block, Request.Coverages) : null;
        return scores;
    }

    protected override Prediction Answer(EncodedRow read, InputBlock block, int row, double[] scores)
    {
        Prediction answer = base.Answer(read, block, row, scores);
        if (answer.Problem is null)
        {
            answer = AddUncertainty(answer, block, row);
        }

        _caveats += answer.Caveat is null || HasLabel(block, row) ? 0 : 1;
        _tracer?.Record(row, WriteTime(read), answer);
        return answer;
    }

    private static string DescribeHistory(FeaturePlan plan) => $"the last {plan.Series!.Describe(plan.HistoryMin)}";

    private static bool HasLabel(InputBlock block, int row) => !double.IsNaN(block.Truths[row]);

    private static string[] AddAxes(SeriesPlan series, ForecastTable view, IReadOnlyList<string> kept) =>
    [
        .. series.KeyColumns.Concat(view.Joined?.Columns ?? [series.Time]).Where(name => !DataRequest.Names(kept, name)), .. kept,
    ];

    private static Table RequireColumns(Table table, FeaturePlan plan)
    {
        (SeriesPlan series, string label) = (plan.Series!, plan.Label.Column.Name);
        if (table.PlaceOf(label) is null)
        {
            throw new MalformedInputException(table.Profile.Source, $"the model forecasts from recent values of \"{label}\", but "
                + $"there is no such column. Give it at least {DescribeHistory(plan)} of each series.");
        }

        if (series.KeyColumns.FirstOrDefault(column => table.PlaceOf(column) is null) is { } key)
        {
            throw new MalformedInputException(table.Profile.Source, $"the model tells series apart by \"{key}\", but there is no "
                + "such column. Add it, or map its name with data.csv.spellings.");
        }

        return table;
    }

    private string WriteTime(EncodedRow row) => string.Join(' ', _timePlaces.Select(place => row.Kept[place]));

    private void RequireSeparateSeries(IEnumerable<(double Series, double Time, double Label)> rows)
    {
        if (Repeats.AreUsual(rows.Where(row => double.IsFinite(row.Time))))
        {
            throw new MalformedInputException(_source, $"many rows have the same \"{_series.Time}\" as another row of their "
                + $"series, but another \"{_label}\". Predict one series at a time, or train with model.series.");
        }
    }

    private string?[] FindDoubts(InputBlock block, List<EncodedRow> read)
    {
        if (_features.Plan.Smoothing is null)
        {
            return new string?[block.Count];
        }

        SeriesHistory history = _features.Compute(block).History!;
        double[] cells = _features.ReadTimes(block);
        KnownValue Read(int row) => new(read[row].Line, cells[row], history.Times[row], block.Truths[row]);
        Dictionary<int, string?> doubts = Enumerable.Range(0, block.Count)
            .Where(row => double.IsFinite(block.Truths[row] + history.Times[row])).OrderBy(row => history.Times[row])
            .GroupBy(history.SeriesOf).ToDictionary(
                rows => rows.Key,
                rows => new HistoryDoubts([.. rows.Select(Read)], history.FindOutliers(rows.First()), _features.Plan).Describe());
        return [.. Enumerable.Range(0, block.Count).Select(row => doubts.GetValueOrDefault(history.SeriesOf(row)))];
    }

    private EncodedRow AddRow(InputBlock block, FutureTime time)
    {
        (string Column, string Cell)[] cells = [.. _timeColumns.Zip(time.Texts), .. _series.KeyColumns.Zip(time.Key)];
        string FormatCell(string column) => Array.Find(cells, each => DataRequest.Names([each.Column], column)).Cell ?? "";
        Span<double> values = block.GetValues(block.Add([.. _features.WrittenColumns.Select(FormatCell)]));
        values.Fill(double.NaN);
        values[Array.IndexOf(_features.Sources, _series.Time)] = time.Cell;
        return new EncodedRow(0, [.. Kept.Select(FormatCell)]);
    }

    private Prediction AddUncertainty(Prediction answer, InputBlock block, int row)
    {
        double[] bounds = [.. Request.Coverages.Select(coverage => _features.FindInterval(block, row, answer.Scores[0], coverage))
            .SelectMany(interval => new[] { interval.Lower, interval.Upper })];
        return answer with
        {
            Scores = [.. answer.Scores, .. bounds],
            Warning = answer.Warning ?? _times.Warning ?? _doubts[row],
            Caveat = _features.FindCaveat(block, row) ?? (bounds.All(double.IsFinite) ? null : NoInterval),
        };
    }

    private IEnumerable<string> DescribeForecast()
    {
        string known = $"only what was known {_series.Describe(_series.Horizon)} before its time";
        yield return _features.Plan.StartsAtOrigin
            ? $"forecasts start from the last known {_label} of their series; each earlier row uses {known}"
            : $"each prediction uses {known}";
        if (History - _times.ClosedRows is > 0 and var early)
        {
            yield return $"{early} early rows serve only as history";
        }

        foreach (string note in _times.Describe())
        {
            yield return note;
        }

        string[] doubts = [.. _doubts.OfType<string>().Distinct()];
        foreach (string doubt in doubts.Take(DoubtsMax))
        {
            yield return $"warning: {doubt}";
        }

        if (doubts.Length > DoubtsMax)
        {
            yield return $"warning: {doubts.Length} series have doubtful rows";
        }

        if (_forecastRows > 0)
        {
            yield return $"{_forecastRows} of the predictions are forecasts for times without a known {_label}";
        }
        else if (DescribeFutureRows() is { } advice)
        {
            yield return advice;
        }
        else if (Unscored > History)
        {
            yield return $"there is no forecast. It needs {DescribeHistory(_features.Plan)} of a series";
        }

        if (_caveats > 0)
        {
            yield return $"warning: the series is too short for {Figures.Count(_caveats, "prediction")}: the column "
                + "\"problem\" says what is lacking";
        }
    }
}
