using FedActors.Analyses.Formulas;

namespace FedActors.Analyses.Models;

/// <summary>
/// Applies a fitted model to a table, in float64. Missing values are not imputed, because the model was fitted to complete
/// rows.
/// </summary>
internal sealed class FittedPredictor : IPredictor
{
    private const int BlockRows = 1024, WordsNamedMax = 5;

    private readonly FittedModel _model;
    private readonly Table _table;
    private readonly FeatureEncoder _encoder;
    private readonly ColumnEncoder? _outcome;
    private readonly int[] _kept;
    private readonly string[] _optional;
    private readonly ScoreCounts? _counts;
    private long _emptyRows;

    /// <param name="kept">The columns to copy to the output next to the predictions.</param>
    /// <exception cref="MalformedInputException">The table lacks a column.</exception>
    public FittedPredictor(FittedModel model, Table table, IReadOnlyList<string> kept)
    {
        (_model, _table, _optional) = (model, table, [.. model.Frame.Formula.OptionalColumns]);
        var advice = new ColumnAdvice(table);
        _encoder = new FeatureEncoder(table, model.Schema, advice.MissingFeature, (_, _, _) => false);
        _encoder.RequireClear(_encoder.Columns, encoder => encoder.Column.Kind != ColumnKind.Date ? encoder.Profile?.NumberDoubt
            : encoder.Profile?.DateDoubt ?? (encoder.Serials is null ? null : encoder.Profile?.NumberDoubt));
        _kept = [.. kept.Select(name => table.PlaceOf(name) ?? throw advice.MissingKept(name))];
        StudyColumn outcome = model.Frame.Response.Variable.Column;
        if (model.Family is not null && !model.Frame.Response.Variable.IsComputed && table.PlaceOf(outcome.Name) is { } place)
        {
            _outcome = new(place, FittedModel.ReadingOf(outcome, outcome.Levels), table.Readings[place],
                new(table.Options.MissingWords), table.Options);
            _counts = model.Schema.Label.IsClass ? ScoreCounts.ForClasses(2) : ScoreCounts.ForValues();
        }
    }

    public long Rows { get; private set; }

    public long Unscored { get; private set; }

    public bool IsFloat64 => true;

    /// <summary>
    /// The times at which a Cox model predicts survival. The times must be within the range of the model's baseline hazard.
    /// </summary>
    public IReadOnlyList<double> Times { get; init; } = [];

    public IReadOnlyList<string> FurtherScores => _model.Cox is null ? [] : ["hazardRatio", .. Times.Select(time => $"S({time})")];

    public IReadOnlyList<string> Warnings =>
    [
        .. _model.Result.Terms!.Where(term => term.Note == "separation").Take(1)
            .Select(_ => "the model was fitted to data with separation, so its most extreme predictions are overconfident"),
        .. _model.Design.Columns.Select(OtherUnit).OfType<string>(),
        .. Times.Select(time => (Asked: time, Known: _model.Cox!.Baseline!.LastOrDefault(step => step.Time <= time)?.Time ?? 0))
            .Where(time => time.Known < time.Asked).Select(time => $"the model's baseline has no step at {time.Asked}, so "
                + $"S({time.Asked}) is the survival at {time.Known}, which is an upper bound"),
    ];

    public IReadOnlyList<string> Notes =>
    [
        $"the model predicts {_model.Meaning}", .. _table.Profile.Surprises, .. _encoder.Notes,
        .. _encoder.Columns.SelectMany(UnknownLevels),
        .. _emptyRows > 0 ? [$"empty rows skipped: {_emptyRows}"] : (string[])[],
    ];

    public ModelMetrics? Metrics =>
        _counts is not { Examples: > 0 } ? null
        : ModelMetrics.Of(_counts, _model.Schema.Label.IsClass ? _model.Schema.Label.Classes : null);

    public IEnumerable<Prediction> Run()
    {
        using CellRows rows = _table.OpenRows();
        for (int count = BlockRows; count == BlockRows;)
        {
            Dictionary<string, double[]> columns = _model.Note.Columns.ToDictionary(
                column => column.Name, _ => Enumerable.Repeat(double.NaN, BlockRows).ToArray());
            List<Prediction> block = [];
            for (count = 0; count < BlockRows && TableScan.ReadRow(rows, _table.Layout, ref _emptyRows); count++)
            {
                block.Add(Read(rows, columns, count));
            }

            var data = new SiteData(BlockRows, columns);
            double[] predictors = _model.Design.LinearPredictor(data, _model.Coefficients);
            for (int row = 0; row < count; row++)
            {
                Prediction answer = block[row].Problem is null ? Score(block[row], predictors[row], data, row) : block[row];
                (Rows, Unscored) = (Rows + 1, Unscored + (answer.Problem is null ? 0 : 1));
                yield return answer;
            }
        }
    }

