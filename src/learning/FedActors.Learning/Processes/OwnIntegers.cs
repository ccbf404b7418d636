using System.Numerics.Tensors;

namespace FedActors.Learning.Processes;

/// <summary>
/// A site's values of the exchanged integer tensors during one task. The mean of different indices or pointers means nothing,
/// so a site that has changed such a tensor trains with its own values until the global model has them too.
/// </summary>
/// <param name="warn">Receives a sentence for the site's log.</param>
internal sealed class OwnIntegers(TrainerTensors tensors, TrainingTask task, Action<string> warn)
{
    private const string MemoryName = "own-integers";

    // The tensors' values, one tensor after the other. A tensor is NaN if the site follows the global model.
    private readonly float[]? _before = tensors.Integers is [] ? null : task.Memory?.Find(MemoryName, task.Round);
    private float[] _after = [];

    /// <summary>Returns the model that the trainer starts from.</summary>
    public ReadOnlySpan<float> Apply(ReadOnlySpan<float> model)
    {
        if (_before?.Length != tensors.Integers.Sum(place => place.Length))
        {
            return model;
        }

        float[]? start = null;
        int offset = 0;
        foreach (TensorShape place in tensors.Integers)
        {
            ReadOnlySpan<float> own = _before.AsSpan(offset, place.Length);
            offset += place.Length;
            if (float.IsNaN(own[0]) || Matches(own, model.Slice(place.Offset, place.Length)))
            {
                continue;
            }

            start ??= model.ToArray();
            own.CopyTo(start.AsSpan(place.Offset));
            if (FindObstacle(place) is null)
            {
                warn($"The sites do not agree on {place.Name}. This one trains with its own values, which no model file holds.");
            }
        }

        return start ?? model;
    }

    /// <summary>Notes the trained values, and resets those that must not leave the site to the received ones.</summary>
    public void Record(ReadOnlySpan<float> model, Span<float> trained)
    {
        List<float> after = [];
        foreach (TensorShape place in tensors.Integers)
        {
            Span<float> own = trained.Slice(place.Offset, place.Length);
            ReadOnlySpan<float> received = model.Slice(place.Offset, place.Length);
            bool isAveraged = tensors.Find(place.Name)!.IsAveraged, isChanged = !Matches(own, received);
            bool isExact = isAveraged || Math.Abs(TensorPrimitives.MaxMagnitude<float>(own)) <= IntegerTensor.ExactMax;
            string? obstacle = isExact ? FindObstacle(place) : "its values exceed what float32 holds exactly";
            bool isOwn = isChanged && (obstacle is not null || !isAveraged);
            after.AddRange(isOwn ? own.ToArray() : Enumerable.Repeat(float.NaN, place.Length));
            if (obstacle is null)
            {
                continue;
            }

            received.CopyTo(own);
            if (isChanged)
            {
                // A client has a counter for each normalisation layer, and one warning serves them all.
                string name = isAveraged ? "An integer array of the model" : place.Name;
                warn($"{name} changes in training but is not sent, because {obstacle}. Each site trains with its own values, "
                    + "and model files are incomplete without them.");
            }
        }

        _after = [.. after];
    }

    public void Save()
    {
        bool isOfGlobalModel = !task.IsPersonalising && (task.Draw == 0 || task.Local.GradientOnly);
        if (isOfGlobalModel && (_before is not null || !_after.All(float.IsNaN)))
        {
            task.Memory?.Save(MemoryName, task.Round, _after, isProvisional: true);
        }
    }

    private static bool Matches(ReadOnlySpan<float> own, ReadOnlySpan<float> received)
    {
        for (int i = 0; i < own.Length; i++)
        {
            if (MathF.Round(own[i]) != MathF.Round(received[i]))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Returns why a change of the tensor stays at the site, or null if it is sent.</summary>
    private string? FindObstacle(TensorShape place) => task.Local switch
    {
        { ExamplePrivacy: not null } => "example-level privacy does not cover it",

        // A counter would use up the whole norm, and a scaled integer is none.
        { ClipNorm: not null } => "the run clips its updates",
        _ when !tensors.IsSelected(place.Name) => "training.parameters does not list it",
        _ => null,
    };
}
