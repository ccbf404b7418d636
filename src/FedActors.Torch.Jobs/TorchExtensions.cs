using FedActors.Torch;
using FedActors.TorchJobs;
using static TorchSharp.torch;

namespace FedActors;

/// <summary>Adds your own TorchSharp networks and loops to jobs, sites and models.</summary>
/// <example>
/// <code>
/// var federation = new LocalFederation(Site.From("north", north), Site.From("south", south), Site.From("east", east));
/// RunResult result = await federation.RunAsync(Job.Train&lt;Reconstruct&gt;() with { Rounds = 20 });
/// using AutoEncoder trained = result.Model.ToModule&lt;AutoEncoder&gt;();
/// </code>
/// </example>
public static class TorchExtensions
{
    extension(Job job)
    {
        /// <summary>
        /// Trains your own class without a label column: on all columns of the sites' tables, or on each site's own
        /// <c>Dataset</c>. A local run calls the class in this process. A cluster's sites receive its assembly for approval.
        /// </summary>
        /// <typeparam name="TNetwork">
        /// A <see cref="TorchTrainer{TModule}"/>, or a <c>Module&lt;Tensor, Tensor&gt;</c>.
        /// </typeparam>
        /// <exception cref="InvalidJobException">The class is neither, or cannot be created.</exception>
        public static Job Train<TNetwork>() => Job.ForNetwork(new TorchNetwork(typeof(TNetwork)));

        /// <summary>Returns the job with your own class instead of the built-in model, for the same label.</summary>
        /// <typeparam name="TNetwork">
        /// A <see cref="TorchTrainer{TModule}"/>, or a <c>Module&lt;Tensor, Tensor&gt;</c>.
        /// </typeparam>
        /// <exception cref="InvalidJobException">The class is neither, or cannot be created.</exception>
        public Job WithNetwork<TNetwork>() => job with { Network = new TorchNetwork(typeof(TNetwork)) };
    }

    extension(Site)
    {
        /// <summary>Creates a site whose examples FedActors neither reads nor scales.</summary>
        /// <param name="name">The site's name.</param>
        /// <param name="train">The training examples. The built-in loop needs the keys <c>data</c> and <c>label</c>.</param>
        /// <param name="test">The examples on which the model is scored, or null.</param>
        public static Site FromDataset(string name, utils.data.Dataset train, utils.data.Dataset? test = null) =>
            new(name, new SiteContent.Tensors(OwnExamples.From(train, test)));

        /// <summary>Creates a site whose examples are an input and a target, as in a <c>TensorDataset</c>.</summary>
        /// <param name="name">The site's name.</param>
        /// <param name="train">The training examples.</param>
        /// <param name="test">The examples on which the model is scored, or null.</param>
        public static Site FromDataset(string name, utils.data.IterableDataset train, utils.data.IterableDataset? test = null) =>
            new(name, new SiteContent.Tensors(OwnExamples.From(new SiteData(train, test))));
    }

    /// <summary>Creates your network with the trained weights and buffers, on the CPU and in evaluation mode.</summary>
    /// <exception cref="InvalidModelException">The model's tensors do not fit the class.</exception>
    public static TModule ToModule<TModule>(this FederatedModel model)
        where TModule : nn.Module => (TModule)TorchScorer.Load(model.Saved, NetworkSource.Of(() => typeof(TModule))).Module;

    /// <summary>Returns the model with the statistics of batch normalisation of a site's inputs, which need no labels.</summary>
    /// <param name="model">The trained weights.</param>
    /// <param name="batches">A few hundred typical inputs in random order, prepared and batched as in training.</param>
    /// <param name="forward">Passes a batch through the module; null if that is a <c>Module&lt;Tensor, Tensor&gt;</c>.</param>
    /// <exception cref="InvalidModelException">The model does not fit the class, or has no batch normalisation.</exception>
    /// <exception cref="ArgumentException">There are too few inputs, or they are not finite.</exception>
    public static FederatedModel AdaptTo<TModule>(
        this FederatedModel model, IEnumerable<Tensor> batches, Action<TModule, Tensor>? forward = null)
        where TModule : nn.Module => TorchAdaptation.Adapt(model, batches, forward);

    /// <summary>Returns a model that scores rows and images with your network. Calls of the network take turns.</summary>
    /// <param name="model">The trained weights.</param>
    /// <param name="score">
    /// Computes one or more numbers for each row of an encoded batch, such as an autoencoder's error. If it is null, the scores
    /// are the probabilities of the classes, the label's value, or the outputs of a model without a label.
    /// </param>
    /// <exception cref="InvalidModelException">The model's tensors do not fit the class.</exception>
    public static FederatedModel WithModule<TModule>(this FederatedModel model, Func<TModule, Tensor, Tensor>? score = null)
        where TModule : nn.Module
    {
        TrainedNetwork network = TorchScorer.Load(model.Saved, NetworkSource.Of(() => typeof(TModule)));
        Func<Tensor, Tensor>? own = score is null ? null : batch => score((TModule)network.Module, batch);
        return TorchScorer.Attach(model, network, own);
    }

    /// <summary>Returns a model that scores rows and images with the TorchScript file that its run started from.</summary>
    /// <exception cref="InvalidModelException">The model's tensors do not fit the file.</exception>
    public static FederatedModel WithScript(this FederatedModel model, string path) =>
        TorchScorer.Attach(model, TorchScorer.Load(model.Saved, NetworkSource.Parse(["torchscript", path])), score: null);
}
