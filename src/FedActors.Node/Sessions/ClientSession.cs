namespace FedActors.Node.Sessions;

/// <summary>
/// The rounds of one step: a <see cref="ClientActor"/>, the threads that train for it, and its link to the leader, which passes
/// the site's guard.
/// </summary>
internal sealed class ClientSession
{
    private const int MailboxMax = 4096;
    private static readonly TimeSpan EndMax = TimeSpan.FromSeconds(1);

    private readonly SessionServices _node;
    private readonly IRunHost _run;
    private readonly SessionPlan _plan;
    private readonly ISessionGuard _guard;
    private readonly Action<PartEnd> _leave;
    private readonly SessionTraining _training;
    private readonly NodeLines _lines;
    private readonly IFollowingFit? _fit;
    private readonly FailureWatch _failures;
    private readonly IFinishedUpdates? _finished;
    private readonly RunInbox<ClientInput> _client;
    private readonly WorkPool _work = new(1);
    private readonly TaskCompletionSource _over = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _clientStopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isLeaving, _hasRunEnded;

    private ClientSession(SessionServices node, IRunHost run, SessionPlan plan, ISessionGuard guard, Action<PartEnd> leave)
    {
        (_node, _run, _plan, _guard, _leave) = (node, run, plan, guard, leave);
        _training = new SessionTraining(node, run, plan, guard);
        _lines = new NodeLines(run, plan, _training.Trainer, node.Time);
        _fit = ChooseFit(run, plan);
        _failures = new FailureWatch(answersQueries: plan.Work is SessionWork.Queries, guard.Decline);

        GuardedClient client = guard.Open(DescribeLink(), _training.Answerer, OnLink);
        IClientPort port = EmulatedLink.Wrap(client.Port, plan.Options.Emulate, node.Time);
        _finished = client.Finished;
        var executor = new ClientExecutor(client.Machine, port, _training.Service, OnEffect, _finished, client.KeepReceipt)
        {
            Watch = _failures.Observe,
            Stepped = (input, effects) => Measure(input, client.Machine.Phase, effects),
        };
        _client = node.Tree.StartClient(guard.Run ?? plan.Step, executor, new ActorLimits(_work, MailboxMax, OnCrash));
    }

    /// <inheritdoc cref="IRunHost.RunSessionAsync"/>
    /// <param name="leave">Makes the node give the address up.</param>
    public static async Task<ModelRequest?> RunAsync(
        SessionServices node, IRunHost run, SessionPlan plan, ISessionGuard guard, Action<PartEnd> leave)
    {
        ClientSession session;
        try
        {
            session = new ClientSession(node, run, plan, guard, leave);
        }
        catch
        {
            // Stop the trainer processes, because the node may keep running for its other runs.
            plan.Task?.Processes?.Dispose();
            throw;
        }

        return await session.TakePartAsync();
    }

    /// <summary>A node with synthetic updates follows a concurrent run's model size, and keeps its own in the queue.</summary>
    private static IFollowingFit? ChooseFit(IRunHost run, SessionPlan plan) => plan.Task switch
    {
        { Processes.Tensors: { HoldsRest: true } tensors } task =>
            new ScriptFit(tensors, task.Rest, plan.Options.Federation.Model, run.Log)
            {
                // A script loads its own base.
                MayFetch = !task.HasFetchedRest && !plan.HasOwnBase && !plan.Options.Federation.Model.IsOfScript,
            },
        { Trainer: SyntheticTrainer } when !run.Lane.IsQueue => new DrawnFit(),
        _ => null,
    };

    private NodeLinkOptions DescribeLink()
    {
        bool isExact = _plan.Work is SessionWork.Queries { AreExact: true };
        void TakeFollowUp(FollowUpQuery query) =>
            _guard.TakeFollowUp(EmulatedLink.Delay(query, _plan.Options.Emulate, _node.Time));
        return new NodeLinkOptions
        {
            Seeds = _plan.Options.Seeds, Software = HostSoftware.Name, Boot = _node.Boot, RunId = _plan.Step,
            HasServed = _plan.HasServed || !_run.EndsNode, GreetsEarly = isExact, FollowUp = isExact ? TakeFollowUp : null,
            Shape = _plan.Task?.Shape, Rest = _plan.Task?.Rest?.FrozenDigest, Fit = _fit, Design = _plan.Task?.Design,
            Downloads = _run.Lane.PathOf("downloads", _plan.Options),
        };
    }

    private async Task<ModelRequest?> TakePartAsync()
    {
        bool isStopped;
        try
        {
            _lines.LogStart(_node.Identity);
            _client.Tell(new ClientInput.Start(LoadFinished()));
            _guard.Connect(_client);
            using CancellationTokenRegistration stop = _run.Stopping.Register(End);
            await Task.WhenAny(_over.Task, _guard.Closed, _failures.Failed, _plan.Over ?? _over.Task, _fit?.Wanted ?? _over.Task);
            isStopped = _run.Stopping.IsCancellationRequested;
        }
        finally
        {
            await LeaveAsync();
        }

        // A node that stops keeps its finished update for its next start.
        if (isStopped)
        {
            return null;
        }

        _failures.Conclude();
        if (_fit is { Wanted.IsCompleted: true })
        {
            return await _fit.Wanted;
        }

        _finished?.Drop();
        return null;
    }

