namespace FedActors.Federation.Tasks;

/// <summary>Applies the <see cref="Protection"/> of a site's tasks. Other tasks pass through.</summary>
internal sealed class SiteProtection(ExampleSet examples, ModelShape shape)
{
    private const string TeacherName = "teacher";

    private Teacher? _teacher;

    /// <summary>Returns the task to train, the model to start from, and the validation loss.</summary>
    /// <param name="lossOf">Returns a model's loss on the validation rows; null if there are none.</param>
    public (TrainingTask Task, float[] Start, double? Loss) Apply(TrainingTask task, float[] model, Func<float[], double?> lossOf)
    {
        if (task is not { Objective: null, Local: { GradientOnly: false, Automatic.Protection: { } protection } })
        {
            return (task, model, lossOf(model));
        }

        float[] first = RecallTeacher(task, protection.Since, task.Received is { } received ? received.Span : model);
        float[] start = protection.Share is { } share ? RecoverOwnModel(task, model, first, share) : model;
        int[] lacking = [.. Enumerable.Range(0, examples.ClassCount).Intersect(protection.Classes ?? [])
            .Where(label => !examples.Labels.Contains(label))];
        if (lacking is [])
        {
            return (task, start, lossOf(model));
        }

        Teacher? teacher = task.Local.Automatic.Validates ? MeasureTeacher(first, lacking, lossOf) : null;
        var objective = new LocalObjective { Anchor = teacher?.Model ?? first, DistilledClasses = lacking };
        return (task with { Objective = objective }, start, teacher?.Validate(model) ?? lossOf(model));
    }

    /// <summary>Returns null without validation rows, and if the run does not train the last layer.</summary>
    private Teacher? MeasureTeacher(float[] model, int[] classes, Func<float[], double?> lossOf)
    {
        if (_teacher?.IsFrom(model, classes) == true)
        {
            return _teacher;
        }

        return _teacher = OutputLayer.Find(shape, examples.ClassCount) is { } output && lossOf(model) is not null
            ? new Teacher(model, classes, output, scored => lossOf(scored) ?? double.NaN)
            : null;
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
