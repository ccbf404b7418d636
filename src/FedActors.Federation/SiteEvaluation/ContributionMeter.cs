namespace FedActors.Federation.SiteEvaluation;

/// <summary>
/// Says what each update of a round was worth: the model that the round made, against the one it would have made without that update. Sums are
/// exact, so that taking an update out leaves the very sum of the others. It stands in for the run's evaluator and is told of updates and events.
/// A round counts only where the model that it made can be made again here, bit for bit.
/// </summary>
/// <remarks>
/// Leave-one-out, round by round. It costs one evaluation on the test examples for each update, and memory for all updates of a round, which
/// it has to see unmasked. It says what a centre added to its rounds beside the others in them: of two centres with the same data neither
/// adds much, and what a round owes to earlier ones is not traced back.
/// </remarks>
/// <param name="ranges">Lends threads; null for the caller's alone.</param>
internal sealed class ContributionMeter(
    RunOptions run, Strategy strategy, IEvaluator evaluator, Func<Sha256Digest, ModelVector?> models, IRangeRunner? ranges = null) : IEvaluator
{
    private readonly Dictionary<int, Contribution> _worth = [];
    private readonly List<(FoldOrder Order, float[] Values)> _updates = [];
    private readonly List<(int Client, Contribution Worth)> _pending = [];
    private RoundPlan? _plan;
    private Sha256Digest _sum;

    // The strategy's own vectors at the server, as the round finds and leaves them; null where it has none, or before the first round.
    private ModelVector? _own, _ownNext;

    /// <exception cref="MalformedInputException">Its updates cannot be told apart, or there is nothing to measure them by.</exception>
    public static ContributionMeter For(FederationOptions options, FederatedTask task, Func<Sha256Digest, ModelVector?> models)
    {
        string? obstacle = options.Run.Encryption is not null ? "updates are masked (aggregation.encryption), so that nobody can take one out of a sum"
            : options.Run.Rule is { } rule ? $"{rule.Name} (aggregation.rule) weighs updates against each other, so that each changes what the others are worth"
            : options.Run.Versions is not null ? "versions take the place of rounds (run.mode), and an update counts beside others than those that began with it"
            : options.Run.Privacy is not null ? "the run promises privacy (privacy.mechanism), and what one centre's update was worth is just what it hides"
            : !options.Run.Download.IsPlain ? "models are rounded before they travel (compression.download), which says more than one update does"
            : !task.Strategy.HasGlobalModel ? $"with {task.Strategy.Name} layers stay at the centres (strategy.name), and without them a model cannot be measured"
            : task.Evaluator is null ? "there are no test examples to measure models on"
            : null;
        return obstacle is null
            ? new ContributionMeter(options.Run, task.Strategy, task.Evaluator!, models, new PoolRangeRunner(options.ThreadCount))
            : throw new MalformedInputException("contributions", $"they cannot be measured: {obstacle}. Leave --contributions out.");
    }

    /// <summary>What that centre's updates were worth so far.</summary>
    public Contribution Of(int client) => _worth.GetValueOrDefault(client);

    /// <summary>
    /// Rounds that could not be measured: another aggregator took over in their midst, or the strategy remembers what an earlier process has seen.
    /// </summary>
    public int RoundsMissed { get; private set; }

    /// <summary>An update went into the open sum.</summary>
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
                foreach ((int client, Contribution worth) in _pending)
                {
                    Contribution before = Of(client);
                    _worth[client] = new Contribution(before.LossGain + worth.LossGain, worth.AccuracyGain + (before.AccuracyGain ?? 0));
                }

                _own = _ownNext;
                _pending.Clear();
                break;
            case RunEvent.RoundCommitted:
                RoundsMissed++;
                break;
        }
    }

    public Evaluation Evaluate(ReadOnlyMemory<float> model)
    {
        Evaluation whole = evaluator.Evaluate(model);
        _pending.Clear();
        if (_plan is not { } plan || _updates.Count == 0 || models(plan.Model) is not { } current)
        {
            return whole;
        }

        var sum = new ModelSum(_updates[0].Values.Length, plan.Scale) { Buffers = current.Shape.Buffers };
        foreach ((FoldOrder order, float[] values) in _updates)
        {
            Invariant.Require(sum.Fold(values, order.Weight, ranges).IsFolded);
        }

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
            _pending.Add((order.Client.Value, new Contribution(rest.Loss - whole.Loss, whole.Accuracy - rest.Accuracy)));
            Invariant.Require(sum.Fold(values, order.Weight, ranges).IsFolded);
        }

        return whole;
    }

    public ScoreCounts? Score(ReadOnlyMemory<float> model) => evaluator.Score(model);

    /// <summary>The model of the round without the update that was taken out; the one it started from where that was the only one.</summary>
    private ReadOnlyMemory<float> Without(RoundPlan plan, ModelSum rest, ModelVector current, float[] next)
    {
        if (rest.Count == 0)
        {
            return current.Memory;
        }

        Close(plan, rest, current, next);
        return next;
    }

    /// <summary>Closes the round as the aggregator does; returns what the strategy's own vectors would become.</summary>
    private ModelVector? Close(RoundPlan plan, ModelSum sum, ModelVector current, float[] next)
    {
        ModelVector? own = _own?.Copy();
        var round = run.ServerRoundOf(plan.Round, sum.Count);
        RoundClose.Run(strategy, sum, current.Values, next, plan.Denominator, round, own is null ? default : own.Values, shape: current.Shape);
        return own;
    }
}

/// <summary>What one centre's updates were worth, summed over the rounds that counted them.</summary>
/// <param name="AccuracyGain">By how much they raised the accuracy; null where there is none.</param>
internal readonly record struct Contribution(double LossGain, double? AccuracyGain);
