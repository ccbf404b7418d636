using System.Numerics.Tensors;

namespace FedActors.Learning.Processes;

/// <summary>Validates the model description that a trainer process sends when it is ready.</summary>
internal static class ModelDescription
{
    /// <exception cref="TrainerException">The tensors do not form a valid model.</exception>
    public static ModelShape ShapeOf(TrainerMessage.Ready ready)
    {
        try
        {
            return ModelShape.Of([.. ready.Parameters.Select(tensor => (tensor.Name, tensor.Shape.ToArray()))])
                .WithBuffers(ready.Parameters.Where(tensor => tensor.Role == TrainerMessage.Tensor.Buffer).Select(tensor => tensor.Name).ToHashSet().Contains);
        }
        catch (Exception error) when (error is ArgumentException or OverflowException)
        {
            throw new TrainerException($"the trainer's parameters do not form a valid model: {error.Message}", isOver: true)
            {
                Kind = TrainerFailure.Model,
            };
        }
    }

    /// <summary>Returns the reason why the model cannot be trained, or null if it is valid.</summary>
    public static string? Validate(TrainerMessage.Ready ready, float[] first, TrainerMessage.Start start)
    {
        ModelShape shape = ShapeOf(ready);
        IEnumerable<string> names = ready.Parameters.Select(tensor => tensor.Name);
        return ready.Protocol != TrainerMessage.Protocol ? $"the trainer uses protocol version {ready.Protocol}; expected "
            + $"version {TrainerMessage.Protocol}. Use the fedactors.py from this release."
            : shape.Dimension == 0 && ready.Others is null or [] ? "the trainer's model has no parameters, so there is nothing "
                + "to train."
            : !names.SequenceEqual(names.Order(StringComparer.Ordinal)) ? $"the trainer's parameters are {shape}; they must be "
                + "sorted by name, as in model files, so that all sites use the same order."
            : first.Length != shape.Dimension ? $"the trainer's initial model has {first.Length} values; its parameters {shape} "
                + $"need {shape.Dimension}."
            : shape.Tensors.FirstOrDefault(tensor => !TensorPrimitives.IsFiniteAll<float>(first.AsSpan(tensor.Offset, tensor.Length))) is { } odd
                ? $"the trainer's initial model has non-finite values in {odd.Name}. Initialise that tensor, or make it a "
                    + "buffer if it is a constant mask."
            : start is { Features: 0, NeedsOnlyModel: false } && ready.Examples.Count != start.Centres
                ? $"the trainer has examples for {ready.Examples.Count} sites; expected {start.Centres}. Pass the training data "
                    + "to fedactors.tasks, or set data.source."
            : ready.Examples.Any(count => count < 1) ? "the trainer has no training examples."
            : null;
    }
}
