namespace FedActors.Security.Sums;

/// <summary>
/// The computations and state of <see cref="SecureSum"/>: the masked or plain sum, its noise and the privacy ledger.
/// </summary>
internal sealed class SecureSumWork(SecureSum run, SumPorts ports) : ISumWork
{
    private readonly ISumWork _plain = PlainSum.Instance.CreateWork(ports);
    private PrivacyLedger? _ledger;

    // The masked sum of the current attempt; null if the attempt is not masked.
    private MaskedSum? _masked;
    private RoundPrivacy? _privacy;
    private int _dimension;

    public bool IsIntact => _masked?.IsIntact ?? _plain.IsIntact;

    public PrivacyStanding? Load()
    {
        if (run.Privacy is { } privacy)
        {
            _ledger = new PrivacyLedger(privacy, run.CohortSize, run.RunId, ports.Ledger!.Read(privacy.Population));
        }

        return _ledger?.Budget;
    }

    public void Open(RoundEffect.OpenSum attempt, int dimension, IReadOnlyList<TensorShape> buffers)
    {
        (_privacy, _dimension) = (attempt.Privacy, dimension);
        _masked = attempt.Masked is { } task ? new MaskedSum(task, ports.OpenBook!(), attempt.Centres) : null;
        if (_masked is null)
        {
            _plain.Open(attempt, dimension, buffers);
        }
    }

    public string? Add(FoldOrder order, IUpdateSource body) =>
        _masked is not null ? _masked.Fold(order.Key.Slot, body) : ValidateNorm(body) ?? _plain.Add(order, body);

    public IClosedSum Total() => _masked?.Total(ports.Ranges) ?? _plain.Total();

    /// <summary>Adds the differential privacy noise to the round's sum, unless the sites have already added it.</summary>
    public double? Release(RoundPlan plan)
    {
        if (plan.Privacy is not { } privacy)
        {
            return null;
        }

        AdaptiveClipOptions adaptive = run.Privacy!.AdaptiveClip;
        if (_masked is not null)
        {
            return _masked.Unmask(ports.Ranges).WithinClip is { } bits
                ? AdaptiveClip.Next(adaptive, privacy.ClipNorm, bits, privacy.Denominator) : null;
        }

        var sum = (ModelSum)_plain.Total();
        SumNoise.AddTo(sum, privacy, ports.Secrets!);
        return plan.UnclippedCount is { } within
            ? SumNoise.NextClipNorm(privacy, adaptive, within, sum.Count, ports.Secrets!)
            : null;
    }

    public RoundInput Perform(RoundEffect.SumStep step) => step switch
    {
        RoundEffect.TakeReply take => _masked!.Take(take.Plan, take.Slot, take.Reply),
        RoundEffect.EndStage end => _masked!.End(end.Plan, end.Stage),
        RoundEffect.Charge charge => Charge(DrawOf(charge)),
        RoundEffect.ConfirmLead confirm => new RoundInput.LeadConfirmed(
            ports.Journal.IsLedIn(run.RunId, confirm.Epoch) ? CommitOutcome.Committed : CommitOutcome.Fenced),
        _ => throw ISumWork.Unknown(step),
    };

    public RoundInput Failed(RoundEffect.SumStep step, string reason) => step switch
    {
        RoundEffect.TakeReply take =>
            new RoundInput.ReplyTaken(take.Plan.Round, take.Plan.Attempt, take.Slot, take.Reply.Stage, reason, IsEnough: false),
        RoundEffect.EndStage end => new RoundInput.StageEnded(end.Plan.Round, end.Plan.Attempt, end.Stage, reason, []),
        RoundEffect.Charge charge => new RoundInput.Charged(CommitOutcome.Unknown, DrawOf(charge), _ledger!.Budget),
        RoundEffect.ConfirmLead => new RoundInput.LeadConfirmed(CommitOutcome.Unknown),
        _ => throw ISumWork.Unknown(step),
    };

    private PrivacyDraw DrawOf(RoundEffect.Charge charge) => _ledger!.Next(charge.Plan.Round, charge.Plan.Attempt, charge.Epoch);

    /// <summary>
    /// Writes the ledger entry before the noise is drawn, so that a release interrupted by a crash is still counted.
    /// </summary>
    private RoundInput.Charged Charge(PrivacyDraw draw)
    {
        CommitOutcome outcome = ports.Ledger!.Append(draw);
        if (outcome == CommitOutcome.Committed)
        {
            _ledger!.Add(draw);
        }

        return new RoundInput.Charged(outcome, draw, _ledger!.Budget);
    }

    /// <summary>The noise protects a site only up to the clip bound, so the aggregator verifies the norm itself.</summary>
    private string? ValidateNorm(IUpdateSource body)
    {
        if (_privacy is not { ClipNorm: var bound } || body.Length != _dimension)
        {
            return null;
        }

        double norm = Math.Sqrt(Reductions.NormSquared(body));
        return norm <= bound * (1 + SumNoise.ClipTolerance) ? null
            : $"The update's norm is {norm:R}, but the round's clip bound is {bound:R}. The site did not clip the update.";
    }
}
