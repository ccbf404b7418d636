using System.Numerics.Tensors;

namespace FedActors.Core.Strategies;

/// <summary>What a centre's half of a strategy works with in one round: what it received, where its update goes, and the means to train.</summary>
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
        // Here, so that a strategy that reckons with the step knows the one that is taken.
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

    /// <summary>Epochs, batch size, learning rate and the rest.</summary>
    public TrainingTask Task { get; }

    /// <summary>d: how many parameters the model has.</summary>
    public int Length { get; }

    /// <summary>How many examples this centre trains on.</summary>
    public long Examples => _trainer.Examples;

    /// <summary>The tensors of what was received, the model's first.</summary>
    public ModelShape Shape => _received.Shape;

    /// <summary>What this centre keeps from round to round.</summary>
    public ICentreMemory Memory { get; }

    /// <summary>The received model, float32[d].</summary>
    public ReadOnlySpan<float> Model => Shared(0);

    /// <summary>What goes back for the model: float32[d], mostly local model minus received one.</summary>
    public Span<float> Change => ChangeOf(0);

    /// <summary>A received vector, float32[d]: 0 is the model, 1 and on are <see cref="Strategy.SharedVectors"/>.</summary>
    public ReadOnlySpan<float> Shared(int vector) => _received.Values.Slice(vector * Length, Length);

    /// <summary>What goes back for that vector, float32[d]; zeros until it is written.</summary>
    public Span<float> ChangeOf(int vector) => _update.AsSpan(vector * Length, Length);

    /// <summary>What goes back for one of <see cref="Strategy.SharedNumbers"/>.</summary>
    public void Tell(int number, double value) => _update[(Length * (1 + _vectors)) + number] = (float)value;

    /// <summary>What the last round's updates made of that number, the same for all centres; 0 in the first round.</summary>
    public double Told(int number) => _received.Values[(Length * (1 + _vectors)) + number];

    /// <summary>What this centre kept under that name in an earlier round, float32[d]; null where there is nothing of this model.</summary>
    public float[]? Recall(string name) => Memory.Find(name, Task.Round) is { } kept && kept.Length == Length ? kept : null;

    /// <summary>
    /// The gradient of one batch, or of all examples where the task has whole batches. Only where it is taken at <see cref="Model"/> itself is
    /// the model measured too, if the task asks for it.
    /// </summary>
    /// <param name="at">The model at which it is taken, float32[d].</param>
    /// <param name="gradient">float32[d], receives it.</param>
    /// <param name="draw">Which batch: another number draws another one.</param>
    public TrainingOutcome Gradient(ReadOnlySpan<float> at, Span<float> gradient, int draw)
    {
        LocalTraining local = Task.Local with { GradientOnly = true, StepsMax = 1, EvaluateFirst = Task.Local.EvaluateFirst && at == Model };
        TrainingOutcome outcome = Train(_buffers is null ? at : _buffers.Carried(at), gradient, local: local, draw: draw);
        _buffers?.Carry(gradient);
        return outcome;
    }

    /// <summary>Writes a model that needs no training into <see cref="Change"/>.</summary>
    /// <param name="model">float32[d]; null for the received one.</param>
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

    /// <summary>Trains from the received model and writes what changed into <see cref="Change"/>.</summary>
    /// <param name="objective">What training minimises beside the loss; null for nothing.</param>
    public TrainingOutcome Train(LocalObjective? objective = null) => Train(Model, Change, objective);

    /// <summary>Trains from any model, as often as a strategy needs.</summary>
    /// <param name="start">The model to start from, float32[d].</param>
    /// <param name="change">float32[d], receives what changed.</param>
    /// <param name="objective">What training minimises beside the loss; null for nothing.</param>
    /// <param name="local">How to train; null as the task says.</param>
    /// <param name="draw">Which order of the examples: trainings with other numbers see other batches. 0 is that of the plain training.</param>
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

    /// <summary>The strategy's half of a round.</summary>
    internal TrainingOutcome Run(Strategy strategy)
    {
        TrainingOutcome outcome = strategy.Train(this);
        _buffers?.Restore(Change);
        return outcome;
    }

    /// <summary>The squared norm of <see cref="Change"/> without its buffers.</summary>
    internal double ParameterChangeSquared() => _buffers is null ? Reductions.NormSquared(Change)
        : SharedLayout.ModelOf(Shape).Tensors.Where(tensor => !tensor.IsBuffer)
            .Sum(tensor => Reductions.NormSquared(Change.Slice(tensor.Offset, tensor.Length)));
}

/// <summary>How much local training is in an update: the sum of the weights with which its gradients enter it, FedNova's |a|.</summary>
internal static class LocalWork
{
    /// <summary>The number of steps for plain SGD; with momentum a gradient goes on in the steps after its own.</summary>
    /// <param name="proximal">mu of a proximal term, which takes weight from earlier gradients; goes with plain SGD only.</param>
    public static double Of(int steps, LocalTraining local, double proximal = 0)
    {
        double rho = local.Momentum, decay = local.LearningRate * proximal;
        return rho != 0 ? (steps - (rho * (1 - Math.Pow(rho, steps)) / (1 - rho))) / (1 - rho)
            : decay != 0 ? (1 - Math.Pow(1 - decay, steps)) / decay
            : steps;
    }
}
