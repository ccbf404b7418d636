using System.Collections.Concurrent;
using FedActors.Analyses.Features;

namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>The features of a <see cref="FeaturePlan"/>, for rows that are to be predicted.</summary>
internal sealed class PlanFeatures : ModelFeatures
{
    private readonly Func<InputBlock, PlannedRows> _compute;
    private readonly bool[] _isCell;
    private readonly int _keyCount;
    private readonly ConcurrentDictionary<double, double> _quantiles = new();

    public PlanFeatures(FeaturePlan plan, Schema schema, string[] written)
        : base(schema, GapPolicy.Keep)
    {
        (Plan, WrittenColumns, _compute) = (plan, written, rows => PlannedRows.Compute(plan, ToData(rows)));
        Sources =
            [.. base.Sources.Union(plan.Words.Select(each => each.Column)).Union(plan.Features.Select(each => each.Column))];
        Dictionary<string, int> places = Sources.Index().ToDictionary(source => source.Item, source => source.Index);
        SourceIndices = [.. plan.Features.Select(feature => places[feature.Column])];
        _isCell = [.. plan.Features.Select(feature => feature.Kind == FeatureKind.Value)];
        _keyCount = plan is { ReadsPast: true, Series: { } series } ? series.KeyColumns.Count : 0;
    }

    public FeaturePlan Plan { get; }

    /// <summary>Null unless the model forecasts.</summary>
    public SeriesPlan? Forecast => Plan.Series is { Horizon: > 0 } series ? series : null;

    /// <summary>Whether linear terms read the features.</summary>
    public bool HasTerms { get; init; }

    /// <summary>The calibrated scale of <see cref="ForecastInterval"/>, if there is one.</summary>
    public float? ErrorScale { get; init; }

    public bool HasIntervals => Plan.Smoothing is not null;

    public override string[] WrittenColumns { get; }

    public override string[] Sources { get; }

    /// <summary>For each feature, the index of its column in <see cref="Sources"/>.</summary>
    public int[] SourceIndices { get; }

    public override bool MayLackAll => Plan.Words.Count > 0;

    /// <summary>Linear terms and calendar parts are rounded to steps, so the last digits of a value can matter.</summary>
    public override IEnumerable<string> WideColumns => Plan.Features
        .Where(each => each.Kind != FeatureKind.Value || (HasTerms && each.Levels == 0)).Select(each => each.Column).Distinct();

    public PlannedRows Compute(InputBlock rows) => rows.GetFeatures(_compute);

    /// <summary>Returns one feature of one row, without computing the whole block if the feature is a cell.</summary>
    public double Read(InputBlock rows, int row, int feature) =>
        _isCell[feature] ? rows.GetValues(row)[SourceIndices[feature]] : Compute(rows).Features[feature][row];

    public double[] ReadTimes(InputBlock rows) => rows.CopyColumn(Array.IndexOf(Sources, Plan.Series!.Time));

    /// <summary>Returns the same number for all rows of a series.</summary>
    public double[] NumberSeries(InputBlock rows) => Enumerable.Range(1, _keyCount)
        .Select(back => FreeText.NumberKeys(rows.Written.Select(cells => cells[^back])))
        .Aggregate(new double[rows.Count], FreeText.CombineKeys);

    /// <summary>Returns a row's cells in the columns that tell series apart.</summary>
    public string[] ReadKey(InputBlock rows, int row) => rows.Written[row][^_keyCount..];

    /// <summary>Returns the range that holds a share of the outcomes, or NaN if the series is too short for one.</summary>
    public (double Lower, double Upper) FindInterval(InputBlock rows, int row, double prediction, double coverage)
    {
        SeriesHistory history = Compute(rows).History!;
        if (history.TrackOf(Schema.Label.Name, row).CountUntil(history.OriginOf(row)) < ForecastInterval.ValuesMin)
        {
            return (double.NaN, double.NaN);
        }

        double reach = _quantiles.GetOrAdd(coverage, ForecastInterval.FindQuantile)
            * ForecastInterval.FindScale(Compute(rows).Simple![row], ErrorScale);
        return (Compute(rows).Simple![row].Bound(prediction - reach), prediction + reach);
    }

