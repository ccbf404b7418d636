namespace FedActors.Core.Execution;

/// <summary>
/// Passes inputs to a run's <see cref="RunMachine"/> and performs the resulting effects in order. Slow effects
/// (<see cref="RoundWork"/>) run on the work pool, one at a time, and return their results as inputs, so a large model never
/// delays a heartbeat. As an exception, updates to small models are added on the calling thread.
/// </summary>
internal sealed class RoundExecutor(RunMachine machine, RoundPorts ports, IAggregation aggregation)
{
    // Each parameter takes a float32 in the model and an int64 in the exact sum.
    private const int BytesPerParameter = sizeof(float) + sizeof(long);

    private readonly RoundWork _work = new(machine.Options, ports, aggregation);
    private readonly List<RoundEffect> _effects = [];
    private readonly Queue<RoundEffect> _waiting = new();
    private readonly FollowUpMachine _followUps = new(machine.Options.HidesUpdates);
    private FollowUpDue? _asked;
    private bool _isWorking;

    // The time of the last step; null before the first.
    private Instant? _now;

    /// <summary>Starts a new run or resumes a run from its journal. Must be called before any input is processed.</summary>
    public void Begin(IExecutorHost<RunInput> host) =>
        host.RunWork(_work.Open, outcome => outcome.Status == WorkStatus.Completed ? outcome.Result : throw NotOpened(outcome));

    public void Take(RunInput input, IExecutorHost<RunInput> host)
    {
        if (ports.FollowUps is { } links && TakeFollowUp(input, links, host))
        {
            return;
        }

        if (input is RunInput.ForRound)
        {
            _isWorking = false;
        }

        for (RunInput? next = input; next is not null;)
        {
            next = Step(next, host) ? StartWork(host) : null;
        }
    }

    /// <summary>
    /// Runs one step of the state machine and performs the resulting effects. Returns false if a test kills the aggregator
    /// between effects.
    /// </summary>
    private bool Step(RunInput message, IExecutorHost<RunInput> host)
    {
        _effects.Clear();
        (Instant? before, Instant now) = (_now, ports.Clock());
        _now = now;
        StepStandstills(before, now);
        machine.Step(now, message, _effects);
        ports.Links.Hold();
        try
        {
            foreach (RoundEffect effect in _effects)
            {
                if (ports.MayPerform?.Invoke(effect) == false)
                {
                    return false;
                }

                Perform(effect, host);
                if (ports.MayGoOn?.Invoke(effect) == false)
                {
                    return false;
                }
            }

            return true;
        }
        finally
        {
            ports.Links.Release();
        }
    }

    /// <summary>A new aggregator also learns of a standstill from which the nodes are still returning.</summary>
    private void StepStandstills(Instant? before, Instant now)
    {
        if (ports.Standstills?.Invoke() is not [.., var last] all || last.To <= before)
        {
            return;
        }

        bool IsNew(Standstill each) => each.To <= now && (before is null ? now < each.ReturnsEnd : each.To > before);
        foreach (Standstill standstill in all.Where(IsNew))
        {
            machine.Step(now, new RunInput.StoodStill(standstill), _effects);
        }
    }

    private void Perform(RoundEffect effect, IExecutorHost<RunInput> host)
    {
        switch (effect)
        {
            case RoundEffect.Send send: ports.Links.Send(send.Client, send.Incarnation, send.Message); break;
            case RoundEffect.SendToAll all: ports.Links.SendToAll(all.Message); break;
            case RoundEffect.DropBody drop: ports.UpdateStore.Drop(drop.Client, drop.Body); break;
            case RoundEffect.DropBodies drop: ports.UpdateStore.Drop(drop.Client); break;
            case RoundEffect.SetTimer timer:
                host.StartTimer((int)timer.Timer, timer.Due, new RunInput.TimerDue(timer.Timer));
                break;
            case RoundEffect.CancelTimer timer: host.CancelTimer((int)timer.Timer); break;
            case RoundEffect.Report report: Report(_now!.Value, report.Event); break;
            case RoundEffect.Notice notice: aggregation.Notify(notice); break;
            case RoundEffect.StopRun stop:
                _waiting.Clear();
                ports.Ended?.Invoke(stop.End);
                host.Stop();
                break;
            default: _waiting.Enqueue(effect); break;
        }
    }

    private void Report(Instant now, RunEvent happened)
    {
        if (happened is RunEvent.RoundCommitted committed)
        {
            aggregation.Advance(committed.Record);
        }

        ports.Observe?.Invoke(now, happened);
    }

