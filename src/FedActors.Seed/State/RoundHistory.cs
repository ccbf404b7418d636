namespace FedActors.Seed.State;

/// <summary>An in-memory copy of a run's committed rounds for the dashboard's charts. Not thread-safe.</summary>
internal sealed class RoundHistory
{
    // Long runs are downsampled to about one point per pixel of a large screen. The most recent rounds are not downsampled.
    private const int PointsMax = 900, WholeMin = 100, ReadMax = 256;

    private readonly List<Round> _rounds = [];
    private readonly HashSet<string> _measures = [], _measuresOfSeed = [], _tested = [];
    private Instant _closedAt;

    public int Count => _rounds.Count;

    /// <summary>The run's name; null before the first <see cref="CatchUp"/>.</summary>
    public string? Run { get; private set; }

    /// <summary>The run's best model so far, or null if the run does not track a best model.</summary>
    public PageBest? Best { get; private set; }

    /// <summary>Reads the rounds committed since the last call.</summary>
    public void CatchUp(string run, IRoundJournal journal)
    {
        if (run != Run)
        {
            (Run, Best) = (run, null);
            _rounds.Clear();
            _measures.Clear();
            _measuresOfSeed.Clear();
            _tested.Clear();
        }

        IReadOnlyList<RoundRecord> read;
        do
        {
            read = journal.Read(run, _rounds.Count + 1, ReadMax);
            foreach (RoundRecord record in read)
            {
                Enter(record);
            }
        }
        while (read.Count == ReadMax);
    }

    /// <summary>Adds the round that follows the last one.</summary>
    public void Enter(RoundRecord record)
    {
        Round round = Round.Of(record) with { Wait = Count == 0 ? 0 : Math.Max(0, (record.StartedAt - _closedAt).TotalSeconds) };
        (Run, _closedAt) = (record.RunId, record.ClosedAt);
        _rounds.Add(round);
        _measures.UnionWith(round.Measures(isOfOperator: true));
        _measuresOfSeed.UnionWith(round.Measures(isOfOperator: false));
        _tested.UnionWith(round.Named.Tested().Select(metric => metric.Name));
        Best = record.Best is { } best ? new PageBest(best.Goal.Name, best.Round.Value, best.Value) : null;
    }

    /// <summary>Returns the names of the metrics recorded in the rounds.</summary>
    /// <param name="run">The requested run. The result is empty if it is not <see cref="Run"/>.</param>
    /// <param name="isOfOperator">
    /// True to return all metrics; false to return only the metrics that the seed node measured itself.
    /// </param>
    public IEnumerable<string> Measures(string? run, bool isOfOperator) => run != Run ? [] : isOfOperator ? _measures.Concat(_tested) : _measuresOfSeed;

    /// <summary>
    /// Returns the pooled values of a script's test metric after the given round, as pairs of round and value. Null if no round
    /// has that metric.
    /// </summary>
    public IReadOnlyList<double[]>? Tested(string? run, int after, string name) => run != Run || !_tested.Contains(name) ? null
        : [.. Thinned(after).Where(round => round.Number > 1 && round.Named.ValueOf(name) is not null)
            .Select(round => new[] { round.Number - 1, Shown(round.Named.ValueOf(name))!.Value })];

    /// <summary>Whether the run selects its best model by this metric.</summary>
    public bool IsBestBy(string measure) => Best?.By == measure;

    /// <summary>
    /// Returns the pooled values of the <c>run.best-by</c> metric for the rounds after the given one, as pairs of round and
    /// value.
    /// </summary>
    public IReadOnlyList<double[]> Judged(string? run, int after, string measure) => run != Run ? []
        : [.. Thinned(after).Where(round => !round.IsOfSeed && round.By?.Name() == measure && round.Measure is not null).Select(round => new[] { round.Number - 1, Math.Round(round.Measure!.Value, 4) })];

    /// <summary>
    /// Returns the rounds after the given one. If there are many, returns the last hundred and a sample of the rest.
    /// </summary>
    /// <param name="run">The requested run. The result is empty if it is not <see cref="Run"/>.</param>
    /// <param name="after">The last round that the dashboard already has.</param>
    /// <param name="measure">The metric whose values to include.</param>
    /// <param name="isOfOperator">
    /// True to return all values; false to return only the values that the seed node measured itself.
    /// </param>
    /// <param name="isRegion">
    /// Whether this federation is a region. In a region, a record without tasks or updates means that the parent run completed
    /// the round without the region.
    /// </param>
    public PageRounds After(string? run, int after, string? measure, bool isOfOperator, bool isRegion)
    {
        Round[] told = run == Run ? Thinned(after) : [];
        return new PageRounds
        {
            Numbers = [.. told.Select(round => round.Number)],
            Seconds = [.. told.Select(round => Math.Round(round.Seconds, 3))],
            Skipped = isRegion ? [.. told.Select(round => round is { Asked: 0, Counted: 0 })] : null,
            Asked = isOfOperator ? [.. told.Select(round => round.Asked)] : null,
            Counted = isOfOperator ? [.. told.Select(round => round.Counted)] : null,
            Carried = isOfOperator ? [.. told.Select(round => round.Carried)] : null,
            Waits = [.. told.Select(round => Math.Round(round.Wait, 3))],
            Values = measure is not { } shown ? null : [.. told.Select(round => Shown(round.Of(shown, isOfOperator)))],
        };
    }

    private Round[] Thinned(int after)
    {
        int first = Math.Clamp(after, 0, _rounds.Count), step = Math.Max(1, (_rounds.Count - first + PointsMax - 1) / PointsMax);
        return [.. Enumerable.Range(first, _rounds.Count - first).Where(i => _rounds.Count - 1 - i is var ago && (ago < WholeMin || ago % step == 0)).Select(i => _rounds[i])];
    }

    /// <summary>Rounds a value for display, or returns null if it is not finite.</summary>
    public static double? Shown(double? value) => value is not { } known || !double.IsFinite(known) ? null
        : Math.Round(known, Math.Abs(known) < 0.001 ? 12 : 4);

    private readonly record struct Round(int Number, double Seconds, int Asked, int Counted, double? Loss, double? Accuracy, ModelMeasure? By, double? Measure, bool IsOfSeed)
    {
        public int Carried { get; init; }

        public double Wait { get; init; }

        public IReadOnlyList<NamedMetric>? Named { get; init; }

        public double? Of(string measure, bool isOfOperator) => !isOfOperator && !IsOfSeed ? null
            : measure == "accuracy" ? Accuracy : measure == "loss" ? Loss : IsOfSeed && measure == By?.Name() ? Measure
            : isOfOperator ? Named.Trained().FirstOrDefault(metric => metric.Label == measure)?.Value : null;

        public IEnumerable<string> Measures(bool isOfOperator)
        {
            Round round = this;
            return ModelMeasures.Names.Concat(Named.Trained().Select(metric => metric.Label)).Where(measure => round.Of(measure, isOfOperator) is not null);
        }

        public static Round Of(RoundRecord record) => new(
            record.Round.Value, (record.ClosedAt - record.StartedAt).TotalSeconds, record.Cohort.Count, record.Accepted.Count, record.Metrics.Loss, record.Metrics.Accuracy, record.Best?.By, record.Metrics.Measure,
            record.Metrics.EvaluatedLoss is not null)
        {
            Carried = record.Carried,
            Named = record.Metrics.ValidationLoss is not { } loss ? record.Metrics.Named
                : [.. record.Metrics.Named ?? [], new(MetricGoal.Validation.Name, MetricKind.Mean, loss, 1)],
        };
    }
}
