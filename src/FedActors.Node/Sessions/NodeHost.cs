using FedActors.Actors;
using FedActors.Learning.Processes;

namespace FedActors.Node.Sessions;

/// <summary>A node's part in one run: its client's actor, its training thread, and its link to whichever seed leads.</summary>
internal sealed class NodeHost : IAsyncDisposable
{
    private const int MailboxMax = 4096;
    private static readonly TimeSpan EndMax = TimeSpan.FromSeconds(1);

    private readonly NodeContext _node;
    private readonly RunGate _gate;
    private readonly NodeOptions _options;
    private readonly ILogger _log;
    private readonly StopRequest _stop;
    private readonly NodeLines _lines;
    private readonly NodeTrace _trace;
    private readonly WorkPool _work = new(1);
    private readonly SiteReceipts? _receipts;
    private readonly TrainerProcesses? _processes;
    private readonly FileCentreMemory _memory;
    private readonly FileFinishedUpdates _finished;
    private readonly TrainingPool _training;
    private readonly ExitSession _link;
    private readonly ModelReview _review;
    private readonly RunMailbox<ClientInput> _client;
    private readonly ManualResetEventSlim _hasLeft = new();
    private readonly IFollowingFit? _fit;
    private readonly bool _trains;
    private readonly string? _run;
    private readonly Func<Task>? _judged;
    private volatile bool _isOver;
    private readonly TaskCompletionSource _runEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource? _scoresWanted;

    private NodeHost(NodeContext node, NodeTask task, RunGate gate, HostedRun run)
    {
        (NodeOptions options, NodeLane lane, ILogger log, _stop, SiteExit exit) = node;
        (SiteKit kit, SiteLedgers ledgers) = (node.Kit, node.Site.Ledgers);
        (_node, _gate, _options, _log, _run, _judged, _trains) = (node, gate, options, log, run.Name, run.Judged, run.Trains);
        _scoresWanted = run.EndsForScores ? new(TaskCreationOptions.RunContinuationsAsynchronously) : null;
        DataSetRules rules = options.Rules;
        foreach (string line in task.DataLines)
        {
            log.Event(LogLevel.Information, "data", line);
        }

        if ((_processes = task.Processes) is { } processes)
        {
            processes.Output.Heard = line => log.Event(LogLevel.Information, "trainer", line);
            processes.Rounds = () => gate.Part?.Description?.Method.Rounds;
            processes.Progressed = far => log.Event(LogLevel.Information, "training", far);
            processes.Troubled = why => log.Event(LogLevel.Warning, "trainer-trouble", why, ("reason", why));
        }

        ClientId number = kit.Identity.Client!.Value;
        var charged = new ChargedTrainer(
            new QuietTrainer(task.Trainer, log, tellsReasons: rules.CellMin == 1 && rules.Metrics.Allows(SiteMetrics.TrainLoss)),
            ledgers.Examples(options), rules.ExampleBudget,
            said => log.Event(LogLevel.Information, "example-privacy", said))
        {
            AddsNoise = task.AddsNoise,
        };
        var trainer = new TimedTrainer(charged, log, TimeProvider.System, rules.Metrics);
        bool addsUp = run.Sum is not null;
        (_lines, _trace) = (new NodeLines(log, trainer, TimeProvider.System, omitsEnd: addsUp || !lane.IsQueue), trainer.Trace);

        _memory = new FileCentreMemory(lane.PathOf(NodeLane.Memory, options), trouble => log.Event(LogLevel.Warning, "memory", trouble));

        // Sums are short, and must not wait for another run's training.
        var centre = new LocalCentre(addsUp ? trainer : new QueuedTrainer(trainer, node.Training, lane.Name, log))
        {
            ClipNorm = task.ClipNorm,
            EvaluationFlaw = task.Evaluator is not null ? null
                : "this site has no test examples to evaluate the model on: set data.test-share, or give fedactors.tasks test=...",
            Tests = task.Evaluator is { } tests && rules.CellMin > 1
                ? new TestRowGuard(tests, rules.CellMin) { Withheld = _processes is null ? null : why => _processes.WarnOnce(why) } : task.Evaluator,
            Memory = _memory,
            Strategies = options.Federation.Strategy.Catalogue,
        };

        // One task at a time, and a second thread for the next one while a cancelled one notices.
        _training = new TrainingPool(_ => centre, threads: 2, waitingMax: 4);
        _fit = _processes is { Tensors.HoldsRest: true } ? new ScriptFit(_processes.Tensors, task.Rest, options.Federation.Model, log)
            : !lane.IsQueue && task.Trainer is SyntheticTrainer ? new DrawnFit() : null;
        var link = new NodeLinkOptions
        {
            Seeds = options.Seeds, Software = HostSoftware.Name, Shape = task.Shape, Rest = task.Rest?.FrozenDigest, Fit = _fit, Design = task.Design, RunId = run.Name,
            HasServed = run.HasServed, Downloads = lane.PathOf("downloads", options), Boot = node.Boot,
        };
        _link = exit.Open(link, gate, rules, trainer.Examples, run.Sum, OnLink);
        _finished = new FileFinishedUpdates(
            lane.PathOf("finished", options), Setting(options, trainer.Examples, number), trouble => log.Event(LogLevel.Warning, "finished-update", trouble));
        _receipts = ledgers.Receipts(options);
        ClientMachine machine = new SiteSecurity
        {
            Secrets = SystemRandomness.Instance,
            Trust = TrustOf(kit),
            Policy = rules.Policy,
            Metrics = _link.Metrics,
            Memory = ledgers.Memory(options),
            Dimension = task.Shape.Dimension,
        }.CreateClient(number, trainer.Examples, options.Federation.Clients, Claims(options, task));
        var models = new SiteModels(centre with { Trainer = task.Trainer }, task.Evaluator, Path.Combine(options.State, "own-models")) { Card = task.Card, Rest = task.Rest };
        _review = new ModelReview(models, _link, log, TimeProvider.System);

        // Sums are added up again sooner than they are written down.
        FileFinishedUpdates? kept = addsUp ? null : _finished;
        var executor = new ClientExecutor(machine, _link, _training, OnEffect, kept, _receipts is null ? null : _receipts.Take);
        _client = node.Tree.StartClient(gate.Part?.Run ?? run.Name, executor, new ActorLimits(_work, MailboxMax, Broke));
        _client.Tell(new ClientInput.Start(Load(_finished)));
    }

