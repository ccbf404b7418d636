namespace FedActors.Federation.SiteEvaluation;

/// <summary>
/// Measures each update's contribution by comparing the round's model with the model that the round would have produced without
/// that update. Sums are exact, so subtracting an update gives exactly the sum of the others. This class wraps the run's
/// evaluator and observes updates and events. A round is measured only if its model can be reproduced here bit for bit.
/// </summary>
/// <remarks>
/// This is a leave-one-out method, applied within each round. It costs one evaluation on the test examples per update, and
/// keeps all of a round's unmasked updates in memory. It measures only marginal value: two sites with the same data both score
/// low, and effects on later rounds are ignored.
/// </remarks>
/// <param name="ranges">Provides worker threads; null to use only the calling thread.</param>
internal sealed class ContributionMeter(
    RunOptions run, Strategy strategy, IEvaluator evaluator, Func<Sha256Digest, ModelVector?> models, IRangeRunner? ranges = null) : IEvaluator
{
    private readonly Dictionary<int, SiteGain> _worth = [];
    private readonly List<(FoldOrder Order, float[] Values)> _updates = [];
    private readonly List<(int Client, SiteGain Worth)> _pending = [];
    private RoundPlan? _plan;
    private Sha256Digest _sum;

    // The strategy's server-side state vectors before and after the round; null before the first round, or if the strategy has
    // none.
    private ModelVector? _own, _ownNext;

    /// <exception cref="MalformedInputException">
    /// The run's updates cannot be measured individually, or there are no test examples.
    /// </exception>
    public static ContributionMeter For(FederationOptions options, FederatedTask task, Func<Sha256Digest, ModelVector?> models)
    {
        string? obstacle = options.Run.Encryption is not null ? "updates are masked by secure aggregation "
            + "(aggregation.encryption), so one site's update cannot be subtracted from the sum"
            : options.Run.Rule is { } rule ? $"{rule.Name} (aggregation.rule) compares updates with each other, so removing one "
                + "changes the weights of the others"
            : options.Run.Versions is not null ? "the run is asynchronous (run.mode), so the updates that are aggregated "
                + "together start from different model versions"
            : options.Run.Privacy is not null ? "the run uses differential privacy (privacy.mechanism), which hides the effect "
                + "of each site's update"
            : !options.Run.Download.IsPlain ? "models are quantised for download (compression.download), and the rounding "
                + "error would hide the effect of a single update"
            : !task.Strategy.HasGlobalModel ? $"with {task.Strategy.Name} (strategy.name), some layers stay at the sites, and a "
                + "model cannot be evaluated without them"
            : task.Evaluator is null ? "there are no test examples for evaluating the models"
            : null;
        return obstacle is null
            ? new ContributionMeter(options.Run, task.Strategy, task.Evaluator!, models, new PoolRangeRunner(options.ThreadCount))
            : throw new MalformedInputException("contributions", $"contributions cannot be measured: {obstacle}. Omit "
                + "--contributions.");
    }

    /// <summary>Returns the given site's total contribution so far.</summary>
    public SiteGain Of(int client) => _worth.GetValueOrDefault(client);

    /// <summary>
    /// The number of rounds that could not be measured, because a failover interrupted the round or an earlier process computed
    /// its server-side state.
    /// </summary>
    public int RoundsMissed { get; private set; }

    /// <summary>Records an update that was added to the current round's sum.</summary>
    public void Take(FoldOrder order, IUpdateSource update)
    {
        var values = new float[update.Length];
        update.Read(0, values);
        _updates.Add((order, values));
    }

    public void Observe(RunEvent happened)
    {
        switch (happened)
        {
            case RunEvent.RoundStarted started:
                _plan = started.Plan;
                _updates.Clear();
                _pending.Clear();
                break;
            case RunEvent.RoundCommitted committed when committed.Record.SumDigest == _sum && _pending.Count > 0:
                foreach ((int client, SiteGain worth) in _pending)
                {
                    SiteGain before = Of(client);
                    _worth[client] = new SiteGain(before.LossGain + worth.LossGain, worth.AccuracyGain + (before.AccuracyGain ?? 0));
                }

                _own = _ownNext;
                _pending.Clear();
                break;
            case RunEvent.RoundCommitted committed:
                FollowServer(committed.Record);
                RoundsMissed++;
                break;
        }
    }

    public Evaluation Evaluate(ReadOnlyMemory<float> model)
    {
        Evaluation whole = evaluator.Evaluate(model);
        _pending.Clear();
        if (_plan is not { } plan || _updates.Count == 0 || plan.AsksForSums || models(plan.Model) is not { } current)
        {
            return whole;
        }

        var sum = new ModelSum(_updates[0].Values.Length, plan.Scale) { Buffers = current.Shape.Buffers };
        foreach ((FoldOrder order, float[] values) in _updates)
        {
            Invariant.Require(sum.Fold(values, order.Weight, ranges).IsFolded);
        }

        plan = plan with { Counted = [.. _updates.Select(update => update.Order.Client)] };
        _sum = sum.Digest();
        _own ??= SharedLayout.InitialServer(SharedLayout.ModelLength(current.Dimension, strategy), strategy);
        var without = new float[current.Dimension];
        _ownNext = Close(plan, sum, current, without);
        if (!model.Span.SequenceEqual(without))
        {
            return whole;
        }

        foreach ((FoldOrder order, float[] values) in _updates)
        {
            Invariant.Require(sum.Subtract(values, order.Weight, ranges).IsFolded);
            Evaluation rest = evaluator.Evaluate(Without(plan, sum, current, without));
            _pending.Add((order.Client.Value, new SiteGain(rest.Loss - whole.Loss, whole.Accuracy - rest.Accuracy)));
            Invariant.Require(sum.Fold(values, order.Weight, ranges).IsFolded);
        }

        return whole;
    }

    public ScoreCounts? Score(ReadOnlyMemory<float> model) => evaluator.Score(model);

    /// <summary>A fit of the last layer and a return are no steps, but they change the server's momentum.</summary>
    private void FollowServer(RoundRecord record)
    {
        bool trainsOnFit = record is { HasFittedLayer: true, Control.TrainsOnFits: true };
        if (trainsOnFit && _own is not null && models(record.NextModel) is { } model)
        {
            LastLayerStep.ForgetCourse(SumsLayout.Find(model.Shape, _plan!.Local.Automatic!.Sums!)!.Layer, _own.Values);
        }
        else if (record.Return is not null && _ownNext is not null)
        {
            _own = _ownNext;
            FinalistRecall.ForgetCourse(run, _own.Values);
        }
    }

    /// <summary>
    /// Returns the model that the round would have produced from the remaining updates. If no updates remain, returns the
    /// round's starting model.
    /// </summary>
    private ReadOnlyMemory<float> Without(RoundPlan plan, ModelSum rest, ModelVector current, float[] next)
    {
        if (rest.Count == 0)
        {
            return current.Memory;
        }

        Close(plan, rest, current, next);
        return next;
    }

    /// <summary>
    /// Computes the next model in the same way as the aggregator, and returns the strategy's resulting server-side state
    /// vectors.
    /// </summary>
    private ModelVector? Close(RoundPlan plan, ModelSum sum, ModelVector current, float[] next)
    {
        ModelVector? own = _own?.Copy();
        TrainingAggregation.Step(run, strategy, plan, sum, current, next, own is null ? default : own.Values);
        return own;
    }
}

/// <summary>One site's contribution to the model, summed over all rounds that included an update from the site.</summary>
/// <param name="AccuracyGain">The total gain in accuracy; null if accuracy does not apply to the model.</param>
internal readonly record struct SiteGain(double LossGain, double? AccuracyGain);
