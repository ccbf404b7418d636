using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Core;
using FedActors.Core.Aggregation;
using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Strategies;
using FedActors.Core.Training;
using FedActors.Core.Vectors;
using FedActors.Hocon;
using FedActors.Learning.Datasets;
using FedActors.Learning.Models;
using FedActors.Learning.Trainers;

namespace Shared.Learning;

/// <summary>
/// Runs rounds of a strategy without a cluster, so that a test can set each site's amount of training exactly as in a paper.
/// Training, summation and the server step use the production code.
/// </summary>
internal sealed class PlainRounds
{
    private readonly StrategyOptions _options;
    private readonly Strategy _strategy;
    private readonly LocalTraining _local;
    private readonly LocalCentre[] _centres;
    private readonly ModelSum _sum;
    private readonly ModelVector? _server;
    private readonly PoolRangeRunner _runner = new(Environment.ProcessorCount);
    private readonly ulong _seed;
    private readonly int _length;
    private ModelVector _shared;
    private int _round;

    /// <summary>Creates a run that has not started its first round.</summary>
    /// <param name="strategy">The section <c>strategy</c> of a configuration, such as <c>name = fedprox, fedprox.mu = 1</c>.</param>
    /// <param name="local">The local training options. The epochs are set for each round.</param>
    /// <param name="spec">The model.</param>
    /// <param name="train">Each site's training examples.</param>
    /// <param name="seed">The run's random seed.</param>
    /// <exception cref="HoconException">The strategy's settings are invalid.</exception>
    public PlainRounds(string strategy, LocalTraining local, ModelSpec spec, IReadOnlyList<ExampleSet> train, ulong seed)
    {
        _options = TabularSettings.Reader.ReadAlone(new ConfigSection(HoconDocument.ParseText($"strategy {{ {strategy} }}, model {{ kind = mlp, hidden = [1], normalisation = layer }}", "strategy"))).Strategy;
        _strategy = _options.Create(local);
        _local = _strategy.TrainsPlainly ? local : local with { Strategy = _options.Terms };
        _centres = [.. train.Select(examples => new LocalCentre(new ManagedTrainer(spec, examples)))];
        _shared = SharedLayout.Extended(spec.Initialise(seed), _strategy);
        _server = SharedLayout.InitialServer(spec.Shape.Dimension, _strategy);
        _sum = new ModelSum(_shared.Dimension, FixedPointScale.For(4096, 1 << 16, 1 << 20).WithNumbers(_strategy.SharedNumbers.Count, _strategy.SharedNumberMax));
        (_length, _seed) = (spec.Shape.Dimension, seed);
    }

    /// <summary>The current global model, float32[d].</summary>
    public ReadOnlyMemory<float> Model => _shared.Memory[.._length];

    /// <summary>Runs one round with the given sites and epochs. The result does not depend on the number of processors.</summary>
    public void Round(IReadOnlyList<(int Centre, int Epochs)> cohort)
    {
        var round = new RoundNumber(++_round);
        _sum.Reset();
        var updates = new LocalUpdate[cohort.Count];
        _runner.Run(cohort.Count, slot =>
        {
            (int centre, int epochs) = cohort[slot];
            var task = new TrainingTask(_seed, round, new ClientId(centre), _local with { Epochs = epochs });
            updates[slot] = LocalRound.Run(_centres[centre], task, _shared, CancellationToken.None);
            _centres[centre].Memory.Settle(round);
        });
        foreach (LocalUpdate update in updates)
        {
            LocalUpdate.Ready ready = update as LocalUpdate.Ready ?? throw new InvariantBrokenException(((LocalUpdate.None)update).Reason);
            FoldOutcome outcome = _sum.Fold(ready.Values, _strategy.WeightOf(ready.Note.Examples));
            Invariant.Require(outcome.IsFolded);
        }

        var next = new ModelVector(_shared.Shape);
        var step = new ServerRound(cohort.Count, _centres.Length, _options.Schedule.At(_round));
        RoundClose.Run(_strategy, _sum, _shared.Values, next.Values, null, step, _server is null ? default : _server.Values);
        _shared = next;
    }

    /// <summary>Returns a site's personalised model, float32[d].</summary>
    public float[] PersonalOf(int centre)
    {
        var change = new float[_shared.Dimension];
        var task = new TrainingTask(_seed, new RoundNumber(_round + 1), new ClientId(centre), _local);
        Invariant.Require(LocalRound.Personalise(_centres[centre], _strategy, task, _shared, change, CancellationToken.None) is TrainingOutcome.Trained);
        for (int i = 0; i < _length; i++)
        {
            change[i] += _shared.Values[i];
        }

        return change[.._length];
    }
}
