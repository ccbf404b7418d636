using FedActors.Analyses.Features;
using FedActors.Analyses.SavedModels.Planned;

namespace FedActors.Serving;

/// <summary>
/// Scores rows as a table in memory, for models that compute expressions over columns. A forecast finds its history among the
/// rows of the same call. Not thread-safe.
/// </summary>
internal sealed class TableScorer<TRow>(
    TableModel model, BoundCells<TRow> cells, IReadOnlyList<string> classes, IReadOnlyList<double> coverages) : IRowScorer<TRow>
{
    // A row's index is its first cell, so that a row without values is neither skipped nor mistaken for another.
    private const string IndexColumn = "(row)";

    public Prediction Score(TRow row) => ScoreAll([row])[0];

    public IReadOnlyList<Prediction> ScoreAll(IEnumerable<TRow> rows)
    {
        List<Prediction?> answers = [];
        foreach (Learning.Predictions.Prediction row in Open(rows, answers, new() { Coverages = coverages })?.Run() ?? [])
        {
            answers[int.Parse(row.Kept[^1], CultureInfo.InvariantCulture)] = Translate(row);
        }

        return answers!;
    }

    /// <summary>Continues each series. The steps end with the rows that cannot be read, so that none is lost unnoticed.</summary>
    /// <exception cref="InvalidModelException">There are no rows, or the model needs future rows too.</exception>
    public (ForecastStep[] Steps, ForecastTrace Trace) Forecast(IEnumerable<TRow> rows)
    {
        List<Prediction?> unread = [];
        var request = new ForecastRequest { Coverages = coverages, ContinuesSeries = true, IsTraced = true };
        if (Open(rows, unread, request) is not ForecastPredictor predictor)
        {
            throw new InvalidModelException(
                $"A forecast needs the past rows of a series, but {unread.FirstOrDefault()?.Problem ?? "there are none"}.");
        }

        ModelErrors.Translate(() => predictor.Run().Count());
        ForecastTrace trace = predictor.Trace!;
        ForecastStep[] steps = [.. trace.Points.Where(point => !point.IsHistory).Select(point => new ForecastStep
        {
            Series = point.Series, Time = point.TimeText, Prediction = Translate(point.Answer),
            Date = trace.Plan.Clock == SeriesClock.Plain ? null : SeriesPlan.ToDate(point.Time),
        })];
        return steps is [] && predictor.DescribeFutureRows() is { } advice
            ? throw new InvalidModelException($"{cells.Source}: {advice}.")
            : ([.. steps, .. unread.OfType<Prediction>().Select(answer => new ForecastStep { Prediction = answer })], trace);
    }

    private Prediction Translate(Learning.Predictions.Prediction row)
    {
        if (row.Problem is { } problem)
        {
            return new Prediction(problem);
        }

        double[] scores = [.. row.Scores], bounds = scores[^(2 * coverages.Count)..];
        bool hasIntervals = bounds is not [] && bounds.All(double.IsFinite);
        return new Prediction(scores[..^bounds.Length], classes)
        {
            Warning = row.Warning, Problem = row.Caveat,
            Intervals = hasIntervals
                ? [.. coverages.Zip(bounds.Chunk(2), (coverage, pair) => new PredictionInterval(coverage, pair[0], pair[1]))]
                : null,
        };
    }

    /// <summary>Returns null if no row is usable.</summary>
    /// <param name="answers">Receives the problem of each unusable row, and null for the others.</param>
    private TablePredictor? Open(IEnumerable<TRow> rows, List<Prediction?> answers, ForecastRequest forecast)
    {
        var text = new MemoryStream();
        var writer = new RowWriter(text) { KeepsOffsets = cells.KeepsOffsets };
        foreach (TRow row in rows)
        {
            if (cells.MoveTo(row) is { } problem)
            {
                answers.Add(new Prediction(problem));
                continue;
            }

            if (writer.Columns is [])
            {
                writer.WriteHeader([IndexColumn, .. cells.Names]);
            }

            writer.WriteRow([answers.Count, .. cells.Values]);
            answers.Add(null);
        }

        cells.Clear();
        if (writer.Finish() is not { } types)
        {
            return null;
        }

        TableOptions options = SqlSource.AsWritten(new TableOptions(), types) with
        {
            OpenFile = _ => new MemoryStream(text.GetBuffer(), 0, (int)text.Length, writable: false),
        };
        return ModelErrors.Translate(() => Scoring.CreatePredictor(
            model, TablePredictor.OpenTable(cells.Source, model.Schema, options), [IndexColumn], forecast));
    }
}
