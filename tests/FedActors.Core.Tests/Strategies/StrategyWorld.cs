using FedActors.Core.Aggregation;
using FedActors.Core.Clients;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Strategies;
using FedActors.Core.Training;
using FedActors.Core.Vectors;

namespace FedActors.Core.Tests.Strategies;

/// <summary>Runs rounds of a strategy, from local training through the exact sum to the next model.</summary>
internal sealed class StrategyWorld
{
    private readonly StrategyCatalogue _catalogue;
    private readonly StrategyTerms _terms;
    private readonly Strategy _strategy;
    private readonly LocalCentre[] _centres;
    private readonly int _length;
    private int _round;

    private FixedPointScale Scale => FixedPointScale.For(1024, 1000, 10_000).WithNumbers(_strategy.SharedNumbers.Count, _strategy.SharedNumberMax);

    public StrategyWorld(string name, GivenSettings settings, float[] model, params ITrainer[] centres)
    {
        _catalogue = StrategyCatalogue.BuiltIn;
        _strategy = _catalogue.Create(name, settings, out _terms);
        _centres = [.. centres.Select(trainer => new LocalCentre(trainer))];
        _length = model.Length;
        Shared = SharedLayout.Extended(new ModelVector(ModelShape.Flat(model.Length), model), _strategy);
        Server = SharedLayout.InitialServer(model.Length, _strategy);
    }

    /// <summary>The model and any extra state that the strategy shares with it.</summary>
    public ModelVector Shared { get; private set; }

    /// <summary>The strategy's server-side state.</summary>
    public ModelVector? Server { get; }

    public ReadOnlySpan<float> Model => Shared.Values[.._length];

    public ICentreMemory MemoryOf(int centre) => _centres[centre].Memory;

    public void Round(LocalTraining local, params int[] cohort)
    {
        _round++;
        var sum = new ModelSum(Shared.Dimension, Scale);
        foreach (int centre in cohort)
        {
            var task = new TrainingTask(1, new RoundNumber(_round), new ClientId(centre), local with { Strategy = _strategy.TrainsPlainly ? null : _terms });
            var ready = Assert.IsType<LocalUpdate.Ready>(LocalRound.Run(_centres[centre], task, Shared, TestContext.Current.CancellationToken));
            Assert.True(sum.Fold(ready.Values, _strategy.WeightOf(ready.Note.Examples)).IsFolded);
            _centres[centre].Memory.Settle(new RoundNumber(_round));
        }

        var next = new ModelVector(Shared.Shape);
        RoundClose.Run(_strategy, sum, Shared.Values, next.Values, null, new ServerRound(cohort.Length, _centres.Length, 1), Server is null ? default : Server.Values);
        Shared = next;
    }

    /// <summary>Runs a round in which every site sends the given update.</summary>
    public void Round(params float[] delta)
    {
        var sum = new ModelSum(Shared.Dimension, Scale);
        Assert.True(sum.Fold(delta, 1).IsFolded);
        var next = new ModelVector(Shared.Shape);
        RoundClose.Run(_strategy, sum, Shared.Values, next.Values, null, ServerRound.Plain, Server is null ? default : Server.Values);
        Shared = next;
    }

    public float[] Personal(int centre, LocalTraining local)
    {
        var change = new float[Shared.Dimension];
        var task = new TrainingTask(1, new RoundNumber(_round + 1), new ClientId(centre), local);
        Assert.IsType<TrainingOutcome.Trained>(_strategy.Personalise(new CentreWork(_strategy, _centres[centre].Trainer, task, Shared, change, _centres[centre].Memory, default)));
        return [.. change.Take(_length).Zip(Model.ToArray(), (a, b) => a + b)];
    }
}