    /// <summary>Takes part until the run is over for this node, its gate closes, or it is asked to stop.</summary>
    /// <returns>The exit code where a stop was asked for, null where the next run may come; and what the last model answers here to the examples for testing.</returns>
    public static (HostExit? Exit, SiteScores? Scores) RunOnce(NodeContext node, NodeTask task, RunGate gate, HostedRun run)
    {
        StopRequest stop = node.Stop;
        var host = new NodeHost(node, task, gate, run);
        if (run.Trains)
        {
            host.SayStart(task, node.Kit);
        }

        host._link.Start(host._client);
        Task ended = run.Name is null ? host._scoresWanted?.Task ?? gate.Closed : host._runEnded.Task;
        if (Task.WaitAny(stop.Requested, ended, gate.Closed, run.Over ?? ended, host._fit?.Wanted ?? ended) == 0)
        {
            host.Leave();
            return (stop.Wait().Exit, null);
        }

        host._isOver = true;
        host._client.Tell(new ClientInput.Leave());
        host._hasLeft.Wait(EndMax);
        host.DisposeAsync().AsTask().GetAwaiter().GetResult();

        if (host._fit is { Wanted.IsCompleted: true } fit)
        {
            FederationOptions own = node.Options.Federation;
            NodeOptions fitted = node.Options with { Federation = own with { Model = own.Model with { Layout = fit.Wanted.Result } } };
            return RunOnce(node, fit is DrawnFit ? task with { Shape = fit.Wanted.Result } : node.TaskFor(fitted), gate, run);
        }

        // No round of this run asks for it any more, and the next run has other tasks.
        host._finished.Drop();
        return (null, host._review.Scores);
    }

    private void SayStart(NodeTask task, SiteKit kit)
    {
        _log.Event(LogLevel.Information, "started",
            $"node {kit.Identity.Name} ({kit.Identity.Client}) of '{kit.Identity.Federation}': {(task.Processes?.ExamplesMax is null ? "" : "at most ")}{task.Trainer.Examples} examples, {task.Shape.Dimension} parameters; seeds {string.Join(", ", _options.Seeds)}",
            ("node", kit.Identity.Name), ("client", kit.Identity.Client?.Value), ("examples", task.Trainer.Examples), ("parameters", task.Shape.Dimension));
    }

    private void Leave()
    {
        _isOver = true;
        _client.Tell(new ClientInput.Leave());

        // A stop of all actors would overtake the goodbye.
        _hasLeft.Wait(EndMax);
        if (_node.Lane.IsQueue && _node.Process.IsRequested)
        {
            // This session carries the cluster's messages.
            _node.Exit.LeaveCluster(EndMax);
        }

        DisposeAsync().AsTask().GetAwaiter().GetResult();
    }

    /// <summary>The goodbye goes out before the link ends, the threads after what they have in hand.</summary>
    public async ValueTask DisposeAsync()
    {
        _review.Dispose();
        await _client.StopAsync(EndMax);
        WriteReceipts();
        await _link.DisposeAsync();
        _training.Dispose();
        _processes?.Dispose();
        _work.Dispose();
        _hasLeft.Dispose();
    }

    /// <summary>Those whose writing waited its turn when the client ended.</summary>
    private void WriteReceipts()
    {
        try
        {
            _receipts?.Write();
        }
        catch (IOException error)
        {
            _log.Event(LogLevel.Warning, "receipt", $"the last receipts are not kept: {error.Message}", ("reason", error.Message));
        }
    }

