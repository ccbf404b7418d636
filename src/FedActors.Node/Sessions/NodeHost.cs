using FedActors.Actors;

namespace FedActors.Node.Sessions;

/// <summary>
/// Hosts one step of a run on a node: the client actor, its background work, and its link to the current leader.
/// </summary>
internal sealed class NodeHost : IAsyncDisposable
{
    private const int MailboxMax = 4096;
    private static readonly TimeSpan EndMax = TimeSpan.FromSeconds(1), CheckAgain = TimeSpan.FromMilliseconds(250);

    private readonly NodeContext _node;
    private readonly NodeTask? _task;
    private readonly RunGate _gate;
    private readonly HostedRun _run;

    // The next three fields are null if the step answers queries. The fourth is null if the step trains a model.
    private readonly RunTraining? _training;
    private readonly ModelReview? _review;
    private readonly FileFinishedUpdates? _finished;
    private readonly TrainingPool? _answering;
    private readonly NodeLines _lines;
    private readonly IFollowingFit? _fit;
    private readonly ExitSession _link;
    private readonly FailureWatch _failures;
    private readonly SiteReceipts? _receipts;
    private readonly RunInbox<ClientInput> _client;
    private readonly WorkPool _work = new(1);
    private readonly ManualResetEventSlim _hasLeft = new();
    private readonly TaskCompletionSource _stepEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isLeaving, _hasRunEnded, _weighsClasses;

    // The work after the run's end, which writes to the site's state.
    private volatile Task _ending = Task.CompletedTask;

    // The joined run, if the site compares its model with its own. Cross-validation does that itself, on more rows.
    private volatile string? _comparedRun;

    // The models of the joined run, until the site's part in it is over.
    private IReadOnlyList<ModelFolder> _expected = [];

    private NodeHost(NodeContext node, NodeTask? task, RunGate gate, HostedRun run)
    {
        run = Emulate(run, gate, node.Options.Emulate);
        (_node, _task, _gate, _run) = (node, task, gate, run);
        bool addsUp = run.Sum is not null;
        _training = task is null ? null : new RunTraining(node, task, gate, needsSlot: !addsUp);
        _answering = run.Queries is { } queries && new QueryWork(queries.Answerer, queries.Approved.IsMasked) is var work
            ? new(_ => work, threads: 1, waitingMax: 4)
            : null;
        bool omitsEnd = (addsUp && run.Queries is null) || run.IsOfFolds || !node.Lane.IsQueue;
        _lines = new NodeLines(node.Log, _training?.Trainer, TimeProvider.System, omitsEnd) { HasManyRounds = run.HasManyRounds };
        _fit = FitOf(node, task);
        bool isLinkEmulated = node.Options.Emulate is not { Upload: null, Download: null };
        void TakeFollowUp(FollowUpQuery query) =>
            _link!.FollowUps!.Take(isLinkEmulated ? EmulatedLink.Delay(query, node.Options.Emulate, TimeProvider.System) : query);
        var link = new NodeLinkOptions
        {
            Seeds = node.Options.Seeds, Software = HostSoftware.Name, Boot = node.Boot, RunId = run.Name,
            HasServed = run.HasServed || !node.EndsNode, GreetsEarly = run.IsExactStudy,
            Shape = task?.Shape, Rest = task?.Rest?.FrozenDigest, Fit = _fit, Design = task?.Design,
            Downloads = node.Lane.PathOf("downloads", node.Options), HidesTensors = gate.Part?.Code is not null,

            // Follow-ups would bypass a limit on rounds.
            FollowUp = run.IsExactStudy && node.Options.Rules.Policy?.RoundsPerDay is null ? TakeFollowUp : null,
        };
        _link = node.Exit.Open(link, gate, node.Options.Rules, task?.Trainer.Examples ?? 1, run.Sum, OnLink);
        _review = _training is null || run.IsOfFolds ? null
            : new ModelReview(_training.Models, _link, node.Log, TimeProvider.System) { Exported = Compare };
        _finished = task is null || run.IsOfFolds ? null : NodeClient.FinishedUpdates(node, task);
        _receipts = node.Site.Ledgers.Receipts(node.Options);

        _failures = new FailureWatch(answersQueries: run.Queries is not null, DeclineAfterFailure);
        ClientMachine machine = NodeClient.Create(node, task, _link.Metrics, run.Queries?.Approved, gate.Part);
        _link.FollowUps = machine.Sum is not QueryClient sums ? null : new(
            run.Queries!.Value.Answerer, sums, _link,
            work => ThreadPool.UnsafeQueueUserWorkItem(queued => queued(), work, preferLocal: true));

        // Sums are not persisted, because recomputing them is faster than writing them to disk.
        var executor = new ClientExecutor(
            machine, isLinkEmulated ? new EmulatedLink(_link, node.Options.Emulate, TimeProvider.System) : _link,
            _training?.Service ?? _answering!,
            OnEffect, addsUp ? null : _finished, _receipts is null ? null : _receipts.Take) { Watch = _failures.Observe };
        _client = node.Tree.StartClient(gate.Part?.Run ?? run.Name, executor, new ActorLimits(_work, MailboxMax, OnBroken));
        _client.Tell(new ClientInput.Start(LoadFinished()));
    }

