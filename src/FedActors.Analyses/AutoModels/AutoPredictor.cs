using System.Text.RegularExpressions;
using FedActors.Analyses.Features;

namespace FedActors.Analyses.AutoModels;

/// <summary>
/// Applies the winner of a contest to a table. A model that reads the past needs the whole table at once. A forecast continues
/// each series until one horizon after its last label.
/// </summary>
internal sealed partial class AutoPredictor : IPredictor
{
    private const int BlockRows = 1024;

    private readonly AutoModelFile _file;
    private readonly Table _table;
    private readonly RowEncoder _rows;
    private readonly ScoreCounts? _counts;
    private readonly Cells _missing;
    
    // The rows without a label that a forecast has predicted.
    private long _forecastRows;
    private bool _hasOffsets;

    /// <param name="kept">The columns whose cells are copied to the output.</param>
    /// <exception cref="MalformedInputException">The table lacks a column.</exception>
    public AutoPredictor(AutoModelFile file, Table table, IReadOnlyList<string> kept)
    {
        (_file, _table, _missing) = (file, table, new Cells(table.Options.MissingWords));
        RequireColumns(file, table);
        string?[] axes = Forecast is { } series ? [series.Key, series.Time] : [];
        Kept = [.. axes.OfType<string>().Where(name => !DataRequest.Names(kept, name)), .. kept];
        _rows = new RowEncoder(table, file.Schema, [.. Kept, .. file.WrittenColumns])
        {
            KeepsMissing = true, MayLackAll = file.Plan.Words.Count > 0,
        };
        if (_rows.HasLabel)
        {
            _counts = file.Plan.Label.Classes > 0 ? ScoreCounts.ForClasses(file.Plan.Label.Classes) : ScoreCounts.ForValues();
        }
    }

    /// <summary>The copied columns. A forecast adds its series and time.</summary>
    public string[] Kept { get; }

    /// <summary>Whether a forecast also predicts times that the table does not have.</summary>
    public bool ContinuesSeries { get; init; } = true;

    public long Rows { get; private set; }

    public long Unscored { get; private set; }

    public long History { get; private set; }

    public IReadOnlyList<string> Warnings => _rows.Warnings;

    public IReadOnlyList<string> Notes => Forecast switch
    {
        null => [.. _table.Profile.Surprises, .. _rows.Notes],
        _ when KnownInAdvance is [] => [.. _table.Profile.Surprises, .. DescribeForecast()],
        _ => [.. _table.Profile.Surprises, .. _rows.Notes, .. DescribeForecast()],
    };

    public ModelMetrics? Metrics =>
        _counts is { Examples: > 0 } ? ModelMetrics.Of(_counts, _file.Plan.Label.Column.Levels) : null;

    private SeriesPlan? Forecast => _file.Plan.Series is { Horizon: > 0 } series ? series : null;

    private string[] KnownInAdvance => [.. _file.Plan.Features
        .Where(feature => feature.Kind == FeatureKind.Value).Select(feature => feature.Column)
        .Concat(_file.Plan.Words.Select(words => words.Column))];

    public IEnumerable<Prediction> Run()
    {
        using CellRows cells = _table.OpenRows();
        (var scorer, var inputs) = (new PlannedScorer(_file.Plan, _file.Model), new InputRows(_file));
        var values = new double[_file.Schema.Columns.Count];
        int size = _file.Plan.ReadsPast ? int.MaxValue : BlockRows;
        List<EncodedRow> block = [];
        do
        {
            inputs.Clear();
            block.Clear();
            while (block.Count < size && _rows.ReadValues(cells, values) is { } row)
            {
                string[] written = [.. row.Kept.Skip(Kept.Length).Select(cell => _missing.IsMissing(cell) ? "" : cell)];
                inputs.Add(values, written, row.Truth, row.Problem);
                block.Add(row with { Kept = [.. row.Kept.Take(Kept.Length)] });
            }

            block.AddRange(Forecast is null ? [] : Continue(inputs, block));
            foreach ((EncodedRow row, (double[] scores, string? problem)) in block.Zip(inputs.Predict(scorer)))
            {
                yield return Answer(row, scores, problem);
            }
        }
        while (block.Count == size);
    }