    private void OnLink(LinkEvent happened)
    {
        _lines.Say(happened);
        if (_trains && happened is LinkEvent.Refused { Refusal.Reason: Reasons.RunEnded or Reasons.BadTensors })
        {
            _node.Site.Limit.Leave(_node.Lane.Name);
        }

        if (happened is LinkEvent.Connected connected)
        {
            _memory.Enter(connected.Terms.RunId);
            _client.Rename(_gate.Part?.Run ?? connected.Terms.RunId);
        }
        else if (happened is LinkEvent.Refused { Refusal: { Reason: Reasons.RunEnded } ended })
        {
            _ = EndRunAsync(ended.Detail, _options.ExitWhenRunEnds, _judged);
        }
        else if ((_run is not null || _scoresWanted is not null) && happened is LinkEvent.Refused { Refusal: { Reason: Reasons.ScoresFirst } scores })
        {
            // What this site found is asked for next.
            _ = EndRunAsync(scores.Detail, exits: false, judged: null).ContinueWith(_ => _scoresWanted?.TrySetResult(), TaskScheduler.Default);
        }
        else if (_run is not null && happened is LinkEvent.Refused { Refusal.Reason: Reasons.ColumnsFirst })
        {
            // The seed has begun anew, and knows nothing of this site's table.
            _runEnded.TrySetResult();
        }
        else if (happened is LinkEvent.GaveUp { Refusal: { Reason: Reasons.RunEnded or Reasons.UnknownRun } over })
        {
            _ = EndRunAsync(over.Detail, exits: _run is null || _options.ExitWhenRunEnds, _judged);
        }
        else if (happened is LinkEvent.GaveUp gaveUp)
        {
            // Only a model that does not fit is a matter of this run; all other refusals are of the node or its certificate.
            (gaveUp.Refusal.Reason == Reasons.BadTensors ? _stop : _node.Process).Ask($"refused ({gaveUp.Refusal.Reason}): {gaveUp.Refusal.Detail}", HostExit.Refused);
        }
    }

    private async Task EndRunAsync(string detail, bool exits, Func<Task>? judged)
    {
        await _review.EndAsync();
        if (judged is not null)
        {
            // The seeds may have ended already.
            await judged().WaitAsync(EndMax).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        _runEnded.TrySetResult();
        if (exits)
        {
            _stop.Ask($"the run has ended: {detail}", HostExit.Done);
        }
    }

    private void OnEffect(ClientEffect effect)
    {
        _lines.Say(effect);
        _review.Hear(effect);
        _client.Publish(effect);
        if (effect is ClientEffect.Train train)
        {
            _trace.Ask(train.Asked);
        }

        if (effect is ClientEffect.Stop stop)
        {
            // Unless it follows a goodbye of our own, a newer process of the site has taken over.
            if (!_isOver)
            {
                _node.Process.Ask(stop.Reason, HostExit.Refused);
            }

            _hasLeft.Set();
        }
    }

    private void Broke(Exception cause)
    {
        _log.Event(LogLevel.Error, "broken", $"the node has broken: {cause.Message}");
        _stop.Ask(cause.Message, HostExit.Failed);
        _hasLeft.Set();
    }

    /// <summary>A kit that cannot sign as secure aggregation wants it serves all other runs; in one with it the tasks are declined.</summary>
    private CertificateTrust? TrustOf(SiteKit kit)
    {
        CertificateTrust? trust = CertificateTrust.Of(kit, TimeProvider.System, out string? flaw);
        if (flaw is not null)
        {
            _log.Event(LogLevel.Warning, "kit", flaw);
        }

        return trust;
    }

    private FinishedUpdate? Load(FileFinishedUpdates finished)
    {
        FinishedUpdate? kept = finished.Load();
        if (kept is not null)
        {
            _log.Event(LogLevel.Information, "resumed", $"the update of round {kept.Round} was finished before; it is not trained again", ("round", kept.Round.Value));
        }

        return kept;
    }

    private static Capabilities Claims(NodeOptions options, NodeTask task)
    {
        long memory = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
        string kind = options.Federation.TrainerKind;
        string[] kinds = kind is not (FederationOptions.ProcessKind or FederationOptions.ScriptKind) ? [kind]
            : options.Federation.Model.IsOfScript ? [FederationOptions.ProcessKind, FederationOptions.ScriptKind] : [FederationOptions.ProcessKind];
        return new Capabilities(
            options.Federation.ThreadCount, memory, kinds, options.TellsExamplesPerClass && task.ExamplesPerClass?.Count <= Capabilities.ClassesMax ? task.ExamplesPerClass : null)
        {
            MasksMetrics = true,
        };
    }

    private static string Setting(NodeOptions options, long examples, ClientId number) =>
        $"{options.Federation.Configuration} part {options.Centre ?? number.Value} with {examples} examples{(options.Rules.Policy is { } policy ? $", telling {policy.Metrics}" : "")}";
}
