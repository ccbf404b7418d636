namespace FedActors.Core.Training;

/// <summary>
/// The aggregation logic for a training run: it sums the model updates, then applies the strategy's server step to their mean,
/// or to a robust rule's aggregate, to compute the next model.
/// </summary>
internal sealed class TrainingAggregation : IAggregation
{
    private readonly RunOptions _options;
    private readonly AggregatorPorts _ports;
    private readonly ServerMemory _memory;
    private readonly RuledUpdates? _ruled;
    private IReadOnlyList<TensorShape> _buffers = [];
    private ModelVector? _model;
    private ModelVector? _next, _spare;
    private bool _isModelOverwritten;

    private TrainingAggregation(RunOptions options, AggregatorPorts ports)
    {
        (_options, _ports, _memory) = (options, ports, new ServerMemory(ports));
        _ruled = options.Rule is { } rule ? new RuledUpdates(rule, options, ports) : null;
        Sum = _ruled ?? options.Sum.CreateWork(ports.ForSums);
    }

    public ISumWork Sum { get; }

    public int Dimension { get; private set; }

    public bool CanClose => _model is not null;

    private IRangeRunner Ranges => (Dimension > _ports.FoldInTurnMax ? _ports.Ranges : null) ?? InlineRangeRunner.Instance;

    /// <summary>
    /// Creates the aggregation for a run. A region applies no server step, because its parent run computes the models.
    /// </summary>
    public static IAggregation For(RunOptions options, AggregatorPorts ports) =>
        options is { IsRegion: true, Queries.IsMasked: var isMasked } ? new RegionQueryAggregation(isMasked, ports.Above!, ports.Models)
        : options.Queries is { } queries
            ? new QueryAggregation(options.RunId, queries, ports.Queries!, ports.Models, ports.ServerVectors!)
        : !options.IsRegion ? new TrainingAggregation(options, ports)
        : new RegionAggregation(
            options.RunId, options.Sum.CreateWork(ports.ForSums), ports.ModelAfter, ports.Above!, ports.Models,
            ports.Closed!, ports.Receipts);

    public void Open(RoundRecord? last)
    {
        _model = _ports.ModelAfter(last);
        if (last is not null)
        {
            _ruled?.Recall(last);
            _ports.KeepModels(last);
        }

        (Dimension, _buffers) = (_model.Dimension, _model.Shape.Buffers);
        _memory.Open(Dimension, last);
    }

    public Sha256Digest StoreModel() => _ports.Models.Put(_model!);

    public void OpenSum(RoundEffect.OpenSum attempt) => Sum.Open(attempt, Dimension, _buffers);

    /// <summary>Computes, evaluates and stores the next model.</summary>
    public CloseResult Close(RoundPlan plan, Func<IClosedSum> total)
    {
        ModelVector model = PresentModel(plan);
        IClosedSum sum = total();
        _ruled?.Combine(plan, model);

        // Add the noise before computing the digest, because the digest of a noiseless sum would disclose information about
        // that sum.
        double? nextClip = Sum.Release(plan);

        // A quantised step is computed from both models, so the next one cannot overwrite the present one.
        UpdateCompression download = plan.Download ?? _options.Download;
        ModelVector? recalled = LoadRecalled(plan);
        bool takesStep = recalled is null && !plan.AsksForSums;
        _isModelOverwritten = _ports.ClosesInPlace && download.IsPlain && takesStep;
        ModelVector next = _isModelOverwritten ? model
            : _spare ?? new ModelVector(model.Shape, LargeVectors.AllocateUninitialized(model.Dimension));
        Span<float> own = _memory.Begin();
        ServerStep taken = plan.AsksForSums
            ? FitLastLayer(plan, sum, model, next, own)
            : Step(_options, _ports.Strategy, plan, sum, model, next.Values, own);
        double rounded = taken.Norm;
        if (recalled is not null)
        {
            FinalistRecall.ForgetCourse(_options, own);
            FinalistRecall.Restore(recalled, model, next.Values, isMasked: plan.Masked is not null);
            rounded = Math.Sqrt(Reductions.ChangeSquared(model.Values, next.Values));
        }

        CodedUpdate? step = download.IsPlain || !takesStep ? null
            : ModelStep.Round(download, model, next, _options.Seed, plan.Round, out rounded, Ranges);

        (Evaluation? evaluation, double? measure) = Evaluate(next);
        (Sha256Digest stored, Sha256Digest summed, Sha256Digest? kept) = Store(next, sum);
        _next = next;
        if (step is not null)
        {
            _ports.Stepped?.Invoke(plan.Model, stored, step);
        }

        return new CloseResult(stored, summed, rounded, evaluation, nextClip, kept, measure)
        {
            MetricSums = (sum as IOpenedSum)?.MetricSums ?? (sum as UnpackedSum)?.MetricSums,
            Spreads = (sum as UnpackedSum)?.Spreads,
            Gain = taken.Gain,
            MeanNorm = taken.MeanNorm,
            Convex = taken.Convex,
            Sums = taken.Sums,
            Dimension = Dimension,
            HasStatistics = model.Shape.Statistics.Count > 0,
        };
    }

