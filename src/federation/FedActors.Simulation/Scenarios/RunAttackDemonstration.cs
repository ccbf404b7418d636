namespace FedActors.Simulation.Scenarios;

/// <summary>
/// Demonstrates privacy attacks on the models that a federated run publishes after each round, with and without client-level
/// privacy.
/// </summary>
/// <param name="pictures">The image sets to attack. Each membership inference trial uses one set.</param>
/// <param name="seed">
/// The random seed for models, runs and noise. Reproducible noise is acceptable here because there is no real data to protect.
/// </param>
internal sealed class RunAttackDemonstration(IReadOnlyList<AttackImages> pictures, ulong seed)
{
    private const int Rounds = 30, PicturesEach = 4;

    private const double Delta = 1e-3, ClipNorm = 0.5, NoiseMultiplier = 12;

    /// <summary>
    /// Runs a membership inference attack on the final model, with and without privacy, to infer which sites took part.
    /// </summary>
    public IReadOnlyList<MembershipRow> Membership() =>
    [
        MembershipOf($"run of {AttackImages.CountEach / PicturesEach} sites, not protected", null),
        MembershipOf(FormattableString.Invariant($"run with client-level privacy, noise multiplier {NoiseMultiplier}"), NoiseMultiplier),
    ];

    /// <summary>
    /// Runs a reconstruction attack that recovers the sites' images from one round's change to the model. Each site has a
    /// single image.
    /// </summary>
    public IReadOnlyList<InversionRow> Inversion() =>
    [
        InversionOf($"mlp, two models of a run, {AttackImages.Few} sites", null), InversionOf("mlp, the same with client-level privacy, noise multiplier 1", 1),
    ];

    private MembershipRow MembershipOf(string setting, double? noise) =>
        MembershipRow.Of(setting, [.. pictures.Select((set, number) => Attack(set, noise, seed + (2 * (ulong)number)))]);

    private static MembershipTrial Attack(AttackImages set, double? noise, ulong seed)
    {
        ModelSpec spec = ModelSpec.SoftmaxRegression(set.Members.FeatureCount, 10, Initialisation.PyTorch);
        var local = new LocalTraining { BatchSize = PicturesEach, Epochs = 5, LearningRate = 0.2 };

        // The attacker's reference run uses different noise, because the attacker does not know the real noise. Identical noise
        // would cancel out in the comparison.
        (ModelVector model, double? epsilon) = Play(spec, set.Members, PicturesEach, new FedAvg(), local, Rounds, noise, seed);
        (ModelVector reference, _) = Play(spec, set.Own, PicturesEach, new FedAvg(), local, Rounds, noise, seed + 1);
        return new MembershipTrial(
            epsilon,
            new ManagedEvaluator(spec, set.Others, 1).Evaluate(model.Values.ToArray()).Accuracy ?? 0,
            MembershipAttack.ByLoss(spec, model.Values, set.Members, set.Others, PicturesEach),
            MembershipAttack.ByLikelihoodRatio(spec, model.Values, reference.Values, set.Members, set.Others, PicturesEach));
    }

    private InversionRow InversionOf(string setting, double? noise)
    {
        ModelSpec spec = ModelSpec.Mlp([pictures[0].Members.FeatureCount, 64, 32, 10], Activation.Relu, Loss.CrossEntropy);
        ExampleSet few = pictures[0].Members.Subset([.. Enumerable.Range(0, AttackImages.Few)]);
        ModelVector next = Play(spec, few, 1, new FedSgd(1, FedSgdReduction.Mean), new LocalTraining { GradientOnly = true }, 1, noise, seed).Model;
        float[] step = [.. spec.Initialise(seed).Values.ToArray().Zip(next.Values.ToArray(), (from, to) => from - to)];
        return InversionRow.Of(setting, noise is not null, few, BatchInversion.Of(spec, step, few.Count));
    }

    /// <summary>
    /// Simulates a run in which each site holds <paramref name="each"/> examples and takes part in every round.
    /// </summary>
    private static (ModelVector Model, double? Epsilon) Play(
        ModelSpec spec, ExampleSet examples, int each, Strategy strategy, LocalTraining local, int rounds, double? noise, ulong seed)
    {
        int centres = examples.Count / each;
        ITrainer[] trainers =
        [
            .. Enumerable.Range(0, centres).Select(centre => new ManagedTrainer(
                spec, examples.Subset([.. Enumerable.Range(centre * each, each)]), new TrainingSecrets(task => new SeededSecrets(task.RunSeed, task.Round.Value, task.Client.Value)))),
        ];
        var run = new RunOptions
        {
            RunId = "attacked",
            Seed = seed,
            RoundsMax = rounds,
            CohortSize = centres,
            UploadsMin = centres,
            MembersMin = centres,
            Local = local,
            Privacy = noise is null ? null : new ClientPrivacy { PopulationSize = centres, ClipNorm = ClipNorm, NoiseMultiplier = noise.Value, EpsilonMax = double.MaxValue, Delta = Delta },
        };
        var task = new ClusterTask
        {
            Centres = centres, ExamplesOf = _ => each, TrainerOf = client => trainers[client.Value], InitialModel = spec.Initialise(seed), Strategy = strategy,
        };
        using var cluster = new SimulatedCluster(task, new ClusterOptions { Run = run.Validated(), Threads = Environment.ProcessorCount });
        RoundRecord? last = null;
        cluster.FirstRun.Observed = (_, _, happened) => last = happened is RunEvent.RoundCommitted committed ? committed.Record : last;
        cluster.Start();
        cluster.Run(TimeSpan.FromDays(1));
        Core.Invariant.Require(cluster.FirstRun.End?.Reason == RunEndReason.RoundsDone && last is not null);
        return (cluster.FirstRun.Models.Find(last.NextModel)!, last.Privacy?.Epsilon);
    }
}