    /// <summary>
    /// Starts the next work item, in the order requested by the state machine. Each item produces one input for the state
    /// machine. A small update is added synchronously, in which case that input is returned.
    /// </summary>
    private RunInput.ForRound? StartWork(IExecutorHost<RunInput> host)
    {
        while (!_isWorking && _waiting.TryDequeue(out RoundEffect? effect))
        {
            switch (effect)
            {
#if FEDACTORS_PLANTED_BUG
                case RoundEffect.OpenSum { Attempt: > 1 } when PlantedBugs.Selected == PlantedBug.SumOutlivesAttempt: break;
#endif
                case RoundEffect.OpenSum open: _work.Begin(open); break;
                case RoundEffect.Fold { Order: var order }
                    when aggregation.Dimension <= (long)ports.FoldInTurnMax * aggregation.Sum.RelativeSpeed:
                    return new RunInput.ForRound(new RoundInput.Folded(order, FoldInTurn(order)));
                case RoundEffect.Fold { Order: var order }:
                    // A failure here does not mean that the update is invalid, so the client is asked to upload the update
                    // again.
                    Run(
                        host, () => new RoundInput.Folded(order, _work.Fold(order)),
                        end => new RoundInput.Folded(order, new AdmissionResult(AdmissionOutcome.BodyMissing, Why(end))));
                    break;
                case RoundEffect.SumStep step: Run(host, () => _work.Perform(step), end => NotPerformed(step, Why(end))); break;
                case RoundEffect.Close close:
                    Close(host, close.Plan, mayFollowUp: ports.FollowUps is not null && !close.Plan.IsRegrouping);
                    break;
                case RoundEffect.Commit commit:
                    AskStore(
                        host, commit.Record.Round, () => _work.Commit(commit),
                        () => new RoundInput.Committed(CommitOutcome.Unknown));
                    break;
                case RoundEffect.Job job: Run(host, () => _work.Perform(job), end => job.Failed(Why(end), MayPass(end))); break;
                default: throw new InvariantBrokenException($"An aggregator cannot perform {effect.GetType().Name}.");
            }
        }

        return null;
    }

    /// <summary>Closes the round, unless it has a follow-up. To the run's machine, a whole series is one work item.</summary>
    private void Close(IExecutorHost<RunInput> host, RoundPlan plan, bool mayFollowUp, ReadOnlyMemory<long> sum = default) => Run(
        host,
        () => mayFollowUp && aggregation.NextFollowUp(sum) is { } query
            ? new FollowUpDue(plan, query) : new RoundInput.Closed(_work.Close(plan)),
        end => NotClosed(plan.Round, end));

    /// <returns>Whether the input concerns only the <see cref="FollowUpMachine"/>.</returns>
    private bool TakeFollowUp(RunInput input, IFollowUpLinks links, IExecutorHost<RunInput> host)
    {
        if (input is RunInput.ForRound { Input: FollowUpDue due })
        {
            Ask(due, links, host);
            return true;
        }

        if (input is RunInput.FollowUpAnswer answer && _followUps.FindStart(answer) is { } began)
        {
            Instant now = ports.Clock();
            ports.Observe?.Invoke(now, new RunEvent.FollowUpAnswered(_asked!.Plan, answer.Client, now - began));
        }

        if (_followUps.Step(ports.Clock(), input) is { } end)
        {
            host.CancelTimer((int)RunTimer.FollowUp);
            ports.FollowedUp?.Invoke(_asked!.Query, end);
            Close(host, _asked!.Plan, mayFollowUp: end == FollowUpEnd.Summed, _followUps.Sum);
        }

        return input is RunInput.FollowUpAnswer or RunInput.TimerDue { Timer: RunTimer.FollowUp };
    }

    private void Ask(FollowUpDue due, IFollowUpLinks links, IExecutorHost<RunInput> host)
    {
        (RoundPlan plan, Query query) = _asked = due;
        if (_followUps.Begin(ports.Clock(), plan, query, plan.Slots.Min(links.AnswerBytesMax)) is not { } number)
        {
            Close(host, plan, mayFollowUp: false);
            return;
        }

        for (int slot = 0; slot < plan.Slots.Count; slot++)
        {
            links.Send(plan.Slots[slot], plan.KeyOf(slot), number, query.Body);
        }

#if FEDACTORS_PLANTED_BUG
        if (PlantedBugs.Selected == PlantedBug.FollowUpWaitsForEver) return;
#endif
        host.StartTimer((int)RunTimer.FollowUp, FollowUpMachine.Timeout, new RunInput.TimerDue(RunTimer.FollowUp));
    }