    [GeneratedRegex(@":\d\d(\.\d+)? ?[+-]\d\d(:?\d\d)?$")]
    private static partial Regex Offset();

    private static void RequireColumns(AutoModelFile file, Table table)
    {
        bool forecasts = file.Plan.Series is { Horizon: > 0 };
        string label = file.Plan.Label.Column.Name;
        if (forecasts && table.PlaceOf(label) is null)
        {
            SeriesPlan series = file.Plan.Series!;
            throw new MalformedInputException(table.Profile.Source, $"the model forecasts from recent values of \"{label}\", but "
                + "there is no such column. "
                + $"Give it at least the last {series.Describe(series.Horizon + series.Window)} of each series.");
        }

        if (file.WrittenColumns.FirstOrDefault(name => table.PlaceOf(name) is null) is { } absent)
        {
            string role = absent == file.Plan.Series?.Key ? "tells series apart by" : "reads the text in";
            throw new MalformedInputException(
                table.Profile.Source, $"the model {role} \"{absent}\", but there is no such column. "
                + "Add it, or map its name with data.csv.spellings.");
        }
    }

    private EncodedRow[] Continue(InputRows inputs, List<EncodedRow> read)
    {
        SeriesPlan series = Forecast!;
        if (inputs.MixesSeries())
        {
            throw new MalformedInputException(_table.Profile.Source, $"many rows have the same \"{series.Time}\" as another row "
                + $"of their series, but another \"{_file.Plan.Label.Column.Name}\". "
                + "Predict one series at a time, or train with model.series.");
        }

        if (inputs.MeasureSpacing() is { } spacing && spacing is < 0.5 or > 1.9 && inputs.Count > series.Window / 4)
        {
            throw new MalformedInputException(
                _table.Profile.Source, $"its rows are {series.Describe(spacing)} apart, but the model "
                + $"has learnt from rows that are {series.Describe(1)} apart. Give it such rows.");
        }

        int given = inputs.Count;
        if (ContinuesSeries && KnownInAdvance is [])
        {
            inputs.AddFuture();
        }

        int time = Array.FindIndex(Kept, column => DataRequest.Names([series.Time], column));
        string? format = given > 0 ? series.FindFormat(inputs.TimeOf(given - 1), read[^1].Kept[time]) : null;
        _hasOffsets = given > 0 && Offset().IsMatch(read[^1].Kept[time]);
        format = _hasOffsets ? "yyyy-MM-ddTHH:mm:ss'Z'" : format;
        string Cell(string column, int row)
        {
            if (DataRequest.Names([series.Time], column))
            {
                return series.FormatTime(inputs.TimeOf(row), format);
            }

            return DataRequest.Names([series.Key ?? ""], column) ? inputs.SeriesOf(row) : "";
        }

        return [.. Enumerable.Range(given, inputs.Count - given)
            .Select(row => new EncodedRow(0, Array.ConvertAll(Kept, column => Cell(column, row)), null, null))];
    }

    private IEnumerable<string> DescribeForecast()
    {
        SeriesPlan series = Forecast!;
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
                + $"without a known {_file.Plan.Label.Column.Name}";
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

    private Prediction Answer(EncodedRow read, double[] scores, string? problem)
    {
        Rows++;
        var answer = new Prediction(read.Line, read.Kept);
        if (problem is not null)
        {
            Unscored++;
            History += read is { Truth: not null, Problem: null } ? 1 : 0;
            return answer with { Problem = problem };
        }

        _forecastRows += read.Truth is null ? 1 : 0;
        bool isClass = _file.Plan.Label.Classes > 0;
        if (read.Truth is { } level && isClass)
        {
            _counts!.Add((int)level, scores);
        }
        else if (read.Truth is { } truth)
        {
            _counts!.Add([(float)truth], [(float)scores[0]]);
        }

        answer = answer with { Scores = scores };
        return isClass ? answer with { Class = Array.IndexOf(scores, scores.Max()), Truth = (int)(read.Truth ?? -1) } : answer;
    }
}
