namespace FedActors.Core.Strategies;

/// <summary>
/// A federated learning algorithm: how a site trains from the received model, and how the server computes the next model from
/// the updates. An instance holds no state between rounds. Persistent state belongs in <see cref="SharedVectors"/> (visible to
/// both sides), <see cref="ServerVectors"/> (server only) or <see cref="CentreWork.Memory"/> (one site only). Must be
/// thread-safe.
/// </summary>
public abstract class Strategy : IUpdateWeighting
{
    // Cached, because it is read for every training task.
    private readonly bool _hasOwnTraining;

    /// <summary>Detects whether the subclass overrides <see cref="Train"/>.</summary>
    protected Strategy() => _hasOwnTraining = GetType().GetMethod(nameof(Train), [typeof(CentreWork)])!.DeclaringType != typeof(Strategy);

    /// <summary>The strategy's name in configuration and records.</summary>
    public abstract string Name { get; }

    /// <summary>
    /// The names of model-sized vectors that are sent with the model in both directions. They are initially zero, and each
    /// update contains a change for every vector.
    /// </summary>
    public virtual IReadOnlyList<string> SharedVectors => [];

    /// <summary>The names of scalars that are sent in both directions, appended to the shared vectors.</summary>
    public virtual IReadOnlyList<string> SharedNumbers => [];

    /// <summary>
    /// The maximum magnitude of the strategy's shared scalars, independent of the bound on parameters. An update that exceeds
    /// this limit is refused.
    /// </summary>
    public virtual double SharedNumberMax => 1 << 20;

    /// <summary>The names and initial values of model-sized vectors that only the server keeps between rounds.</summary>
    public virtual IReadOnlyList<(string Name, float Initial)> ServerVectors => [];

    /// <summary>
    /// Whether sites simply train and send the model difference, so that tasks need not name a strategy. By default, this is
    /// false if the strategy overrides <see cref="Train"/> or has shared vectors or numbers.
    /// </summary>
    public virtual bool TrainsPlainly => !_hasOwnTraining && SharedVectors.Count + SharedNumbers.Count == 0;

    /// <summary>
    /// Whether sites must keep state between rounds under the given settings. If not, a simulation allocates no per-site state,
    /// which matters when simulating a million sites.
    /// </summary>
    public bool NeedsMemory(LocalTraining local) => !TrainsPlainly || local.Compression.ErrorFeedback;

    /// <summary>
    /// Returns the reason why these training settings are incompatible with this strategy, or null if they are compatible.
    /// </summary>
    public virtual string? Flaw(LocalTraining local) => null;

    /// <summary>Returns the reason why this model is incompatible with this strategy, or null if it is compatible.</summary>
    public virtual string? Flaw(ModelShape model) => null;

    /// <summary>Runs at the site: trains the model and writes the update.</summary>
    /// <param name="work">The received model, the update buffer and the trainer.</param>
    public virtual TrainingOutcome Train(CentreWork work) => work.Train();

    /// <summary>Whether sites have personal models that differ from the global one.</summary>
    public virtual bool HasPersonalModels => false;

    /// <summary>
    /// Whether all layers of the global model are trained. If some layers are local to the sites, this is false and the global
    /// model's accuracy is meaningless.
    /// </summary>
    public virtual bool HasGlobalModel => true;

    /// <summary>
    /// Computes this site's personal model and writes its difference from the received model. The result never leaves the site.
    /// </summary>
    /// <param name="work">The same context as in a round, including the state saved in earlier rounds.</param>
    public virtual TrainingOutcome Personalise(CentreWork work) => work.Take(null);

    /// <summary>The integer weight of an update in the sum.</summary>
    /// <param name="examples">The number of local examples on which the update was trained; at least 1.</param>
    public virtual long WeightOf(long examples) => examples;

    /// <summary>Returns the divisor of the weighted sum of the updates: the total weight for a mean, or 1 for a sum.</summary>
    /// <param name="totalWeight">The sum of the accepted updates' weights, one or more.</param>
    public virtual double DivisorOf(long totalWeight) => totalWeight;

    /// <summary>Runs at the server: applies the server step to a range of one vector, element by element.</summary>
    /// <param name="slice">The range of the vector to update, together with the step's inputs.</param>
    public abstract void Step(in ServerSlice slice);
}

/// <summary>
/// The base class for strategies that change only what sites do. It implements the server step of <see cref="FedAvg"/>: w(t+1)
/// = w(t) + eta_g mean_k (w_k - w(t)).
/// </summary>
/// <param name="serverLearningRate">The server's learning rate eta_g, which must be positive.</param>
public abstract class AveragingStrategy(double serverLearningRate) : Strategy
{
    /// <inheritdoc/>
    public override void Step(in ServerSlice slice) => ServerStep.Apply(slice, serverLearningRate);
}

/// <summary>
/// Sets the name by which a configuration refers to a custom strategy. The class needs a public constructor that takes
/// <see cref="IStrategySettings"/>.
/// </summary>
/// <param name="name">Lower-case letters, digits and hyphens.</param>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class StrategyNameAttribute(string name) : Attribute
{
    /// <summary>The strategy's name in configurations.</summary>
    public string Name => name;
}

/// <summary>Information about the current round that is available to a server step.</summary>
/// <param name="Count">The number of updates in the aggregate.</param>
/// <param name="Population">N: the total number of sites; never less than <paramref name="Count"/>.</param>
/// <param name="RateFactor">The learning-rate schedule's factor for this round; 1 without a schedule.</param>
public readonly record struct ServerRound(int Count, int Population, double RateFactor)
{
    /// <summary>The default context, for strategies that use none of these values.</summary>
    public static ServerRound Plain { get; } = new(1, 1, 1);
}