    /// <summary>Takes the server's step.</summary>
    /// <param name="own">The strategy's server vectors, which are updated in place.</param>
    public static ServerStep Step(
        RunOptions options, Strategy strategy, RoundPlan plan, IClosedSum sum, ModelVector model, Span<float> next,
        Span<float> own)
    {
        if (plan.Control is { TakesConvexSteps: true })
        {
            return StepConvex(options, plan, sum, model, next, own);
        }

        ServerRound round = options.ServerRoundOf(plan.Round, sum.Count);
        double? damping = options.Rule is null ? UpdateWatch.ComputeDamping(plan, sum) : null;
        double? denominator = damping is null ? plan.Denominator : damping * strategy.DivisorOf(sum.TotalWeight);
        double? gain = null, meanNorm = null;
        if (plan.Control is { } control)
        {
            var chosen = new AutomaticRound(options, control, plan.Round.Value);
            bool keepsWeights = plan.Local.Automatic is { RefreshesStatistics: true };
            round = round with { RateFactor = keepsWeights ? 0 : round.RateFactor * chosen.ServerRate };
            if (strategy is AveragedAdam adam)
            {
                (meanNorm, double cosine) = AveragedAdam.MeasureMean(sum, own, model.Shape);
                gain = AveragedAdam.NextGain(control, cosine);
                AveragedAdam.Terms terms =
                    chosen.ServerTerms(model.Shape, gain.Value) with { Coasts = sum.Count < control.CoastsBelow };
                strategy = adam.With(chosen.MayFitNoise(model.Shape)
                    ? AveragedAdam.ShareMoments(terms, sum, denominator ?? sum.TotalWeight, model.Values)
                    : terms);
            }
        }

        double norm =
            RoundClose.Run(strategy, sum, model.Values, next, denominator, round, own, plan.Local.SendsModel, model.Shape);
        return new ServerStep(norm, gain, meanNorm);
    }

    public void Keep(RoundRecord committed)
    {
        _ports.KeepModels(committed);
        if (committed.ServerVectors is { } vectors)
        {
            _ports.ServerVectors!.Keep(vectors);
        }
    }

    public void Advance(RoundRecord committed)
    {
        _spare = _ports.ClosesInPlace && !_isModelOverwritten ? _model : null;
        (_model, _next, _isModelOverwritten) = (_next!, null, false);
        _memory.Commit(committed);
        _ruled?.Before = committed.Model;
    }

    private static ServerStep StepConvex(
        RunOptions options, RoundPlan plan, IClosedSum sum, ModelVector model, Span<float> next, Span<float> own)
    {
        TrainingControl control = plan.Control!;
        float[] before = model.Values.ToArray();
        var round = new AutomaticRound(options, control, plan.Round.Value);
        var step = new QuasiNewtonStep(control, round.ServerTerms(model.Shape, gain: 0));
        CurvatureMemory memory = AveragedAdam.OpenMemory(own, before.Length);

        bool holdsHugeUpdate = UpdateWatch.ComputeDamping(plan, sum) is not null;
        ConvexFit fit = holdsHugeUpdate ? step.Retreat(before, next, memory) : step.Take(sum, plan.Counted, before, next, memory);
        return new ServerStep(Math.Sqrt(Reductions.ChangeSquared(before, next)), Convex: fit);
    }

    private ServerStep FitLastLayer(RoundPlan plan, IClosedSum sum, ModelVector model, ModelVector next, Span<float> own)
    {
        model.Values.CopyTo(next.Values);
        var step = new LastLayerStep(plan, model.Shape, sums => Load(sums, plan.Round.Value - 1), _ports.Models.Put);
        SumsOutcome? outcome = step.Take(sum, next.Values, own);
        return new ServerStep(Math.Sqrt(Reductions.ChangeSquared(model.Values, next.Values)), Sums: outcome);
    }

    /// <summary>Returns the round's starting model, reloading it if an uncommitted attempt has overwritten it.</summary>
    private ModelVector PresentModel(RoundPlan plan)
    {
        if (_isModelOverwritten)
        {
            // Release the old model array first, so that two arrays are never in memory at once.
            _model = _next = null;
            _model = Load(plan.Model, plan.Round.Value);
            _isModelOverwritten = false;
        }

        return _model!;
    }

    private ModelVector? LoadRecalled(RoundPlan plan) =>
        plan.Control?.Return is { } back && back.Round == plan.Round.Value ? Load(back.Model, back.To) : null;

    private ModelVector Load(Sha256Digest model, int round) => _ports.Models.Find(model) ?? throw new MalformedInputException(
        $"run {_options.RunId}",
        $"the model {model.Short} of round {round} is no longer in the store. Restore the store from a backup that contains the "
        + "model.");

    /// <summary>
    /// Evaluates the model on the aggregator's test examples. Also returns the value of the metric that selects the best model.
    /// </summary>
    private (Evaluation?, double?) Evaluate(ModelVector model)
    {
        Evaluation? evaluation = _ports.Strategy.HasGlobalModel ? _ports.Evaluator?.Evaluate(model.Memory) : null;
        return (evaluation, evaluation is null || _options.Goal is not { } goal ? null
            : evaluation.Metrics.ValueOf(goal.Name) ?? _options.BestBy?.Of(_ports.Evaluator!, model.Memory, evaluation));
    }

    /// <summary>
    /// Stores the model and hashes the sum. For a large model the two run in parallel, because they take about the same time.
    /// </summary>
    private (Sha256Digest Model, Sha256Digest Sum, Sha256Digest? ServerVectors) Store(ModelVector model, IClosedSum sum)
    {
        Sha256Digest stored = default, summed = default;
        Sha256Digest? kept = null;
        Ranges.Run(3, part => _ = part switch
        {
            0 => stored = _ports.Models.Put(model),
            1 => summed = sum.Digest(),
            _ => kept = _memory.Put(),
        });
        return (stored, summed, kept);
    }

    /// <summary>A step's norm and, if automatic training has chosen the optimiser, what it learns from the step.</summary>
    internal readonly record struct ServerStep(
        double Norm, double? Gain = null, double? MeanNorm = null, ConvexFit? Convex = null, SumsOutcome? Sums = null);
}
