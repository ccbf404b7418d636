namespace FedActors.Node.Training;

/// <summary>
/// Makes a trainer as slow as the machine in <c>node.emulate</c>. It waits first and trains afterwards, so that a time limit
/// yields the steps that the slow machine would have managed.
/// </summary>
internal sealed class EmulatedTrainer(ITrainer trainer, MachineProfile machine, TimeProvider time) : ITrainer
{
    private long? _origin;
    private double _realStepSeconds;

    public long Examples => trainer.Examples;

    public double LearningRateMax(LocalTraining local) => trainer.LearningRateMax(local);

    public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        if (!machine.IsSlowed)
        {
            return trainer.Train(task, model, update, cancellation);
        }

        double? speed = machine.CurrentSpeed;
        (long began, int steps) = (time.GetTimestamp(), task.Local.StepsOn(Examples));
        double overhead = machine.Overhead?.TotalSeconds ?? 0,
        slowdown = machine.SlowdownAt(time.GetElapsedTime(_origin ??= began));
        double Step() => slowdown * ((double)Examples / task.Local.StepsPerPass(Examples) / speed ?? _realStepSeconds);
        double Elapsed() => time.GetElapsedTime(began).TotalSeconds;
        bool WaitUntil(double seconds, CancellationToken enough)
        {
            int woken = WaitHandle.WaitAny(
                [cancellation.WaitHandle, enough.WaitHandle], (int)Math.Clamp(1000 * (seconds - Elapsed()), 0, int.MaxValue));
            cancellation.ThrowIfCancellationRequested();
            return woken == WaitHandle.WaitTimeout;
        }

        using var never = new CancellationTokenSource();
        TrainingTask asked = Step() > 2 * _realStepSeconds ? task with { Enough = default } : task;
        if (!WaitUntil(overhead + (steps * (Step() - _realStepSeconds)), task.Enough.CanBeCanceled ? task.Enough : never.Token))
        {
            steps = (int)Math.Clamp((Elapsed() - overhead) / Math.Max(Step(), 1e-9), 1, steps);
            asked = task with { Enough = default, IsCutShort = true, Local = task.Local with { StepsMax = steps } };
        }

        double waited = Elapsed();
        TrainingOutcome outcome = trainer.Train(asked, model, update, cancellation);
        if (outcome is TrainingOutcome.Trained trained)
        {
            steps = trained.Steps > 0 ? Math.Min(trained.Steps, task.Local.StepsOn(Examples)) : steps;

            // The fastest task shows the trainer's own speed. The others include start-up or waiting for the processor.
            _realStepSeconds = Math.Min(_realStepSeconds > 0 ? _realStepSeconds : double.MaxValue, (Elapsed() - waited) / steps);
            WaitUntil(overhead + (steps * Step()), asked.IsCutShort || !task.Enough.CanBeCanceled ? never.Token : task.Enough);
        }

        return outcome;
    }
}
