namespace FedActors.Core.Strategies;

/// <summary>
/// One published algorithm, both halves of it: what a centre does with the model it receives, and how the server makes the next model of what
/// the centres send. An instance holds no state between rounds: what has to last is in <see cref="SharedVectors"/> (both sides see it),
/// <see cref="ServerVectors"/> (the server's own) and <see cref="CentreWork.Memory"/> (a centre's own). Safe for many threads.
/// </summary>
public abstract class Strategy : IUpdateWeighting
{
    // Found once: it is asked for each training.
    private readonly bool _hasOwnTraining;

    /// <summary>Sees whether the strategy has a <see cref="Train"/> of its own.</summary>
    protected Strategy() => _hasOwnTraining = GetType().GetMethod(nameof(Train), [typeof(CentreWork)])!.DeclaringType != typeof(Strategy);

    /// <summary>The strategy's name in configuration and records.</summary>
    public abstract string Name { get; }

    /// <summary>
    /// Vectors as long as the model that travel behind it in both directions, by name: they begin as zeros, and an update has a change for each.
    /// </summary>
    public virtual IReadOnlyList<string> SharedVectors => [];

    /// <summary>Numbers that travel behind the vectors in both directions, by name.</summary>
    public virtual IReadOnlyList<string> SharedNumbers => [];

    /// <summary>The greatest size of these numbers, whatever bound the model's parameters have; an update with a greater one is refused.</summary>
    public virtual double SharedNumberMax => 1 << 20;

    /// <summary>Vectors as long as the model that only the server has and needs from round to round, with the value they begin with.</summary>
    public virtual IReadOnlyList<(string Name, float Initial)> ServerVectors => [];

    /// <summary>
    /// Whether centres simply train and send what changed, so that tasks need not name a strategy. A strategy with a <see cref="Train"/> of its own, or
    /// with something to share, is named without saying anything here.
    /// </summary>
    public virtual bool TrainsPlainly => !_hasOwnTraining && SharedVectors.Count + SharedNumbers.Count == 0;

    /// <summary>Whether centres keep something from round to round when they train like that; a million that do not need no memory.</summary>
    public bool NeedsMemory(LocalTraining local) => !TrainsPlainly || local.Compression.ErrorFeedback;

    /// <summary>Why these settings of local training do not go with this strategy, as a sentence; null where they do.</summary>
    public virtual string? Flaw(LocalTraining local) => null;

    /// <summary>Why this model does not go with this strategy, as a sentence; null where it does.</summary>
    public virtual string? Flaw(ModelShape model) => null;

    /// <summary>The centre's half: trains and fills the update.</summary>
    /// <param name="work">What was received, where the update goes, and the means to train.</param>
    public virtual TrainingOutcome Train(CentreWork work) => work.Train();

    /// <summary>Whether centres have models of their own that differ from the global one.</summary>
    public virtual bool HasPersonalModels => false;

    /// <summary>
    /// Whether the global model is one that somebody has trained as a whole. Where layers stay at the centres it is not, and its accuracy says nothing.
    /// </summary>
    public virtual bool HasGlobalModel => true;

    /// <summary>Makes the model that this centre would use itself, and writes how it differs from the received one; nothing of it leaves the centre.</summary>
    /// <param name="work">As in a round; what is kept of earlier rounds is there.</param>
    public virtual TrainingOutcome Personalise(CentreWork work) => work.Take(null);

    /// <summary>The integer weight of an update in the sum.</summary>
    /// <param name="examples">The local examples it was trained on, one or more.</param>
    public virtual long WeightOf(long examples) => examples;

    /// <summary>What the weighted sum of the updates is divided by: the total weight for a mean, 1 for a sum.</summary>
    /// <param name="totalWeight">The sum of the accepted updates' weights, one or more.</param>
    public virtual double DivisorOf(long totalWeight) => totalWeight;

    /// <summary>The server's half: takes its step on a stretch of one vector, element by element.</summary>
    /// <param name="slice">The stretch, with everything the step may depend on.</param>
    public abstract void Step(in ServerSlice slice);
}

/// <summary>The server's half of <see cref="FedAvg"/>, for strategies that change only the centres' half: w(t+1) = w(t) + eta_g mean_k (w_k - w(t)).</summary>
/// <param name="serverLearningRate">eta_g, positive.</param>
public abstract class AveragingStrategy(double serverLearningRate) : Strategy
{
    /// <inheritdoc/>
    public override void Step(in ServerSlice slice) => ServerStep.Apply(slice, serverLearningRate);
}

/// <summary>Under which name a strategy of your own is found in a configuration. The class has a public constructor that takes <see cref="IStrategySettings"/>.</summary>
/// <param name="name">Lower-case letters, digits and hyphens.</param>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class StrategyNameAttribute(string name) : Attribute
{
    /// <summary>The name.</summary>
    public string Name => name;
}

/// <summary>What a server's step may depend on beside vectors.</summary>
/// <param name="Count">How many updates are in the aggregate.</param>
/// <param name="Population">N: how many centres there are in all; never less than <paramref name="Count"/>.</param>
/// <param name="RateFactor">The learning-rate schedule's factor for this round; 1 where there is none.</param>
public readonly record struct ServerRound(int Count, int Population, double RateFactor)
{
    /// <summary>A round of a strategy that needs none of it.</summary>
    public static ServerRound Plain { get; } = new(1, 1, 1);
}