    /// <summary>Takes part until the step is over for this node, the session gate closes, or a stop is requested.</summary>
    /// <param name="task">Null if the step answers <see cref="HostedRun.Queries"/>.</param>
    /// <returns>
    /// The exit code if a stop was requested (otherwise null), and the last model's scores on the site's test rows.
    /// </returns>
    public static (HostExit? Exit, SiteScores? Scores) RunOnce(NodeContext node, NodeTask? task, RunGate gate, HostedRun run)
    {
        // The files may have changed between the review and the trainer's start.
        if (run.Name is not null && gate.Part?.Code is null
            && CodeReview.Refusal(gate.Part?.Description, task?.Code) is { } refusal)
        {
            task!.Processes?.Dispose();
            node.Decline(gate.Part, refusal);
            return default;
        }

        NodeHost host = Start(node, task, gate, run);
        Task ended = host._stepEnded.Task;
        Task[] ends =
            [node.Stop.Requested, ended, gate.Closed, run.Over ?? ended, host._fit?.Wanted ?? ended, host._failures.Failed];
        int first;
        while ((first = Task.WaitAny(ends, CheckAgain)) < 0)
        {
            // An approval can be withdrawn while no message passes. The gate of a host without a run name reports that itself.
            if (gate.Part is not null && host._link.Admitted() is null && run.Name is not null)
            {
                break;
            }
        }

        host.Leave();
        if (first == 0)
        {
            return (node.Stop.Wait().Exit, null);
        }

        host._failures.Conclude();
        if (host._fit is { Wanted.IsCompleted: true } fit)
        {
            FederationOptions own = node.Options.Federation;
            NodeOptions fitted =
                node.Options with { Federation = own with { Model = own.Model with { Layout = fit.Wanted.Result } } };
            if (fit is ScriptFit { FetchesFrom: { } name })
            {
                return RunOnce(node, UntrainedTensors.Fetch(node, fitted, name), gate, run);
            }

            return RunOnce(node, fit is DrawnFit ? task! with { Shape = fit.Wanted.Result } : node.TaskFor(fitted), gate, run);
        }

        // Delete the stored update: this run is over, and the next run has different tasks.
        host._finished?.Drop();
        return (null, host._review?.Scores);
    }

    /// <summary>
    /// Sends the goodbye message and then closes the link. Worker threads exit after finishing their current work.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        _node.Exit.WriteFailed -= _failures.ObserveWriteFailure;
        _node.Site.Ledgers.WriteFailed -= _failures.ObserveWriteFailure;
        _review?.Dispose();
        await _client.StopAsync(EndMax);
        WriteReceipts();
        await _link.DisposeAsync();
        if (_node.Process.IsRequested)
        {
            // The owner of a stopped node may move or delete its state at once. Closing the link has ended all downloads.
            await Task.WhenAll(_ending, _review?.Idle ?? Task.CompletedTask).WaitAsync(EndMax)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        FinishScript();
        _training?.Dispose();
        _answering?.Dispose();
        _work.Dispose();
        _hasLeft.Dispose();
    }

    private static NodeHost Start(NodeContext node, NodeTask? task, RunGate gate, HostedRun run)
    {
        foreach (string line in task?.DataLines ?? [])
        {
            node.Log.Event(LogLevel.Information, "data", line);
        }

        NodeHost host;
        try
        {
            host = new NodeHost(node, task, gate, run);
        }
        catch
        {
            // Stop the trainer processes, because the node may keep running for its other runs.
            task?.Processes?.Dispose();
            throw;
        }

        if (run.Trains)
        {
            host._lines.LogStart(node.Kit.Identity, task!, node.Options.Seeds);
        }

        node.Exit.WriteFailed += host._failures.ObserveWriteFailure;
        node.Site.Ledgers.WriteFailed += host._failures.ObserveWriteFailure;
        host._link.Start(host._client);
        return host;
    }