    private AdmissionResult FoldInTurn(FoldOrder order)
    {
        try
        {
            return _work.Fold(order);
        }
        catch (Exception error) when (error is IOException or MalformedInputException)
        {
            return new AdmissionResult(AdmissionOutcome.BodyMissing, error.Message);
        }
        catch (OutOfMemoryException error)
        {
            throw NoMemory(error);
        }
    }

    /// <summary>Runs work on the pool.</summary>
    /// <param name="otherwise">Creates the input for the state machine if the work does not complete.</param>
    private void Run(IExecutorHost<RunInput> host, Func<RoundInput> work, Func<WorkOutcome<RoundInput>, RoundInput> otherwise)
    {
        _isWorking = true;
        host.RunWork(work, outcome => outcome.Error switch
        {
            OutOfMemoryException error => throw NoMemory(error),
            // A broken invariant is a bug. Retrying would only repeat the failure and hide the bug.
            InvariantBrokenException error => throw error,
            _ => new RunInput.ForRound(outcome.Status == WorkStatus.Completed ? outcome.Result : otherwise(outcome)),
        });
    }

    /// <summary>
    /// Performs a write to the store. If the write throws, its outcome is unknown, so the state machine retries the write.
    /// </summary>
    private void AskStore(IExecutorHost<RunInput> host, RoundNumber round, Func<RoundInput> work, Func<RoundInput> unknown) =>
        Run(host, work, end =>
    {
        Report(ports.Clock(), new RunEvent.JournalTrouble(round, Why(end)));
        return unknown();
    });

    // Handling of failed work.

    private RoundInput NotPerformed(RoundEffect.SumStep step, string reason)
    {
        if (step.StoreRound is { } round)
        {
            Report(ports.Clock(), new RunEvent.JournalTrouble(round, reason));
        }

        return _work.Sum.Failed(step, reason);
    }

    /// <summary>
    /// Handles a failure to close a round. If the model is permanently lost, the aggregator stops, because no later attempt
    /// could succeed.
    /// </summary>
    private RoundInput.CloseFailed NotClosed(RoundNumber round, WorkOutcome<RoundInput> end) =>
        end.Error is MalformedInputException && !aggregation.CanClose
        ? throw end.Error
        : new RoundInput.CloseFailed($"round {round} could not be closed: {Why(end)}", MayPass(end))
        {
            InputError = (end.Error as MalformedInputException)?.Message,
            HasWrapped = end.Error is SumWrappedException,
            IsFinal = end.Error is StrategyFailedException,
        };

    private static bool MayPass(WorkOutcome<RoundInput> end) => end.Error is IOException || end.Status == WorkStatus.Rejected;

    private static string Why<TResult>(WorkOutcome<TResult> outcome) =>
        outcome.Error?.Message
            ?? (outcome.Status == WorkStatus.Rejected ? "the operating system could not start a worker thread" : "cancelled");

    /// <summary>
    /// Returns the exception for a failure to open the run. Errors caused by damaged files or lack of memory are reported to
    /// the operator unchanged; any other failure is a bug.
    /// </summary>
    private Exception NotOpened(WorkOutcome<RunInput.Start> outcome) => outcome.Error switch
    {
        MalformedInputException or IOException => outcome.Error,
        OutOfMemoryException error => NoMemory(error),
        _ when outcome.Status == WorkStatus.Rejected => new IOException($"the aggregator cannot start: {Why(outcome)}"),
        _ => new InvariantBrokenException($"the journal could not be opened: {Why(outcome)}"),
    };

    /// <summary>
    /// Creates the exception that stops the aggregator after an out-of-memory error. Stopping frees the most memory. The next
    /// leader, on this machine or a larger one, resumes after the last committed round.
    /// </summary>
    private OutOfMemoryException NoMemory(OutOfMemoryException error) => new(
        aggregation.Dimension == 0 ? "not enough memory to load the run's model"
            : $"not enough memory: a model of {aggregation.Dimension} parameters and the sum of its updates need at least "
                + $"{BytesPerParameter * (long)aggregation.Dimension >> 20} MiB",
        error);

    private sealed record FollowUpDue(RoundPlan Plan, Query Query) : RoundInput;
}
