namespace FedActors.Simulation.Cluster;

/// <summary>
/// One training task. Once the task gets a training slot at its site, the actual computation runs on real threads, and the
/// result is collected when the task ends in virtual time.
/// </summary>
internal sealed class SiteTraining(
    SiteClient client, TaskKey key, TrainingTask task, ModelVector model, TimeSpan duration, IInbox<ClientInput> replyTo)
        : LoopEvent
{
    private Func<CancellationToken, LocalUpdate>? _work;
    private TrainingTask? _asked;
    private ParallelJobs.Job<LocalUpdate>? _job;
    private StagedMemory? _staged;
    private long _beganAt;
    private bool _isCutShort;

    public TaskKey Key => key;

    public ModelVector Model => model;

    public SiteClient Client => client;

    public TrainingPhase Phase { get; private set; }

    /// <summary>The virtual time since the task was given a training slot.</summary>
    public TimeSpan Elapsed => TimeSpan.FromMicroseconds(Cluster.Loop.Microseconds - _beganAt);

    private SimulatedRun Run => client.Run;

    private SimulatedCluster Cluster => client.Run.Cluster;

    public void Enqueue()
    {
        Enter(TrainingPhase.Waiting);
        if (client.Process.Slots is { } slots)
        {
            slots.Add(this);
        }
        else
        {
            Begin();
        }
    }

    public void Begin()
    {
        Enter(TrainingPhase.Running);
        _beganAt = Cluster.Loop.Microseconds;
        Work(task);
        Cluster.Loop.After(duration, this);
        if (_isCutShort)
        {
            Finish();
        }
    }

    /// <summary>
    /// Shortens the training to the number of steps that would have completed by now, with a minimum of one step.
    /// </summary>
    public void Finish()
    {
        _isCutShort = true;
        if (Phase != TrainingPhase.Running)
        {
            return;
        }

        int steps = task.Local.StepsOn(Run.Task.ExpectedExamplesOf(client.Client));

        // Run files with fixed task sizing keep their results, for which the overhead is spread over the steps.
        TimeSpan overhead = Run.Options.TaskSizing.Enabled
            ? default : client.Process.Device.Profile?.Overhead ?? Cluster.Options.Devices.Overhead;
        double idle = Math.Min(overhead.TotalMicroseconds, 0.99 * duration.TotalMicroseconds);
        double now = Cluster.Loop.Microseconds - _beganAt - idle, perStep = (duration.TotalMicroseconds - idle) / steps;
        int done = (int)Math.Clamp(now / perStep, 1, steps);
        Abandon();
        Work(task with { Local = task.Local with { StepsMax = done }, IsCutShort = !Run.Options.TaskSizing.Enabled });
        Cluster.Loop.After(TimeSpan.FromMicroseconds(Math.Max(0, (done * perStep) - now)), this);
    }

    public void Cancel()
    {
        Abandon();
        End();
    }

    public override void Occur()
    {
        // A script that cannot stop early takes its full time.
        if (Phase == TrainingPhase.Ended
            || (_asked is { IsCutShort: true } cut && Elapsed.TotalMicroseconds + 1 < duration.TotalMicroseconds
            && _job?.Wait() is LocalUpdate.Ready { Note.Steps: var steps } && (steps == 0 || steps > cut.Local.StepsMax)))
        {
            return;
        }

        End();
        LocalUpdate result = Tamper(_job is not null ? _job.Wait() : (_work ?? WorkOf(_asked!))(CancellationToken.None));
        if (Run.IsTrainerBroken)
        {
            replyTo.Tell(new ClientInput.TrainingFailed(key, "the trainer failed (injected fault: run-failure)"));
            return;
        }

        _staged?.Write();
        if (result is LocalUpdate.Ready trained)
        {
            Run.Trained?.Invoke(client.Client, _asked!, model, trained);
#if FEDACTORS_PLANTED_BUG
            if (PlantedBugs.Selected == PlantedBug.TrainingsKeyedWithoutRun) AnswerOtherRuns(trained);
#endif
        }

        replyTo.Tell(result switch
        {
            LocalUpdate.Ready ready => new ClientInput.Trained(key, ready),
            LocalUpdate.None none => new ClientInput.TrainingFailed(key, none.Reason) { Failure = none.Failure },
            _ => throw new InvariantBrokenException($"Training gave {result.GetType().Name}."),
        });
    }

#if FEDACTORS_PLANTED_BUG
    private void AnswerOtherRuns(LocalUpdate.Ready update)
    {
        foreach (SiteClient? other in Cluster.Runs.Where(run => run != Run).Select(client.Process.ClientOf))
        {
            other?.Inbox.Tell(new ClientInput.Trained(key, update));
        }
    }

#endif
    /// <summary>Work that writes to a ledger is finished instead, so that the ledger does not depend on real threads.</summary>
    private void Abandon()
    {
        if (client.OwnTerms is null)
        {
            _job?.Cancel();
            return;
        }

        _job?.Wait();
    }

    private void End()
    {
        TrainingPhase before = Phase;
        if (before != TrainingPhase.Ended)
        {
            Enter(TrainingPhase.Ended);
            client.Process.Slots?.Remove(this, hadSlot: before == TrainingPhase.Running);
        }
    }

    private void Enter(TrainingPhase phase)
    {
        Phase = phase;
        Cluster.TrainingChanged?.Invoke(this);
    }

    private void Work(TrainingTask asked)
    {
        _asked = asked;
        if (!Run.Task.IsSynthetic)
        {
            _job = Cluster.Jobs.Start(WorkOf(asked));
            if (client.Process.Device.Profile?.Memory is not null)
            {
                // The task may lower the site's batch, and the moment of that must not depend on real threads.
                _job.Wait();
            }
        }
        else if (Run.Malicious is not null)
        {
            // A forged update depends on which round is currently open, so the work must be created immediately if there are
            // attackers. Otherwise, synthetic work is created only when its result is due.
            _work = WorkOf(asked);
        }
    }

    private Func<CancellationToken, LocalUpdate> WorkOf(TrainingTask asked)
    {
        if (Run.Task.Computation is { } computation)
        {
            var work = new QueryWork(computation.AnswererOf(client.Client));
            return cancellation => work.Run(asked, model, cancellation);
        }

        var local = new LocalCentre(Run.Task.TrainerOf(client.Client)) { Strategies = Run.Task.Strategies };
        if (client.KeepsState)
        {
            _staged = new StagedMemory(Run.DiskOf(client.Client).Memory);
            local = local with { Memory = _staged };
        }

        return Run.Malicious?.WorkOf(local, asked, model, Run.Leader?.Machine.Round?.Plan)
            ?? (cancellation => LocalRound.Run(local, asked, model, cancellation));
    }

    private LocalUpdate Tamper(LocalUpdate result)
    {
        if (result is not LocalUpdate.Ready ready)
        {
            return result;
        }

        SiteProcess process = client.Process;
        if (process.PoisonNext)
        {
            process.PoisonNext = false;
            float[] values = [.. ready.Values];
            values[^1] = float.NaN;
            return new LocalUpdate.Ready(values, ready.Note with { Body = Sha256Digest.Of(values) });
        }

        if (process.ForgeNext)
        {
            process.ForgeNext = false;
            return ready with { Note = ready.Note with { Examples = ready.Note.Examples * 1000 } };
        }

        return result;
    }
}

internal enum TrainingPhase
{
    Waiting,
    Running,
    Ended,
}