    /// <summary>
    /// Chooses how the node adapts to the run's model. For queued runs, a node with synthetic updates keeps its configured
    /// model size.
    /// </summary>
    private static IFollowingFit? FitOf(NodeContext node, NodeTask? task) => task switch
    {
        { Processes.Tensors: { HoldsRest: true } tensors } =>
            new ScriptFit(tensors, task.Rest, node.Options.Federation.Model, node.Log)
            {
                // A script loads its own base, and code that a run brings has already been given the initial model.
                MayFetch = !task.HasFetchedRest && node.StartCode is null && !node.Options.Federation.Model.IsOfScript,
            },
        { Trainer: SyntheticTrainer } when !node.Lane.IsQueue => new DrawnFit(),
        _ => null,
    };

    private static HostedRun Emulate(HostedRun run, RunGate gate, MachineProfile machine)
    {
        long? rows = gate.Part?.Data?.Study?.Table.Rows ?? gate.Part?.Data?.Private?.Table.People.Count;
        if (!machine.CanSlow || rows is null || run.Queries is not var (approved, answerer))
        {
            return run;
        }

        return run with { Queries = (approved, new EmulatedAnswerer(answerer, rows.Value, machine, TimeProvider.System)) };
    }

    private void Leave()
    {
        _isLeaving = true;
        _client.Tell(new ClientInput.Leave());

        // Wait for the goodbye message to be sent, because stopping the actors first would drop it.
        _hasLeft.Wait(EndMax);
        if (_node.Lane.IsQueue && _node.Stop.IsRequested && _node.Process.IsRequested)
        {
            // Leave the cluster first, because this session carries the cluster's messages.
            _node.Exit.LeaveCluster(EndMax);
        }

        DisposeAsync().AsTask().GetAwaiter().GetResult();
        CollectModels();
    }

    private void ExpectModels(string step)
    {
        if (_expected is [var known, ..] && known.Record.Run == step)
        {
            return;
        }

        CollectModels();
        bool hasModel = _run.Queries is not null || (_run.Trains && !_node.Options.Federation.DrawsUpdates);
        if (hasModel && _gate.Part is { Description: not { Method.IsEvaluation: true } } part && part.Run == step)
        {
            _expected = _node.Models.Expect(part);
        }
    }

    private void CollectModels(Task? after = null)
    {
        if (!_node.Process.IsRequested)
        {
            IEnumerable<ModelFolder> due = Interlocked.Exchange(ref _expected, [])
                .Select(folder => folder with { Record = folder.Record with { WeighsClasses = _weighsClasses } });
            _node.Models.Collect(due, after);
        }
    }

    private void OnLink(LinkEvent happened)
    {
        _lines.Log(happened);
        if (_run.Over is null && happened is LinkEvent.Refused { Refusal.Reason: Reasons.RunEnded })
        {
            _node.Admission.Release();
        }

        bool exits = _node.Options.ExitWhenRunEnds, isOfOneRun = _run.Name is not null;
        switch (happened)
        {
            case LinkEvent.Connected { Terms.RunId: var step }:
                _hasRunEnded = false;
                _comparedRun = _run.Trains && _task?.Compare is not null && _gate.Part is not { IsCombinable: true }
                    && _gate.Part?.Description is null or { Validation: null, Method.IsEvaluation: false } ? step : null;
                _node.Admission.Join();
                ExpectModels(step);
                _training?.Enter(step);
                _client.Rename(_gate.Part?.Run ?? step);
                break;
            case LinkEvent.Refused { Refusal: { Reason: Reasons.RunEnded } ended }:
                _ = EndRunAsync(ended.Detail, exits);
                break;
            case LinkEvent.Refused { Refusal.Reason: Reasons.ScoresFirst } when isOfOneRun || _run.EndsForScores:
                // End this step once the evaluation has finished, because the seed node will request the site's test scores
                // next.
                _ = EndReviewAsync().ContinueWith(_ => _stepEnded.TrySetResult(), TaskScheduler.Default);
                break;
            case LinkEvent.Refused { Refusal.Reason: Reasons.ColumnsFirst } when isOfOneRun:
                // The seed node has restarted and no longer has this site's table description.
                _stepEnded.TrySetResult();
                break;
            case LinkEvent.Refused { Refusal: { Reason: Reasons.BadTensors } misfit }:
                var ofModel = RunRefusal.OfModel(_gate.Part, $"refused ({misfit.Reason}): {misfit.Detail}");
                Decline(_run.Misfit?.Invoke(ofModel) ?? ofModel);
                break;
            case LinkEvent.GaveUp { Refusal: { Reason: Reasons.RunEnded or Reasons.UnknownRun } over }:
                _ = EndRunAsync(over.Detail, exits || !isOfOneRun);
                break;
            case LinkEvent.GaveUp { Refusal: var refusal }:
                // A model mismatch stops only this run. All other refusals concern the node or its certificate, and stop the
                // whole node.
                StopRequest stop = refusal.Reason == Reasons.BadTensors ? _node.Stop : _node.Process;
                string why = $"refused ({refusal.Reason}): {refusal.Detail}";
                stop.Ask(stop == _node.Stop ? RunRefusal.OfModel(_gate.Part, why).ForSite : why, HostExit.Refused);
                break;
        }
    }

