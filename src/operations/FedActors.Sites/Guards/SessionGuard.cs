namespace FedActors.Sites.Guards;

/// <summary>Puts one session behind the site's exit, its budgets and its ledgers.</summary>
internal sealed class SessionGuard(RunGuard run, SessionPlan plan, SessionTerms terms) : ISessionGuard
{
    private readonly TaskCompletionSource _declined = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly SiteLedgers _ledgers = run.Node.Site.Ledgers;
    private readonly SiteReceipts? _receipts = run.Node.Site.Ledgers.Receipts(plan.Options);
    private readonly GuardedTraining? _training =
        plan.Task is { } task ? new GuardedTraining(run, plan.Options, task, terms) : null;
    private readonly SessionResults _results = new(run, plan, terms.Gate);
    private ExitSession? _exit;
    private SiteMemory? _memory;

    public string? Run => Part?.Run;

    public Task Closed => Task.WhenAny(_declined.Task, terms.Gate.Closed);

    public MetricsPolicy Metrics => plan.Options.Rules.Metrics;

    /// <summary>The exported model's scores on the site's test rows; null if there are none.</summary>
    public SiteScores? Scores => _results.Scores;

    private SiteRun? Part => terms.Gate.Part;

    private ExitSession Exit => _exit ?? throw new InvariantBrokenException("The session is not open.");

    private GuardedTraining Training => _training ?? throw new InvariantBrokenException("The session does not train.");

    public ITrainer Protect(ITrainer trainer) => Training.Protect(trainer);

    public LocalCentre CreateCentre(ITrainer trainer) => Training.CreateCentre(trainer);

    public GuardedClient Open(NodeLinkOptions options, IQueryAnswerer? answerer, Action<LinkEvent> observe)
    {
        // Follow-ups would bypass a limit on rounds.
        DataSetRules rules = plan.Options.Rules;
        options = options with
        {
            HidesTensors = Part?.Code is not null, FollowUp = rules.Policy?.RoundsPerDay is null ? options.FollowUp : null,
        };
        _exit = run.Exit.Open(options, terms.Gate, rules, plan.Task?.Trainer.Examples ?? 1, terms.Sum, OnLink + observe);
        if (_training is not null && !plan.IsAuxiliary)
        {
            _results.Review(_training.CreateModels(), _exit);
        }

        _memory = _ledgers.Memory(plan.Options);
        ClientMachine machine = NodeClient.Create(run, plan, _exit.Metrics, Part, _memory);
        if (machine.Sum is QueryClient sums && answerer is not null)
        {
            _exit.FollowUps = new(
                answerer, sums, _exit, work => ThreadPool.UnsafeQueueUserWorkItem(queued => queued(), work, preferLocal: true));
        }

        IFinishedUpdates? finished = plan.Trains ? NodeClient.OpenFinishedUpdates(run, plan.Options, plan.Task!) : null;
        return new GuardedClient(machine, _exit, finished, _receipts is null ? null : _receipts.Take);
    }

    public void Connect(IInbox<ClientInput> client)
    {
        run.Checking += CheckAcceptance;
        run.Exit.WriteFailed += OnWriteFailed;
        _ledgers.WriteFailed += OnWriteFailed;
        Exit.Start(client);
    }

    public void TakeFollowUp(FollowUpQuery query) => Exit.FollowUps!.Take(query);

    public void Observe(ClientEffect effect) => _results.Observe(effect);

    public Task EvaluateAsync()
    {
        terms.Code?.OnRunEnded();
        return _results.EvaluateAsync();
    }

    public Task ReportEvaluatedAsync() =>
        terms.ReportsEvaluation ? run.Exit.ReportEvaluatedAsync(null, null, CancellationToken.None) : Task.CompletedTask;

    public void Decline(NodeFailure failure)
    {
        if (Part is { IsAccepted: true })
        {
            Decline(RunRefusal.OfFailure(failure));
        }
    }

    public void Decline(Exception fault) => Decline(RunRefusal.Fault(fault, fault.Message));

    public void DeclineModel(string refusal)
    {
        var usual = RunRefusal.OfModel(Part, refusal);
        if (usual.Failure is not null && plan.Trains && Part is { } part)
        {
            // The site is owed the run's model, although its own does not fit.
            _results.Enter(part.Run);
        }

        Decline(terms.Code?.Conceal(usual) ?? usual);
    }

    public string ExplainModel(string refusal) => RunRefusal.OfModel(Part, refusal).ForSite;

    public async ValueTask DisposeAsync()
    {
        run.Checking -= CheckAcceptance;
        run.Exit.WriteFailed -= OnWriteFailed;
        _ledgers.WriteFailed -= OnWriteFailed;
        _results.StopReview();
        _memory?.Flush();
        WriteReceipts();
        await Exit.DisposeAsync();
        _results.CollectModels();
    }

    private void OnLink(LinkEvent happened)
    {
        if (happened is LinkEvent.Connected { Terms.RunId: var step })
        {
            run.Admission.Join();
            _results.Enter(step);
            _training?.Enter(step);
        }
        else if (happened is LinkEvent.Refused { Refusal.Reason: Reasons.RunEnded } && plan.Over is null)
        {
            run.Admission.Release();
        }
    }

    /// <summary>A standing session stays, because its gate reports the withdrawal and waits for the next run.</summary>
    private void CheckAcceptance()
    {
        if (Part is not null && Exit.Admitted() is null && plan.Step is not null)
        {
            _declined.TrySetResult();
        }
    }

    /// <summary>A site refuses what it cannot record. On a full disk, that must not pass for its policy's refusal.</summary>
    private void OnWriteFailed(Exception error)
    {
        if (NodeFailures.FindShortage(error) is { } shortage)
        {
            Decline(shortage);
        }
    }

    private void Decline(RunRefusal refusal)
    {
        run.Withdraw(Part, refusal);
        _declined.TrySetResult();
    }

    /// <summary>Writes the receipts that were still queued when the client stopped.</summary>
    private void WriteReceipts()
    {
        try
        {
            _receipts?.Write();
        }
        catch (IOException error)
        {
            run.Log.Event(LogLevel.Warning, "receipt", $"the most recent receipts could not be stored: {error.Message}",
                ("reason", error.Message));
        }
    }
}
