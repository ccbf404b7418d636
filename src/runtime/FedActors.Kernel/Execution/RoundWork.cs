namespace FedActors.Core.Execution;

/// <summary>
/// Performs a run's slow operations, one at a time: opening the journal, validating and adding updates, and closing and
/// committing rounds. The <see cref="IAggregation"/> interprets the sum.
/// </summary>
internal sealed class RoundWork(RoundOptions options, RoundPorts ports, IAggregation aggregation)
{
    // The attempt that has started but whose sum has not been initialised yet; null if there is none.
    private RoundEffect.OpenSum? _unopened;

    public ISumWork Sum => aggregation.Sum;

    /// <summary>Starts the run, or resumes it after the last record of its journal.</summary>
    public RunInput.Start Open()
    {
        Epoch epoch = ports.Lead();
        RoundRecord? last = ports.Journal.Last(options.RunId);
        ports.Opened?.Invoke(last);
        aggregation.Open(last);

        RoundRecord? first = last is null ? null : ports.Journal.Read(options.RunId, 1, 1)[0];
        bool needsBook = options.KeepsBook || (first?.CentresBehind ?? last?.CentresBehind) is not null;
        ParticipationBook? known = last is not null && needsBook ? ParticipationBook.Of(ports.Journal, options.RunId) : null;
        Sha256Digest model = aggregation.StoreModel();
        PrivacyStanding? budget = Sum.Load();

        // Read the records of the most recent rounds, because late updates from those rounds may still be counted.
        int recalled = options.RoundsRecalled;
        IReadOnlyList<RoundRecord>? recent = last is null || recalled == 0 ? null
            : ports.Journal.Read(options.RunId, Math.Max(1, last.Round.Value + 1 - recalled), recalled);
        RunWish desired = ports.Wish?.Invoke() ?? RunWish.Run;
        return new RunInput.Start(epoch, model, last, first?.StartedAt, desired, budget, recent, known)
        {
            Closed = aggregation.FindClosed(),
            Query = aggregation.Query,
        };
    }

    /// <summary>
    /// Starts an attempt. Clearing a large sum takes as long as adding an update, so clearing is deferred until the sum is
    /// first needed.
    /// </summary>
    public void Begin(RoundEffect.OpenSum attempt) => _unopened = attempt;

    /// <summary>Validates an update and adds it to the sum.</summary>
    public AdmissionResult Fold(FoldOrder order)
    {
        OpenSum();
        if (ports.UpdateStore.Find(order.Client, order.Body) is not { } body)
        {
            return new AdmissionResult(AdmissionOutcome.BodyMissing);
        }

        string? refusal = ValidateReceipt(order);
        if (refusal is null && !Sum.IsIntact)
        {
            return new AdmissionResult(AdmissionOutcome.SumLost, "an earlier update was only partly added");
        }

        int excess = 0;
        try
        {
            if (refusal is null && (refusal = Sum.Add(order, body)) is not null && order.GrowingLimit is { } limit)
            {
                excess = ValueLimit.CountExcess(ValueLimit.FindLargest(body), limit);
            }
        }
        catch (Exception error) when (error is not (OutOfMemoryException or InvariantBrokenException))
        {
            // Delete the body so that the client uploads it again. Otherwise a retry would find the same unreadable body.
            ports.UpdateStore.Drop(order.Client, order.Body);
            return new AdmissionResult(Sum.IsIntact ? AdmissionOutcome.BodyMissing : AdmissionOutcome.SumLost, error.Message);
        }

        if (refusal is not null || !order.IsCarried)
        {
            ports.UpdateStore.Drop(order.Client, order.Body);
        }

        if (refusal is not null)
        {
            return new AdmissionResult(AdmissionOutcome.Refused, refusal) { Excess = excess };
        }

        ports.Folded?.Invoke(order, body);
        return AdmissionResult.Added;
    }

    /// <summary>Performs an effect of the sum protocol.</summary>
    public RoundInput Perform(RoundEffect.SumStep step)
    {
        OpenSum();
        return Sum.Perform(step);
    }

    public RoundInput Perform(RoundEffect.Job job) => aggregation.Perform(job, Total);

    public CloseResult Close(RoundPlan plan) => aggregation.Close(plan, Total);

    /// <summary>Stores the receipts, appends the record, and countersigns the receipts once the record is durable.</summary>
    public RoundInput.Committed Commit(RoundEffect.Commit commit)
    {
        (RoundRecord record, RoundReceipts? receipts) = commit;
        if (receipts is not null)
        {
            ports.Receipts?.Keep(record.RunId, record.Round, receipts.Root, receipts);
        }

        CommitOutcome outcome = ports.Journal.Append(record);
        if (outcome != CommitOutcome.Committed)
        {
            return new RoundInput.Committed(outcome);
        }

        aggregation.Keep(record);
        return new RoundInput.Committed(
            outcome, ports.Identity is { } identity ? receipts?.Countersign(record.Round, record.Hash, identity) : null);
    }

    private void OpenSum()
    {
        if (_unopened is { } attempt)
        {
            aggregation.OpenSum(attempt);
            _unopened = null;
        }
    }

    private IClosedSum Total()
    {
        OpenSum();
        return Sum.Total();
    }

    /// <summary>Returns the reason why the update's receipt is invalid, or null if the receipt is valid or absent.</summary>
    private string? ValidateReceipt(FoldOrder order) => order.Receipt is not { } receipt ? null
        : ports.ValidateReceipt is { } validate ? validate(receipt)
        : ports.OpenBook is { } open ? receipt.Validate(open())
        : "this aggregator has no site certificates, so it cannot verify receipts; set run.receipts = off";
}