    private static string ProblemOf(ColumnEncoder encoder, int found, string cell) => encoder.Column.Name + (
        found == ColumnEncoder.Missing ? " is missing"
        : encoder.Column.HasCategories ? $": \"{Cells.Shorten(cell)}\" is unknown to the model"
        : $": \"{Cells.Shorten(cell)}\" is not a {(encoder.Column.Kind == ColumnKind.Date ? "date" : "number")}");

    private static IEnumerable<string> UnknownLevels(ColumnEncoder encoder)
    {
        string[] words = !encoder.Column.HasCategories ? [] : [.. (encoder.Profile?.Categories ?? []).Select(word => word.Value)
            .Where(word => encoder.Rank(word) == ColumnEncoder.Unknown).Take(WordsNamedMax).Select(Cells.Shorten)];
        return words.Length == 0 ? []
            : [$"{encoder.Column.Name} has values that are unknown to the model. If the model uses other names for them, "
            + ColumnAdvice.HowToMap(encoder.Column.Name, words, encoder.Column.Categories)];
    }

    // Warn that the column may use a different unit than in training if its mean is far from the training mean and the
    // difference shifts the predictions substantially.
    private string? OtherUnit(DesignColumn column, int index)
    {
        double fitted = _model.Design.Coding.Centres[index];
        string? name = fitted != 0 && _model.Frame.Variables[column.Factors[0].Variable] is { Node.Kind: NodeKind.Column } variable
            ? variable.Column.Name : null;
        return _encoder.Columns.FirstOrDefault(encoder => encoder.Column.Name == name)
            is { Column.Kind: ColumnKind.Number, Profile: { Present: >= 5, Mean: var mean } }
            && mean / fitted is < 2.0 / 3 or > 1.5 && Math.Abs(_model.Coefficients[index] * (mean - fitted)) > 3 * _model.Scale
            ? $"the mean of {name} is {mean:G4} here but was {fitted:G4} when the model was fitted. If the units differ, the "
                + "predictions are wrong"
            : null;
    }

    private Prediction Read(CellRows rows, Dictionary<string, double[]> columns, int row)
    {
        List<string> problems = [];
        foreach (ColumnEncoder encoder in _outcome is null ? _encoder.Columns : _encoder.Columns.Append(_outcome))
        {
            int found = encoder.Decode(rows[encoder.Place], out double number);
            if (found >= 0)
            {
                columns[encoder.Column.Name][row] = encoder.Column.HasCategories ? LevelOf(encoder.Column, found) : number;
            }
            else if (encoder != _outcome && (found != ColumnEncoder.Missing || !DataRequest.Names(_optional, encoder.Column.Name)))
            {
                problems.Add(ProblemOf(encoder, found, rows[encoder.Place].ToString()));
            }
        }

        return new Prediction(rows.Line, [.. _kept.Select(place => rows[place].ToString())])
        {
            Problem = problems.Count == 0 ? null : string.Join("; ", problems),
        };
    }

    // Map the model's level index to the study's level index. The two can differ, because the study may have levels that did
    // not occur in the fit.
    private int LevelOf(SchemaColumn column, int category) =>
        _model.Frame.Study.Column(column.Name).Levels!.TakeWhile(level => level != column.Categories[category]).Count();

    private Prediction Score(Prediction answer, double predictor, SiteData data, int row)
    {
        double value = _model.Family?.Mean(predictor) ?? predictor, truth = _model.Frame.Outcome(data)[row];
        if (!double.IsFinite(predictor) || !double.IsFinite(_model.Cox is null ? value : Math.Exp(value)))
        {
            Variable? cause = _model.Frame.Variables.Concat(_model.Frame.Offsets)
                .FirstOrDefault(each => !double.IsFinite(each.Values(data)[row]));
            string? problem = cause is null ? null
                : double.IsNaN(cause.CoreValues(data)[row])
                    ? $"{cause.Name} is missing: an input is missing or outside the breaks"
                : $"{cause.Name}: {Grammar.Requirement(cause.Node)}";
            return answer with { Problem = problem ?? "the row's values are too large to compute a prediction" };
        }

        bool isClass = _model.Schema.Label.IsClass;
        double[] scores = isClass ? [_model.Family!.Mean(-predictor), value] : _model.Cox is not { } cox ? [value]
            : [value, Math.Exp(value), .. Times.Select(time => cox.Survival(value, time)!.Value)];
        if (isClass && truth is 0 or 1)
        {
            _counts?.Add((int)truth, scores);
        }
        else if (!isClass && ModelFrame.IsUsable(truth))
        {
            _counts?.Add([(float)truth], [(float)value]);
        }

        return !isClass ? answer with { Scores = scores }
            : answer with { Scores = scores, Class = predictor > 0 ? 1 : 0, Truth = truth is 0 or 1 ? (int)truth : -1 };
    }
}
