namespace FedActors.Simulation.Attacks;

/// <summary>
/// Simulates malicious sites. They follow the protocol but forge their updates after training, so the task's clip bound does
/// not restrict them. Colluding attackers know all of the round's honest updates. Honest training is a pure function of task,
/// model and data, so it runs once and its result is shared with the attackers.
/// </summary>
internal sealed class MaliciousCentres
{
    private const double FlipStrength = 10, NoiseStrength = 100, IpmEpsilon = 0.1;

    private readonly AttackOptions _options;
    private readonly ClusterTask _task;
    private readonly ulong _seed;
    private readonly HashSet<int> _centres;
    private readonly Dictionary<(TrainingTask Task, Sha256Digest Model), Lazy<LocalUpdate>> _honest = [];
    private RoundNumber _round;

    public MaliciousCentres(AttackOptions options, ClusterTask task, ulong seed)
    {
        (_options, _task, _seed) = (options, task, seed);
        int count = (int)Math.Round(options.Share * task.Centres);
        _centres = [.. new SeededRandom(seed, 0, 1, RandomPurpose.Faults).Sample(task.Centres, count)];
    }

    private bool IsCollusion => _options.Kind is AttackKind.Alie or AttackKind.Ipm or AttackKind.Copycat;

    public bool Has(ClientId client) => _centres.Contains(client.Value);

    /// <summary>
    /// Returns a function that computes a site's update for a task, whether the site is honest or malicious. Call this method
    /// on the event loop's thread; the returned function may run on any thread.
    /// </summary>
    /// <param name="plan">The open round's plan, from which the attackers learn the cohort; null if the round has ended.</param>
    public Func<CancellationToken, LocalUpdate> WorkOf(LocalCentre centre, TrainingTask asked, ModelVector model, RoundPlan? plan)
    {
        if (asked.Round.Value < _options.FromRound)
        {
            return cancellation => LocalRound.Run(centre, asked, model, cancellation);
        }

        // Noise stands for a broken trainer, so it arises before the node checks the update.
        if (_options.Kind == AttackKind.Gaussian && asked.Local.Automatic?.Bound is not null && Has(asked.Client))
        {
            var noisy = new NoisyTrainer(centre.Trainer, _options.Strength ?? NoiseStrength);
            return cancellation => LocalRound.Run(centre with { Trainer = noisy }, asked, model, cancellation);
        }

        if (_options.Kind is AttackKind.LabelFlip or AttackKind.ModelReplacement && Has(asked.Client))
        {
            ITrainer misled = _task.MisledTrainerOf!(asked.Client);
            double gamma = _options.Kind == AttackKind.LabelFlip ? 1 : _options.Strength ?? ((double)(plan?.Slots.Count ?? 1) / Math.Max(1, Attackers(plan)));
            return cancellation => Forged(LocalRound.Run(centre with { Trainer = misled }, asked, model, cancellation), own => gamma == 1 ? own : Forgeries.Replacement(own, gamma));
        }

        if (!IsCollusion)
        {
            return cancellation => Forged(LocalRound.Run(centre, asked, model, cancellation), Has(asked.Client) ? own => Alone(own, asked) : own => own);
        }

        Sha256Digest digest = ModelFile.Digest(model);
        // A site's saved state is private, so attackers can only compute the update that the site would send if it had no saved
        // state.
        bool isForgetful = !_task.Strategy.NeedsMemory(asked.Local);
        Lazy<LocalUpdate> own = isForgetful ? Honest(asked, model, digest) : new(() => LocalRound.Run(centre, asked, model, CancellationToken.None));
        Lazy<LocalUpdate>[] others = !Has(asked.Client) || plan is null || plan.Round != asked.Round ? [] :
        [
            .. plan.Slots.Index().Where(slot => !Has(slot.Item.Client))
                .Select(slot => Honest(asked with { Client = slot.Item.Client, Local = plan.LocalOf(slot.Index) }, model, digest)),
        ];
        int updates = plan?.Slots.Count ?? 0, attackers = Attackers(plan);
        return _ => Forged(own.Value, mine => Together(mine, [.. others.Select(other => other.Value).OfType<LocalUpdate.Ready>().Select(ready => ready.Values)], updates, attackers));
    }

    private int Attackers(RoundPlan? plan) => plan?.Slots.Count(slot => Has(slot.Client)) ?? 0;

    private float[] Alone(float[] own, TrainingTask asked) => _options.Kind switch
    {
        AttackKind.SignFlip => Forgeries.SignFlip(own, _options.Strength ?? FlipStrength),
        AttackKind.Gaussian => Forgeries.Gaussian(
            own, _options.Strength ?? NoiseStrength, new SeededRandom(_seed, asked.Round.Value, asked.Client.Value + 2, RandomPurpose.Faults)),
        _ => own,
    };

    /// <summary>
    /// Forges a colluding attacker's update. If the round has ended and no honest updates are known, returns the attacker's
    /// real update.
    /// </summary>
    private float[] Together(float[] own, float[][] honest, int updates, int attackers) => honest.Length == 0 ? own : _options.Kind switch
    {
        AttackKind.Alie => Forgeries.Alie(honest, _options.Strength ?? Forgeries.AlieDistance(updates, Math.Min(attackers, (updates - 1) / 2))),
        AttackKind.Ipm => Forgeries.Ipm(honest, _options.Strength ?? IpmEpsilon),
        _ => honest[0],
    };

    private Lazy<LocalUpdate> Honest(TrainingTask asked, ModelVector model, Sha256Digest digest)
    {
        if (asked.Round != _round)
        {
            _honest.Clear();
            _round = asked.Round;
        }

        if (!_honest.TryGetValue((asked, digest), out Lazy<LocalUpdate>? known))
        {
            var centre = new LocalCentre(_task.TrainerOf(asked.Client)) { Strategies = _task.Strategies };
            known = new Lazy<LocalUpdate>(() => LocalRound.Run(centre, asked, model, CancellationToken.None));
            _honest.Add((asked, digest), known);
        }

        return known;
    }

    private static LocalUpdate Forged(LocalUpdate trained, Func<float[], float[]> forge)
    {
        if (trained is not LocalUpdate.Ready ready || forge(ready.Values) is not { } values || values == ready.Values)
        {
            return trained;
        }

        return new LocalUpdate.Ready(values, ready.Note with { Body = Sha256Digest.Of(values) });
    }
}
