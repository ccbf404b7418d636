namespace FedActors.Learning.Attacks;

/// <summary>
/// Runs attacks on models and gradients, with and without privacy protection, using the same images in both cases.
/// </summary>
/// <param name="pictures">One set of images per attacked model. Gradient attacks use the first set.</param>
/// <param name="seed">
/// The random seed for models, batches and noise. Seeded noise is acceptable, because no real data is protected.
/// </param>
internal sealed class AttackDemonstration(IReadOnlyList<AttackImages> pictures, ulong seed)
{
    private const int Batch = 100, Epochs = 100, Cohort = 40, Victim = 7;

    private const double Delta = 1e-3, NoiseMultiplier = 3;

    /// <summary>
    /// Runs membership inference against overfitted models, and against private models with the same training settings.
    /// </summary>
    public IReadOnlyList<MembershipRow> Membership() =>
    [
        Row("not protected", null),
        Row(FormattableString.Invariant($"example privacy, noise multiplier {NoiseMultiplier}"), new ExamplePrivacy { ClipNorm = 1, NoiseMultiplier = NoiseMultiplier }),
    ];

    /// <summary>
    /// Runs gradient inversion on four inputs: the gradient of one image, that gradient with clipping and noise, the mean
    /// gradient of a cohort, and the gradient of a small batch.
    /// </summary>
    public IReadOnlyList<InversionRow> Inversion()
    {
        int pixels = pictures[0].Members.FeatureCount;
        (string Name, ModelSpec Spec)[] models =
        [
            ("softmax", ModelSpec.SoftmaxRegression(pixels, 10, Initialisation.PyTorch)),
            ("mlp", ModelSpec.Mlp([pixels, 64, 32, 10], Activation.Relu, Loss.CrossEntropy)),
        ];
        var privacy = new ExamplePrivacy { ClipNorm = 1, NoiseMultiplier = 1 };
        return
        [
            .. models.SelectMany(model => (InversionRow[])
            [
                Row(model.Spec, $"{model.Name}, gradient of one image", Victim, 1, null),
                Row(model.Spec, $"{model.Name}, clipped, noise multiplier 1", Victim, 1, privacy),
                Row(model.Spec, $"{model.Name}, only the sum over {Cohort}", 0, Cohort, null),
            ]),
            Few(models[1].Spec, $"mlp, gradient of {AttackImages.Few} images", null),
            Few(models[1].Spec, $"mlp, {AttackImages.Few} images clipped, noise multiplier 1", privacy),
        ];
    }

    private MembershipRow Row(string setting, ExamplePrivacy? privacy) =>
        MembershipRow.Of(setting, [.. pictures.Select((set, number) => Attack(set, privacy, seed + (ulong)number))]);

    private static MembershipTrial Attack(AttackImages set, ExamplePrivacy? privacy, ulong seed)
    {
        ModelSpec spec = ModelSpec.Mlp([set.Members.FeatureCount, 64, 10], Activation.Relu, Loss.CrossEntropy);

        // Train the reference model with a different noise stream. An attacker does not know the real noise, and sharing a
        // stream would make the noise cancel out.
        float[] model = Trained(spec, set.Members, privacy, seed, noiseStream: 0), reference = Trained(spec, set.Own, privacy, seed, noiseStream: 1);
        double rate = (double)Batch / set.Members.Count;
        double? epsilon = privacy is null
            ? null
            : new RdpAccountant().Epsilon(
                [new PrivacyEvent.SampledGaussian(privacy.NoiseMultiplier, rate, Settings(privacy).StepsOn(set.Members.Count))], Delta);
        return new MembershipTrial(
            epsilon,
            new ManagedEvaluator(spec, set.Others, 1).Evaluate(model).Accuracy ?? 0,
            MembershipAttack.ByLoss(spec, model, set.Members, set.Others),
            MembershipAttack.ByLikelihoodRatio(spec, model, reference, set.Members, set.Others));
    }

    private InversionRow Row(ModelSpec spec, string setting, int first, int count, ExamplePrivacy? privacy)
    {
        float[] gradient = Run(spec, Some(first, count), new LocalTraining { GradientOnly = true, ExamplePrivacy = privacy }, seed);
        return InversionRow.Of(setting, privacy is not null || count > 1, Some(Victim, 1), InversionAttack.OfOne(spec, gradient));
    }

    private InversionRow Few(ModelSpec spec, string setting, ExamplePrivacy? privacy)
    {
        ExampleSet batch = Some(0, AttackImages.Few);
        float[] gradient = Run(spec, batch, new LocalTraining { GradientOnly = true, ExamplePrivacy = privacy }, seed);
        return InversionRow.Of(setting, privacy is not null, batch, BatchInversion.Of(spec, gradient, batch.Count));
    }

    private ExampleSet Some(int first, int count) => pictures[0].Members.Subset([.. Enumerable.Range(first, count)]);

    private static LocalTraining Settings(ExamplePrivacy? privacy) =>
        new() { BatchSize = Batch, Epochs = Epochs, LearningRate = 0.25, ExamplePrivacy = privacy };

    private static float[] Trained(ModelSpec spec, ExampleSet examples, ExamplePrivacy? privacy, ulong seed, int noiseStream)
    {
        float[] start = spec.Initialise(seed).Values.ToArray(), update = Run(spec, examples, Settings(privacy), seed, noiseStream);
        return [.. start.Zip(update, (from, by) => from + by)];
    }

    private static float[] Run(ModelSpec spec, ExampleSet examples, LocalTraining local, ulong seed, int noiseStream = 0)
    {
        var update = new float[spec.Shape.Dimension];
        var secrets = new TrainingSecrets(_ => new SeededSecrets(seed, 0, noiseStream));
        TrainingOutcome outcome = new ManagedTrainer(spec, examples, secrets).Train(
            new TrainingTask(seed, new RoundNumber(0), new ClientId(0), local), spec.Initialise(seed).Values, update, CancellationToken.None);
        Invariant.Require(outcome is TrainingOutcome.Trained);
        return update;
    }
}
