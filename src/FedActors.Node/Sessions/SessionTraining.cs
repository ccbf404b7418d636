namespace FedActors.Node.Sessions;

/// <summary>
/// The threads that do a session's work. A training task waits for one of the node's slots, passes the site's guard, and is then
/// trained in this process or by the run's script.
/// </summary>
internal sealed class SessionTraining
{
    private readonly NodeTask? _task;
    private readonly TrainingPool _pool;

    public SessionTraining(SessionServices node, IRunHost run, SessionPlan plan, ISessionGuard guard)
    {
        MachineProfile machine = plan.Options.Emulate;
        var wait = new TrainingWait(hasProcesses: plan.Task?.Processes is not null, node.Time);
        var clock = new WallClock(node.Time);
        Meter = new TaskMeter(clock.Now, wait.Begin);
        if (plan.Work is SessionWork.Queries queries)
        {
            Answerer = machine.CanSlow && queries.Examples is { } examples
                ? new EmulatedAnswerer(queries.Answerer, examples, machine, node.Time) : queries.Answerer;
            ISiteWork answering = wait.Watch(new QueryWork(Answerer, queries.Approved.IsMasked));
            _pool = new TrainingPool(_ => answering, threads: 1, waitingMax: 4);
            return;
        }

        _task = plan.Task!;
        _task.Processes?.Progressed = far => run.Log.Event(LogLevel.Information, "training", far);
        _task.Processes?.Troubled = why => run.Log.Event(LogLevel.Warning, "trainer-trouble", why, ("reason", why));
        bool needsSlot = plan.Work is SessionWork.Training;
        if (plan.Options.Federation.Model.IsOfTorchSharp)
        {
            _task.Processes?.Limits.FindMemory = _ => machine.Memory;
        }
        else if (needsSlot && machine.Memory is not null)
        {
            const string Text = "node.emulate.memory has no effect on this run, because its model is no TorchSharp network";
            run.Log.Event(LogLevel.Warning, "emulation", Text);
        }

        ITrainer own = needsSlot && machine.CanSlow ? new EmulatedTrainer(_task.Trainer, machine, node.Time) : _task.Trainer;
        bool isAdapted = plan.Options.Federation.Model.IsAdapted;
        bool needsWeight = isAdapted && !plan.Options.Federation.Run.HasEqualWeights;
        ITrainer guarded = needsWeight ? new ExactWeightTrainer(guard.Protect(own), guard.Metrics) : guard.Protect(own);
        Trainer = new TimedTrainer(guarded, run.Log, node.Time, guard.Metrics) { IgnoresLimits = isAdapted };
        ISiteWork site = wait.Watch(
            guard.CreateCentre(needsSlot ? new QueuedTrainer(Trainer, node.Slots, wait, run.Lane.Name, run.Log) : Trainer));

        // Tasks run one at a time. The second thread lets the next task start while a cancelled one is still stopping.
        _pool = new TrainingPool(_ => site, threads: 2, waitingMax: 4);
    }

    public ITrainingService Service => _pool;

    public TaskMeter Meter { get; }

    /// <summary>Null if the session answers queries.</summary>
    public TimedTrainer? Trainer { get; }

    /// <summary>Null unless the session answers queries.</summary>
    public IQueryAnswerer? Answerer { get; }

    /// <summary>Lets a script run the code after its loop.</summary>
    public Task FinishScriptAsync() =>
        _task?.Processes is { } processes ? BackgroundWork.OnOwnThread(processes.Finish) : Task.CompletedTask;

    /// <summary>Cancels the work in progress, waits for it, and ends the trainer's processes.</summary>
    public Task StopAsync() => BackgroundWork.OnOwnThread(() =>
    {
        _pool.Dispose();
        _task?.Processes?.Dispose();
    });
}
