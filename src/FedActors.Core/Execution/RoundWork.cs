namespace FedActors.Core.Execution;

/// <summary>
/// What takes long in a run: updates are checked and added to the open sum, the sum becomes the next model, and its record is committed. Read it from
/// <see cref="Open"/> downwards. One piece is done after the other, never two at a time, each for an effect of the run's machine.
/// </summary>
internal sealed class RoundWork(RunOptions options, AggregatorPorts ports)
{
    /// <summary>Float32 in the model, and an element of 64 bits in the exact sum.</summary>
    public const int BytesPerParameter = sizeof(float) + sizeof(long);

    private readonly ReceiptHandler _receipts = new(ports);
    private readonly ServerMemory _memory = new(ports);
    private readonly RegionWork _region = new(ports);
    private readonly RuledUpdates? _ruled = options.Rule is { } rule ? new RuledUpdates(rule, options, ports) : null;
    private ModelVector? _model;
    private ModelVector? _next;
    private bool _isModelPresent = true;

    private RoundEffect.OpenSum? _attempt;
    private bool _isOpen;
    private IReadOnlyList<TensorShape> _buffers = [];

    /// <summary>What updates are added to, unless a robust rule keeps them.</summary>
    public ISumWork Sum { get; } =
        options.Sum.CreateWork(new SumPorts(ports.Journal, ports.Ranges, ports.Ledger, ports.Secrets, ports.OpenBook));

    /// <summary>d; 0 before the run's model is there.</summary>
    public int Dimension { get; private set; }

    /// <summary>False where the model was let go of and could not be read again.</summary>
    public bool HasModel => _model is not null;

    /// <summary>Takes the run up where its journal ends.</summary>
    public RunInput.Start Open()
    {
        Epoch epoch = ports.Lead();
        RoundRecord? last = ports.Journal.Last(options.RunId);
        ports.Opened?.Invoke(last);
        if (last is null)
        {
            _model = ports.InitialModel();
        }
        else
        {
            _model = ports.Models.Find(last.NextModel) ?? throw new MalformedInputException(
                $"run {options.RunId}", $"round {last.Round} is committed, but its model {last.NextModel.Short} is not in the store.");
            _ruled?.Recall(last);
            ports.KeepModels(last);
        }

#if FEDACTORS_PLANTED_BUG
        _model = PlantedBugs.Selected == PlantedBug.ResumeForgetsModel ? ports.InitialModel() : _model;
#endif
        (Dimension, _buffers) = (_model.Dimension, _model.Shape.Buffers);
        if (!options.IsRegion)
        {
            _memory.Open(Dimension, last);
        }

        RoundRecord? first = last is null ? null : ports.Journal.Read(options.RunId, 1, 1)[0];
        bool hasRegions = (first?.CentresBehind ?? last?.CentresBehind) is not null;
        ParticipationBook? known = last is null || !(options.KeepsBook || hasRegions) ? null : ParticipationBook.Of(ports.Journal, options.RunId);
        Sha256Digest model = ports.Models.Put(_model);
        PrivacyStanding? budget = Sum.Load();

        // The rounds whose late updates may still count.
        IReadOnlyList<RoundRecord>? recent = last is null || options.RoundsRecalled == 0 ? null
            : ports.Journal.Read(options.RunId, Math.Max(1, last.Round.Value + 1 - options.RoundsRecalled), options.RoundsRecalled);
        return new RunInput.Start(epoch, model, last, first?.StartedAt, ports.Wish?.Invoke() ?? RunWish.Run, budget, recent, known)
        {
            Closed = options.IsRegion ? _region.Left(options.RunId) : null,
        };
    }

    // An attempt begins with an empty sum, to which updates are added.

    /// <summary>An attempt begins. Clearing a large ring takes as long as a fold, so that the first work for the sum does it.</summary>
    public void Begin(RoundEffect.OpenSum attempt) => (_attempt, _isOpen) = (attempt, false);

    private void OpenSum()
    {
        if (_isOpen || _attempt is not { } attempt)
        {
            return;
        }

        if (_ruled is not null)
        {
            _ruled.Open(Dimension, attempt.Scale);
        }
        else
        {
            // A region sends its ring, which must hold the whole sum.
            Sum.Open(attempt, Dimension, options.IsRegion ? [] : _buffers);
        }

        _isOpen = true;
    }

    /// <summary>Performs an effect of the sum protocol.</summary>
    public RoundInput Perform(RoundEffect.SumStep step)
    {
        OpenSum();
        return Sum.Perform(step);
    }

    /// <summary>Whether no update that broke off in the middle has spoilt the sum.</summary>
    private bool IsIntact => _ruled is not null || Sum.IsIntact;

