using TorchSharp;
using static TorchSharp.torch;

namespace FedActors;

/// <summary>
/// One site's task for a <see cref="TorchTrainer{TModule}"/>: its examples, its settings, and where it reports.
/// </summary>
public abstract class SiteTask
{
    private protected SiteTask()
    {
    }

    /// <summary>The site's name.</summary>
    public abstract string Site { get; }

    /// <summary>The round, from 1. It is 0 in an evaluation.</summary>
    public abstract int Round { get; }

    /// <summary>
    /// The last round that the run can reach; 0 in an evaluation. A run without <c>Job.Rounds</c> has a far bound here. It ends
    /// when it stops improving, and a schedule over its rounds would hardly move.
    /// </summary>
    public abstract int RoundsMax { get; }

    /// <summary>The number of batches in a loop over <see cref="Batches()"/>. A straggler's loop ends earlier.</summary>
    public abstract int Steps { get; }

    /// <summary>What this site keeps between rounds. Only <c>Train</c> has it.</summary>
    public abstract SiteState State { get; }

    /// <summary>The run's learning rate for this round.</summary>
    public abstract double LearningRate { get; }

    /// <summary>The number of examples in a batch of <see cref="Batches()"/>. An evaluation follows the training batch.</summary>
    public abstract int BatchSize { get; }

    /// <summary>This task's random seed, for a <c>DataLoader</c>. libtorch's own generator is already seeded with it.</summary>
    public abstract int Seed { get; }

    /// <summary>The device of the module and of <see cref="Batches()"/>.</summary>
    public abstract Device Device { get; }

    /// <summary>
    /// The examples. Those of a table or an image folder are encoded and scaled, and have the keys <c>data</c> and
    /// <c>label</c>. In training, they lack the validation rows. Disposing this object has no effect.
    /// </summary>
    public abstract utils.data.Dataset Data { get; }

    /// <summary>
    /// Returns the batches of all the task's epochs, in a new order for each loop of an automatic run. They end early if
    /// the site is a straggler or the sites are unlike. The tensors of one iteration are disposed before the next.
    /// </summary>
    public abstract IEnumerable<Dictionary<string, Tensor>> Batches();

    /// <summary>
    /// Like <see cref="Batches()"/>, with your own loader, which is enumerated once for each epoch. Tensors are moved to
    /// <see cref="Device"/>, also those in dictionaries, lists, tuples and records.
    /// </summary>
    /// <example>
    /// <code>
    /// using var loader = torch.utils.data.DataLoader(task.Data, task.BatchSize, shuffle: true, task.Device, task.Seed);
    /// foreach (var batch in task.Batches(loader))
    /// </code>
    /// </example>
    public abstract IEnumerable<TBatch> Batches<TBatch>(IEnumerable<TBatch> loader);

    /// <summary>Like <see cref="Steps"/>, for a loop over your own loader.</summary>
    /// <param name="batchesInEpoch">The loader's <c>Count</c>.</param>
    public abstract int CountSteps(long batchesInEpoch);

    /// <summary>
    /// Calls <c>loss.backward()</c>, adds the terms of the run's strategy to the gradients, and records the training loss.
    /// </summary>
    /// <param name="loss">The batch's mean loss.</param>
    public abstract void Backward(Tensor loss);

    /// <summary>Records a metric's mean over the current batch. The run pools it over all batches and sites, by rows.</summary>
    public abstract void Report(string name, double mean);

    /// <inheritdoc cref="Report(string, double)"/>
    public void Report(string name, Tensor mean) => Report(name, mean.ToDouble());
}
