namespace FedActors.Core.Training;

/// <summary>Holds a round's individual updates until the round closes and the robust rule combines them.</summary>
internal sealed class RuledUpdates(IRobustRule rule, RunOptions options, AggregatorPorts ports) : ISumWork
{
    private readonly List<FoldOrder> _origins = [];
    private UpdateStack? _stack;
    private float _valueMax;

    public bool IsIntact => true;

    /// <summary>
    /// The digest of the model that preceded the last committed model. A robust rule uses that earlier model to derive the last
    /// round's change.
    /// </summary>
    public Sha256Digest? Before { get; set; }

    /// <summary>Restores state from a round that another aggregator committed, and retains that round's starting model.</summary>
    public void Recall(RoundRecord last)
    {
        // The model from before a growth has another shape, and the growth has changed no weight.
        Before = last.IsGrowth ? last.NextModel : last.Model;
        if (rule.StartsFromLastChange)
        {
            ports.Models.Keep(last.Model);
        }
    }

    public void Open(RoundEffect.OpenSum attempt, int dimension, IReadOnlyList<TensorShape> buffers)
    {
        _stack ??= new UpdateStack(dimension, Math.Max(options.SlotsMax, options.Versions?.BufferSize ?? 0), ports.StackDirectory);
        _stack.Reset();
        _origins.Clear();
        _valueMax = attempt.Scale.ValueMax;
    }

    public string? Add(FoldOrder order, IUpdateSource body)
    {
        FoldOutcome outcome = _stack!.Fold(order.Key, body, order.Weight, _valueMax, ports.Ranges);
        if (outcome.IsFolded)
        {
            _origins.Add(order);
        }

        return outcome.Refusal;
    }

    /// <summary>Returns the aggregate that the rule computed. Valid only after <see cref="Combine"/> has run.</summary>
    public IClosedSum Total() => _stack!;

    /// <summary>Applies the robust rule once per attempt. If closing the round is retried, the result is reused.</summary>
    public void Combine(RoundPlan plan, ModelVector model)
    {
        if (_stack is not { IsCombined: false } stack)
        {
            return;
        }

        if (!rule.StartsFromLastChange || Before is not { } digest)
        {
            stack.Combine(rule, options.Seed, plan.Round, ports.Ranges, origins: _origins);
            return;
        }

        ModelVector before = ports.Models.Find(digest) ?? throw new MalformedInputException(
            $"run {options.RunId}", $"aggregation.rule = {rule.Name} needs the difference between the last two models, but the "
                + $"previous model {digest.Short} is no longer in the store. Restore the store from a backup that contains the "
                + "model.");
        stack.Combine(rule, options.Seed, plan.Round, ports.Ranges, model.Values, before.Values);
    }
}