    private async Task LeaveAsync()
    {
        _isLeaving = true;
        _client.Tell(new ClientInput.Leave());

        // Wait for the goodbye message to be sent, because stopping the actor first would drop it.
        await _clientStopped.Task.WaitAsync(EndMax, _node.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_run.Lane.IsQueue && _node is { Stop.IsRequested: true, Cluster: { } cluster })
        {
            // Leave the cluster first, because this session carries the cluster's messages.
            await cluster.LeaveAsync(EndMax);
        }

        await _client.StopAsync(EndMax);
        _node.Machine.Forget(_training.Meter);
        await _guard.DisposeAsync();
        if (_hasRunEnded)
        {
            await _training.FinishScriptAsync();
        }

        await _training.StopAsync();
        _work.Dispose();
    }

    private void End() => _over.TrySetResult();

    /// <summary>Sums of statistics and scores say nothing about the run's own tasks.</summary>
    private void Measure(ClientInput input, ClientPhase phase, IReadOnlyList<ClientEffect> effects)
    {
        if (_guard.Run is { } run && (_plan.Trains || _plan.Work is SessionWork.Queries))
        {
            _node.Machine.Follow(run, _training.Meter);
            _training.Meter.Observe(input, phase, effects);
        }
    }

    private void OnLink(LinkEvent happened)
    {
        _lines.Log(happened);
        switch (happened)
        {
            case LinkEvent.Connected { Terms.RunId: var step }:
                _hasRunEnded = false;
                _client.Rename(_guard.Run ?? step);
                break;
            case LinkEvent.Refused refused: OnRefused(refused.Refusal, isFinal: false); break;
            case LinkEvent.GaveUp gaveUp: OnRefused(gaveUp.Refusal, isFinal: true); break;
        }
    }

    private void OnRefused(Refusal refusal, bool isFinal)
    {
        string why = $"refused ({refusal.Reason}): {refusal.Detail}";
        switch (RefusalEffects.Classify(refusal, isFinal, _plan))
        {
            case RefusalEffect.RunEnded: _node.Background.Add(EndRunAsync(refusal.Detail, _plan.Options.ExitWhenRunEnds)); break;
            case RefusalEffect.LastRunEnded: _node.Background.Add(EndRunAsync(refusal.Detail, leaves: true)); break;
            case RefusalEffect.ScoresDue: _node.Background.Add(EndForScoresAsync()); break;
            case RefusalEffect.StepForgotten: End(); break;
            case RefusalEffect.OtherModel: _guard.DeclineModel(why); break;
            case RefusalEffect.WrongModel: _leave(new PartEnd(PartEndKind.Refused, _guard.ExplainModel(why))); break;
            case RefusalEffect.NodeRefused: _node.Stop.Ask(why, HostExit.Refused); break;
        }
    }

    private async Task EndForScoresAsync()
    {
        _hasRunEnded = true;
        await _guard.EvaluateAsync();
        End();
    }

    private async Task EndRunAsync(string detail, bool leaves)
    {
        _hasRunEnded = true;
        await _guard.EvaluateAsync();

        // The seed nodes may already have exited.
        await _guard.ReportEvaluatedAsync().WaitAsync(EndMax, _node.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (leaves)
        {
            _leave(new PartEnd(PartEndKind.RunEnded, $"the run has ended: {detail}"));
        }

        if (_plan.Step is not null)
        {
            End();
            return;
        }

        // A standing session lasts until the next run starts.
        await _training.FinishScriptAsync();
    }

    private void OnEffect(ClientEffect effect)
    {
        _lines.Log(effect);
        _guard.Observe(effect);
        _client.Publish(effect);
        if (effect is ClientEffect.Train train)
        {
            _training.Trainer?.Trace.Ask(train.Asked);
        }

        if (effect is ClientEffect.Stop stop)
        {
            // Unless this node is leaving, the actor has stopped because a newer process of the same site has taken over.
            if (!_isLeaving)
            {
                _node.Stop.Ask(stop.Reason, HostExit.Refused);
            }

            _clientStopped.TrySetResult();
        }
    }

    /// <summary>Called when the client's supervisor has given up restarting it.</summary>
    private void OnCrash(Exception cause)
    {
        _run.Log.Event(LogLevel.Error, "broken", $"the node has failed: {cause.Message}");
        _clientStopped.TrySetResult();
        if (_run.EndsNode || _guard.Run is null)
        {
            _leave(new PartEnd(PartEndKind.Failed, cause.Message));
            return;
        }

        _guard.Decline(cause);
    }

    private FinishedUpdate? LoadFinished()
    {
        FinishedUpdate? kept = _finished?.Load();
        if (kept is { Round: var round })
        {
            string text = $"the update for round {round} was already finished; skipping training";
            _run.Log.Event(LogLevel.Information, "resumed", text, ("round", round.Value));
        }

        return kept;
    }
}