    /// <summary>Checks an update and adds it.</summary>
    public AdmissionResult Fold(FoldOrder order)
    {
        OpenSum();
        if (ports.UpdateStore.Find(order.Client, order.Body) is not { } body)
        {
            return new AdmissionResult(AdmissionOutcome.BodyMissing);
        }

        string? refusal = _receipts.Validate(order);
        if (refusal is null && !IsIntact)
        {
            return new AdmissionResult(AdmissionOutcome.SumLost, "an update before it broke off in the middle");
        }

        try
        {
            refusal ??= _ruled is not null ? _ruled.Keep(order, body).Refusal : Sum.Add(order, body);
        }
        catch (Exception error) when (error is not (OutOfMemoryException or InvariantBrokenException))
        {
            // What cannot be read now is sent again; left here, it would be found again, and not be readable again.
            ports.UpdateStore.Drop(order.Client, order.Body);
            return new AdmissionResult(IsIntact ? AdmissionOutcome.BodyMissing : AdmissionOutcome.SumLost, error.Message);
        }

        if (refusal is not null || !order.IsCarried)
        {
            ports.UpdateStore.Drop(order.Client, order.Body);
        }

        if (refusal is not null)
        {
            return new AdmissionResult(AdmissionOutcome.Refused, refusal);
        }

        ports.Folded?.Invoke(order, body);
        return AdmissionResult.Added;
    }

    // The sum becomes the next model.

    /// <summary>Makes, stores and measures the next model.</summary>
    public CloseResult Close(RoundPlan plan)
    {
        if (plan.ModelAbove is not null)
        {
            return _region.Close(plan, _model!, ExactSum, out _next);
        }

        OpenSum();
        ModelVector model = Present(plan);
        _ruled?.Combine(plan, model);
        IClosedSum sum = _ruled?.Sum ?? ExactSum();

        // Before the digest: that of a sum without its noise would disclose the sum.
        double? nextClip = Sum.Release(plan);

        // A rounded step starts from the model before, and a round that closes in place writes over that.
        ModelVector? before = options.Download.IsPlain ? null : ports.ClosesInPlace ? model.Copy() : model;
        ModelVector next = ports.ClosesInPlace ? model : new ModelVector(model.Shape, LargeVectors.AllocateUninitialized(model.Dimension));
        _isModelPresent = !ports.ClosesInPlace;
        ServerRound round = options.ServerRoundOf(plan.Round, sum.Count);
        double norm = RoundClose.Run(
            ports.Strategy, sum, model.Values, next.Values, plan.Denominator, round, _memory.Begin(), plan.Local.SendsModel, model.Shape), rounded = norm;
        CodedUpdate? step = before is null ? null : ModelStep.Round(options.Download, before, next, options.Seed, plan.Round, out rounded);
        Evaluation? evaluation = ports.Strategy.HasGlobalModel ? ports.Evaluator?.Evaluate(next.Memory) : null;
        double? measure = evaluation is null || options.Goal is not { } goal ? null
            : evaluation.Metrics.ValueOf(goal.Name) ?? options.BestBy?.Of(ports.Evaluator!, next.Memory, evaluation);
        Sha256Digest stored = default, summed = default;
        Sha256Digest? kept = null;

        // The sum is twice as long as the model; hashing it takes about as long as storing the model.
        (ports.Ranges ?? InlineRangeRunner.Instance).Run(3, part => _ = part switch
        {
            0 => stored = ports.Models.Put(next),
            1 => summed = sum.Digest(),
            _ => kept = _memory.Put(),
        });
        _next = next;
        if (step is not null)
        {
            ports.Stepped?.Invoke(plan.Model, stored, step);
        }

        return new CloseResult(stored, summed, step is null ? norm : rounded, evaluation, nextClip, kept, measure)
        {
            MetricSums = (sum as IOpenedSum)?.MetricSums,
        };
    }

    private IClosedSum ExactSum()
    {
        OpenSum();
        return Sum.Total();
    }

    /// <summary>The model the round started from; read again where an attempt that was not committed has written over it.</summary>
    private ModelVector Present(RoundPlan plan)
    {
        if (!_isModelPresent)
        {
            // Let go of first, so that there is never a second array.
            _model = _next = null;
            _model = ports.Models.Find(plan.Model)
                ?? throw new MalformedInputException($"run {options.RunId}", $"the model {plan.Model.Short} of round {plan.Round} is not in the store any more. Restore the store from a copy that has it.");
            _isModelPresent = true;
        }

        return _model!;
    }

    public RoundInput.Committed Commit(RoundEffect.Commit commit) => _receipts.Commit(commit);

    /// <summary>The round is committed. Only now: an attempt that closes and is not committed must leave the model as it was.</summary>
    public void GoOn(RoundRecord committed)
    {
        (_model, _next, _isModelPresent) = (_next!, null, true);
        _memory.Commit();
        _ruled?.Before = committed.Model;
    }

    // A region's sum goes up, and the next model comes down.

    public RoundInput.HandedUp HandUp(RoundEffect.HandUp up) => new(_region.HandUp(up, ExactSum()));

    public RoundInput.ModelTaken TakeModel(RoundEffect.TakeModel take)
    {
        _region.Take(take);
        return new RoundInput.ModelTaken(take.Digest, null);
    }
}