    /// <summary>Ends the step. The site declines the run until its life cycle orders another review.</summary>
    private void Decline(RunRefusal refusal)
    {
        _node.Decline(_gate.Part, refusal);
        _stepEnded.TrySetResult();
    }

    /// <summary>An earlier refusal keeps its reason.</summary>
    private void DeclineAfterFailure(RunRefusal refusal)
    {
        if (_gate.Part is { IsAccepted: true })
        {
            Decline(refusal);
        }
    }

    private Task EndReviewAsync() => _ending = ReviewLastModelAsync();

    private async Task ReviewLastModelAsync()
    {
        _hasRunEnded = true;
        _run.Ending?.Invoke();
        string? run = _comparedRun;
        Task review = _review?.EndAsync() ?? Task.CompletedTask;

        // The run's scores come first.
        CollectModels(after: review);
        await review;
        if (run is not null)
        {
            _node.Site.KeepNoComparison(run, _task!.Evaluator is null ? "this site has no test rows (data.test-share)"
                : "this site has not received the run's final model", _node.Log);
        }
    }

    private void Compare(string run, ModelVector exported, TrainingTask last)
    {
        if (_comparedRun is not null)
        {
            _node.Comparisons.Add(run, _task!.Compare!(_training!.Models.StrategyOf(last.Local), exported, last));
        }
    }

    private void FinishScript()
    {
        if (_hasRunEnded)
        {
            _training?.Finish();
        }
    }

    private async Task EndRunAsync(string detail, bool endsLane)
    {
        await EndReviewAsync();
        if (_run.ReportEvaluated is { } report)
        {
            // The seed nodes may already have exited.
            await report().WaitAsync(EndMax).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (_run.Name is not null)
        {
            _stepEnded.TrySetResult();
        }
        else
        {
            // A host without a run name is not disposed until the next run starts.
            _ = Task.Run(FinishScript);
        }

        if (endsLane)
        {
            _node.Stop.Ask($"the run has ended: {detail}", HostExit.Done);
        }
    }

    private void OnEffect(ClientEffect effect)
    {
        _lines.Log(effect);
        _review?.Observe(effect);
        _client.Publish(effect);
        if (effect is ClientEffect.Train train)
        {
            _training?.Trainer.Trace.Ask(train.Asked);
            _weighsClasses = train.Task.Local.ClassWeights is not null;
        }

        if (effect is ClientEffect.Stop stop)
        {
            // Unless this node is leaving, the actor has stopped because a newer process of the same site has taken over.
            if (!_isLeaving)
            {
                _node.Process.Ask(stop.Reason, HostExit.Refused);
            }

            _hasLeft.Set();
        }
    }

    private void OnBroken(Exception cause)
    {
        _node.Log.Event(LogLevel.Error, "broken", $"the node has failed: {cause.Message}");
        _hasLeft.Set();
        if (_node.EndsNode || _gate.Part is null)
        {
            _node.Stop.Ask(cause.Message, HostExit.Failed);
            return;
        }

        Decline(RunRefusal.Fault(cause, cause.Message));
    }

    private FinishedUpdate? LoadFinished()
    {
        FinishedUpdate? kept = _finished?.Load();
        if (kept is { Round: var round })
        {
            string text = $"the update for round {round} was already finished; skipping training";
            _node.Log.Event(LogLevel.Information, "resumed", text, ("round", round.Value));
        }

        return kept;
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
            _node.Log.Event(LogLevel.Warning, "receipt", $"the most recent receipts could not be stored: {error.Message}",
                ("reason", error.Message));
        }
    }
}
