namespace FedActors.Federation.Tasks;

/// <summary>Applies a task's <see cref="Protection"/> around a trainer. Other tasks pass through.</summary>
internal sealed class ProtectingTrainer(ITrainer inner, ExampleSet examples) : ITrainer
{
    private const string TeacherName = "teacher";

    public long Examples => inner.Examples;

    public double LearningRateMax(LocalTraining local) => inner.LearningRateMax(local);

    public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        if (task is not { Objective: null, Local: { GradientOnly: false, Automatic.Protection: { } protection } })
        {
            return inner.Train(task, model, update, cancellation);
        }

        float[] teacher = RecallTeacher(task, protection.Since, task.Received is { } received ? received.Span : model);
        int[] lacking = [.. Enumerable.Range(0, examples.ClassCount).Intersect(protection.Classes ?? [])
            .Where(label => !examples.Labels.Contains(label))];
        if (lacking.Length > 0)
        {
            task = task with { Objective = new LocalObjective { Anchor = teacher, DistilledClasses = lacking } };
        }

        ReadOnlySpan<float> start = protection.Share is { } share ? RecoverOwnModel(task, model, teacher, share) : model;
        return inner.Train(task, start, update, cancellation);
    }

    /// <summary>The teacher is stored with its round as the last value. A model that has grown becomes the new teacher.</summary>
    private static float[] RecallTeacher(TrainingTask task, int since, ReadOnlySpan<float> model)
    {
        if (task.Memory?.Find(TeacherName, task.Round) is { } kept && kept.Length == model.Length + 1 && kept[^1] == since)
        {
            return kept[..^1];
        }

        task.Memory?.Save(TeacherName, task.Round, [.. model, since], isProvisional: false);
        return model.ToArray();
    }

    private static float[] RecoverOwnModel(TrainingTask task, ReadOnlySpan<float> model, float[] teacher, double share)
    {
        var own = new float[model.Length];
        for (int i = 0; i < own.Length; i++)
        {
            own[i] = (float)(teacher[i] + ((model[i] - teacher[i]) / share));
        }

        // An extrapolated variance could be negative.
        foreach (TensorShape buffer in task.Buffers ?? [])
        {
            model.Slice(buffer.Offset, buffer.Length).CopyTo(own.AsSpan(buffer.Offset));
        }

        return own;
    }
}
