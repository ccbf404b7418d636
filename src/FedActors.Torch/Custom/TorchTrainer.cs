using static TorchSharp.torch;

namespace FedActors;

/// <summary>The part of <see cref="TorchTrainer{TModule}"/> that does not depend on the module's type.</summary>
public abstract class TorchTrainer
{
    private protected TorchTrainer()
    {
    }

    internal abstract Type ModuleType { get; }

    internal bool LoadsData => Overrides(nameof(LoadData));

    internal bool Evaluates => Overrides(nameof(TorchTrainer<>.Evaluate));

    /// <summary>
    /// Loads a site's own data. Override it only if the sites have neither tables nor image folders for FedActors to read.
    /// </summary>
    /// <param name="site">The site's number, from 0: its place in a local federation, or a node's number.</param>
    /// <param name="context">Has the run's <c>model.settings</c>, and the site's name and <c>trainer.settings</c>.</param>
    /// <returns>The training examples, and the test examples or null.</returns>
    public virtual (utils.data.Dataset Train, utils.data.Dataset? Test) LoadData(int site, NetworkContext context) =>
        throw new NotSupportedException($"{GetType().Name} must override {nameof(LoadData)} for a run with data.source = none");

    internal abstract void TrainModule(nn.Module module, SiteTask task);

    internal abstract void EvaluateModule(nn.Module module, SiteTask task);

    private bool Overrides(string name) => GetType().GetMethods().Any(method =>
        method.Name == name && method.GetBaseDefinition().DeclaringType!.Assembly == typeof(TorchTrainer).Assembly
        && method.DeclaringType!.Assembly != typeof(TorchTrainer).Assembly);
}

/// <summary>
/// Your own training loop. FedActors creates the module, loads the round's weights and buffers into it, and sends their change.
/// One instance serves all sites of a local run, so keep a site's state in <see cref="SiteTask.State"/>.
/// </summary>
/// <typeparam name="TModule">
/// The network. Its constructor takes a <see cref="NetworkContext"/>, <c>(int features, int outputs)</c>,
/// <c>(int features)</c> or nothing.
/// </typeparam>
/// <example>
/// <code>
/// class Reconstruct : TorchTrainer&lt;AutoEncoder&gt;
/// {
///     public override void Train(AutoEncoder net, SiteTask task)
///     {
///         using var adam = optim.Adam(net.parameters(), task.LearningRate);
///         foreach (var batch in task.Batches())
///         {
///             adam.zero_grad();
///             task.Backward(mse_loss(net.call(batch["data"]), batch["data"]));
///             adam.step();
///         }
///     }
///
///     public override void Evaluate(AutoEncoder net, SiteTask task)
///     {
///         foreach (var batch in task.Batches())
///             task.Report("loss", mse_loss(net.call(batch["data"]), batch["data"]));
///     }
/// }
/// </code>
/// </example>
public abstract class TorchTrainer<TModule> : TorchTrainer
    where TModule : nn.Module
{
    internal override Type ModuleType => typeof(TModule);

    /// <summary>Trains the module on one site's examples. The module is in training mode.</summary>
    public abstract void Train(TModule module, SiteTask task);

    /// <summary>
    /// Reports the module's <c>loss</c>, and any other metrics, on held-out examples. The module is in evaluation mode, and no
    /// gradients are recorded. FedActors adds its own scores of the module's output against the labels, if there are any.
    /// </summary>
    public virtual void Evaluate(TModule module, SiteTask task)
    {
    }

    internal override void TrainModule(nn.Module module, SiteTask task) => Train((TModule)module, task);

    internal override void EvaluateModule(nn.Module module, SiteTask task) => Evaluate((TModule)module, task);
}