    /// <summary>Says that a row gets only a simple forecast; null if it gets the whole model.</summary>
    public string? FindCaveat(InputBlock rows, int row)
    {
        SeriesHistory history = Compute(rows).History!;
        if (!CanSmooth(history, row) || history.HasHistory(row))
        {
            return null;
        }

        double time = rows.GetValues(row)[Array.IndexOf(Sources, Plan.Series!.Time)];
        return $"only a simple forecast, because the series is too short: the model {DescribeNeed(history, row, time)}";
    }

    public override void Prepare(InputBlock rows)
    {
        if (Forecast is not { } series)
        {
            return;
        }

        (SeriesHistory history, double[] times) = (Compute(rows).History!, ReadTimes(rows));
        for (int row = 0; row < rows.Count; row++)
        {
            rows.Problems[row] ??= FindLack(series, history, row, times[row]);
        }
    }

    public override string[] Export(OnnxGraph graph, string[] columns)
    {
        if (Plan.ReadsPast || Forecast is not null)
        {
            throw RefuseExport(
                "earlier rows of a series", Plan.Features.Where(each => each.ReadsPast).Select(each => each.Column));
        }

        if (Plan.Words.Count > 0)
        {
            throw RefuseExport("the words of a text", Plan.Words.Select(words => words.Column));
        }

        return [.. Plan.Features.Zip(SourceIndices, (feature, at) =>
            feature.Kind == FeatureKind.Value ? columns[at] : new CalendarOnnx(graph).Add(feature.Kind, columns[at]))];
    }

    private static UsageException RefuseExport(string what, IEnumerable<string> columns) => new(
        $"an ONNX file cannot hold this model, because it reads {what}: {Quote.List([.. columns.Distinct()])}. Serve its "
        + "safetensors file with `fedactors predict` or the package FedActors.Prediction.");

    private SiteData ToData(InputBlock rows)
    {
        Dictionary<string, double[]> columns =
            Schema.Columns.Index().ToDictionary(column => column.Item.Name, column => rows.CopyColumn(column.Index));
        if (Plan.Series is not null)
        {
            (columns[Schema.Label.Name], columns[Study.SeriesColumn]) = ([.. rows.Truths], NumberSeries(rows));
        }

        return new SiteData(rows.Count, columns)
        {
            Texts = WrittenColumns.Index().DistinctBy(column => column.Item)
                .ToDictionary(column => column.Item, column => rows.Written.Select(cells => cells[column.Index]).ToArray()),
        };
    }

    private string? FindLack(SeriesPlan series, SeriesHistory history, int row, double time)
    {
        string label = Schema.Label.Name;
        if (!double.IsFinite(history.Times[row]))
        {
            return $"{series.Time} is missing";
        }

        if (history.OriginOf(row) > history.TrackOf(label, row).End + 0.5)
        {
            return $"beyond the horizon: the last known {label} is more than {series.Describe(series.Horizon)} earlier";
        }

        bool isForecast = history.HasHistory(row) || CanSmooth(history, row);
        return isForecast ? null : $"too little history: the forecast {DescribeNeed(history, row, time)}";
    }

    private bool CanSmooth(SeriesHistory history, int row) =>
        Plan.Smoothing is not null && history.Times[row] > history.TrackOf(Schema.Label.Name, row).End;

    private string DescribeNeed(SeriesHistory history, int row, double time)
    {
        int ahead = (int)Math.Round(history.StepOf(row));
        string Back(int steps) => Plan.Series!.FormatTime(Plan.Series.Advance(time, -steps));
        return $"needs {Schema.Label.Name} from {Back(ahead + history.CountNeeded(row) - 1)} to {Back(ahead)}";
    }
}
