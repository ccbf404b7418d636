using System.Numerics.Tensors;

namespace FedActors.Learning.Processes;

/// <summary>What a trainer process says of its model when it is ready.</summary>
internal static class ModelDescription
{
    /// <exception cref="TrainerException">There is no such model.</exception>
    public static ModelShape ShapeOf(TrainerMessage.Ready ready)
    {
        try
        {
            return ModelShape.Of([.. ready.Parameters.Select(tensor => (tensor.Name, tensor.Shape.ToArray()))])
                .WithBuffers(ready.Parameters.Where(tensor => tensor.Role == TrainerMessage.Tensor.Buffer).Select(tensor => tensor.Name).ToHashSet().Contains);
        }
        catch (Exception error) when (error is ArgumentException or OverflowException)
        {
            throw new TrainerException($"its parameters make no model: {error.Message}", isOver: true);
        }
    }

    /// <summary>Why it cannot be trained; null where it can.</summary>
    public static string? Validate(TrainerMessage.Ready ready, float[] first, TrainerMessage.Start start)
    {
        ModelShape shape = ShapeOf(ready);
        IEnumerable<string> names = ready.Parameters.Select(tensor => tensor.Name);
        return ready.Protocol != TrainerMessage.Protocol ? $"it speaks version {ready.Protocol} of the protocol; this is version {TrainerMessage.Protocol}. Take fedactors.py from this release."
            : shape.Dimension == 0 && ready.Others is null or [] ? "its model has no parameters, so that there is nothing to train."
            : !names.SequenceEqual(names.Order(StringComparer.Ordinal)) ? $"its parameters are {shape}; they must come in the order of their names, as model files have them, so that all sites mean the same."
            : first.Length != shape.Dimension ? $"its first model has {first.Length} values; its parameters {shape} need {shape.Dimension}."
            : shape.Tensors.FirstOrDefault(tensor => !TensorPrimitives.IsFiniteAll<float>(first.AsSpan(tensor.Offset, tensor.Length))) is { } odd
                ? $"its first model has values that are no numbers, in {odd.Name}. Initialise it, or make it a buffer if it is a constant mask."
            : start.Features == 0 && ready.Examples.Count != start.Centres
                ? $"it has examples for {ready.Examples.Count} centres; there are {start.Centres}. Give fedactors.tasks the data to train on, or set data.source."
            : ready.Examples.Any(count => count < 1) ? "it has no examples to train on."
            : null;
    }
}
