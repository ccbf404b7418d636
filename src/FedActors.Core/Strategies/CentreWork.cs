using System.Numerics.Tensors;

namespace FedActors.Core.Strategies;

/// <summary>
/// The context in which a strategy's site-side code runs for one round: the received model, the update buffer and the trainer.
/// </summary>
public sealed class CentreWork
{
    private readonly ITrainer _trainer;
    private readonly ModelVector _received;
    private readonly float[] _update;
    private readonly int _vectors;
    private readonly BufferChanges? _buffers;
    private readonly CancellationToken _cancellation;

    internal CentreWork(
        Strategy strategy, ITrainer trainer, TrainingTask task, ModelVector received, float[] update, ICentreMemory memory, CancellationToken cancellation)
    {
        // Cap the learning rate here, so that strategies whose formulas include the rate see the value that is actually used.
        double most = trainer.LearningRateMax(task.Local);
        task = task.Local.LearningRate > most ? task with { Local = task.Local with { LearningRate = most } } : task;
        if (received.Shape.Buffers is { Count: > 0 } buffers)
        {
            (_buffers, task) = (new BufferChanges(buffers), task with { Buffers = buffers });
        }

        (_trainer, Task, _received, _update, Memory, _cancellation) = (trainer, task, received, update, memory, cancellation);
        _vectors = strategy.SharedVectors.Count;
        Length = SharedLayout.ModelLength(received.Dimension, strategy);
    }

    /// <summary>The task, with its epochs, batch size, learning rate and other settings.</summary>
    public TrainingTask Task { get; }

    /// <summary>d: the number of model parameters.</summary>
    public int Length { get; }

    /// <summary>The site's number of training examples.</summary>
    public long Examples => _trainer.Examples;

    /// <summary>The tensor layout of the received vector. The model's tensors come first.</summary>
    public ModelShape Shape => _received.Shape;

    /// <summary>The state that this site keeps between rounds.</summary>
    public ICentreMemory Memory { get; }

    /// <summary>The received model, float32[d].</summary>
    public ReadOnlySpan<float> Model => Shared(0);

    /// <summary>The model's part of the update, float32[d]. Usually the local model minus the received one.</summary>
    public Span<float> Change => ChangeOf(0);

    /// <summary>
    /// Returns a received vector, float32[d]. Index 0 is the model; higher indices are <see cref="Strategy.SharedVectors"/>.
    /// </summary>
    public ReadOnlySpan<float> Shared(int vector) => _received.Values.Slice(vector * Length, Length);

    /// <summary>
    /// Returns the part of the update that corresponds to the given vector, float32[d]. It contains zeros until it is written.
    /// </summary>
    public Span<float> ChangeOf(int vector) => _update.AsSpan(vector * Length, Length);

    /// <summary>Sets this site's value for one of <see cref="Strategy.SharedNumbers"/>.</summary>
    public void Tell(int number, double value) => _update[(Length * (1 + _vectors)) + number] = (float)value;

    /// <summary>
    /// Returns the previous round's aggregate of one of the strategy's shared scalars; 0 in the first round. All sites receive
    /// the same value.
    /// </summary>
    public double Told(int number) => _received.Values[(Length * (1 + _vectors)) + number];

    /// <summary>
    /// Returns the float32[d] vector that this site saved under the given name in an earlier round, or null if there is none or
    /// its length differs from the model's.
    /// </summary>
    public float[]? Recall(string name) => Memory.Find(name, Task.Round) is { } kept && kept.Length == Length ? kept : null;

    /// <summary>
    /// Computes the gradient of one batch, or of all examples if the task uses full batches. An evaluation requested by the
    /// task is performed only if the gradient is computed at <see cref="Model"/> itself.
    /// </summary>
    /// <param name="at">The model at which the gradient is computed, float32[d].</param>
    /// <param name="gradient">float32[d], which receives the gradient.</param>
    /// <param name="draw">Selects the batch. Different values give different batches.</param>
    public TrainingOutcome Gradient(ReadOnlySpan<float> at, Span<float> gradient, int draw)
    {
        LocalTraining local = Task.Local with { GradientOnly = true, StepsMax = 1, EvaluateFirst = Task.Local.EvaluateFirst && at == Model };
        TrainingOutcome outcome = Train(_buffers is null ? at : _buffers.Carried(at), gradient, local: local, draw: draw);
        _buffers?.Carry(gradient);
        return outcome;
    }

    /// <summary>
    /// Sets <see cref="Change"/> to the difference between the given model and the received model, without training.
    /// </summary>
    /// <param name="model">The model, float32[d]; null for the received model, which gives a zero change.</param>
    public TrainingOutcome Take(float[]? model)
    {
        if (model is null)
        {
            Change.Clear();
        }
        else
        {
            TensorPrimitives.Subtract(model, Model, Change);
        }

        return new TrainingOutcome.Trained(Math.Max(1, Examples), 0, null, null);
    }

    /// <summary>Trains from the received model and writes the difference into <see cref="Change"/>.</summary>
    /// <param name="objective">Additional terms of the local objective; null for none.</param>
    public TrainingOutcome Train(LocalObjective? objective = null) => Train(Model, Change, objective);

    /// <summary>Trains from the given model. A strategy may call this method several times per round.</summary>
    /// <param name="start">The model to start from, float32[d].</param>
    /// <param name="change">float32[d], which receives the trained model minus the starting model.</param>
    /// <param name="objective">Additional terms of the local objective; null for none.</param>
    /// <param name="local">The training settings; null uses the task's settings.</param>
    /// <param name="draw">
    /// Selects the order in which the examples are shuffled. Different values give different batches; standard training uses 0.
    /// </param>
    public TrainingOutcome Train(ReadOnlySpan<float> start, Span<float> change, LocalObjective? objective = null, LocalTraining? local = null, int draw = 0)
    {
        TrainingOutcome outcome = _trainer.Train(
            Task with { Local = local ?? Task.Local, Objective = objective, Draw = draw, Memory = Memory }, start, change, _cancellation);
        if (start == Model)
        {
            _buffers?.Note(change);
        }

        return outcome;
    }

    /// <summary>Runs the strategy's site-side code for one round.</summary>
    internal TrainingOutcome Run(Strategy strategy)
    {
        TrainingOutcome outcome = strategy.Train(this);
        _buffers?.Restore(Change);
        return outcome;
    }

    /// <summary>The squared norm of <see cref="Change"/>, excluding the model's buffers (non-trainable tensors).</summary>
    internal double ParameterChangeSquared() => _buffers is null ? Reductions.NormSquared(Change)
        : SharedLayout.ModelOf(Shape).Tensors.Where(tensor => !tensor.IsBuffer)
            .Sum(tensor => Reductions.NormSquared(Change.Slice(tensor.Offset, tensor.Length)));
}

/// <summary>Measures the amount of local training in an update as the sum of its gradients' weights (|a| in FedNova).</summary>
internal static class LocalWork
{
    /// <summary>
    /// Returns the amount of local training. For plain SGD, this is the number of steps. With momentum it is larger, because
    /// each gradient also contributes to later steps.
    /// </summary>
    /// <param name="proximal">
    /// The coefficient mu of a proximal term, which reduces the weight of earlier gradients. Valid only with plain SGD.
    /// </param>
    public static double Of(int steps, LocalTraining local, double proximal = 0)
    {
        double rho = local.Momentum, decay = local.LearningRate * proximal;
        return rho != 0 ? (steps - (rho * (1 - Math.Pow(rho, steps)) / (1 - rho))) / (1 - rho)
            : decay != 0 ? (1 - Math.Pow(1 - decay, steps)) / decay
            : steps;
    }
}
