namespace FedActors.Simulation.Scenarios;

/// <summary>
/// Compares policies fairly. All get the same virtual time and, within a random seed, the same data, machines and faults. A
/// first run of each policy shows how long its rounds take. Decision record 82 gives the reasons.
/// </summary>
internal sealed class PolicyComparison(IReadOnlyList<ComparedPolicy> policies, CancellationToken stop)
{
    public const int SeedsUsual = 5;

    // If one policy waits for hours, the others must not need millions of rounds to fill that time.
    private const double StretchMax = 100;

    // A run that falls short of the time must be repeated, so it gets a few rounds too many.
    private const double RoundsMargin = 1.1;

    public int Seeds { get; init; } = SeedsUsual;

    /// <summary>Whether each run keeps its stated rounds and time budget, instead of getting the same time.</summary>
    public bool KeepsLengths { get; init; }

    /// <summary>The accuracy whose time is compared; null for the default.</summary>
    public double? Target { get; init; }

    /// <summary>Is called with the policy's name after each run that counts.</summary>
    public Action<string, PolicyRun>? Done { get; init; }

    /// <summary>Is called with the policy's name after each round of any run.</summary>
    public Action<string, TrialProgress>? Advanced { get; init; }

    /// <exception cref="UsageException">The runs measure nothing to compare.</exception>
    public PolicyReport Run()
    {
        using var trials = new PolicyTrials(stop);
        PolicyRun Simulate(ComparedPolicy policy, ScenarioOverrides world) =>
            trials.Simulate(policy.Path, world, progress => Advanced?.Invoke(policy.Name, progress));
        FederationOptions first = policies[0].ReadOptions();
        PolicyRun[] pilots = [.. policies.Select(policy => RunPilot(policy, first.Seed, world => Simulate(policy, world)))];
        ModelMeasure by = pilots.FirstOrDefault(pilot => pilot.Rounds > 0)?.By ?? ModelMeasure.Accuracy;
        PolicyRun[] sound = [.. pilots.Where(pilot => pilot.Failure is null)];
        double? seconds = KeepsLengths ? null : ChooseSeconds(sound);
        TimeSpan? interval = ChooseVanishInterval(pilots);

        List<PolicyRun>[] runs = [.. policies.Select(_ => new List<PolicyRun>())];
        foreach (ulong seed in Enumerable.Range(0, Seeds).Select(turn => first.Seed + (ulong)turn))
        {
            foreach ((int index, ComparedPolicy policy) in policies.Index())
            {
                ScenarioOverrides world = policy.Overrides with { Seed = seed, VanishInterval = interval };
                PolicyRun run = RunFor(seconds, world, pilots[index], changed => Simulate(policy, changed));
                runs[index].Add(run with { By = by });
                Done?.Invoke(policy.Name, runs[index][^1]);
            }
        }

        PolicyResult[] results = [.. policies.Zip(runs, (policy, own) => new PolicyResult(policy.Name, policy.Settings, own))];
        return new PolicyReport(first.Name, results, seconds, Target);
    }

    private static int EstimateRounds(PolicyRun run, double seconds) =>
        (int)Math.Min(int.MaxValue, Math.Ceiling(RoundsMargin * run.Rounds * seconds / run.Seconds));

    private PolicyRun RunPilot(ComparedPolicy policy, ulong seed, Func<ScenarioOverrides, PolicyRun> simulate)
    {
        policy.RequireData();
        PolicyRun run = simulate(policy.Overrides with { Seed = seed });
        policy.RequireScores(run);
        return run is { Rounds: > 0, By: ModelMeasure.Loss } && Target is not null
            ? throw new UsageException("--target is an accuracy, but this model has only a loss. Remove --target.")
            : run;
    }

    /// <summary>Returns a stated time budget, or else the time of the slowest policy; null if all have failed.</summary>
    private double? ChooseSeconds(PolicyRun[] pilots)
    {
        if (policies.Min(policy => policy.ReadOptions().Run.TimeBudget) is { } budget)
        {
            return budget.TotalSeconds;
        }

        double limit = pilots.Where(pilot => pilot.IsOutOfRounds).Select(pilot => StretchMax * pilot.Seconds)
            .DefaultIfEmpty(double.PositiveInfinity).Min();
        return pilots is [] ? null : Math.Min(limit, pilots.Max(pilot => pilot.Seconds));
    }

    /// <summary>Sites vanish as often as under the policy with the fewest tasks. Returns null if none vanishes.</summary>
    private TimeSpan? ChooseVanishInterval(PolicyRun[] pilots) =>
        policies.Any(policy => Scenario.ReadRuns(policy.Path, policy.Overrides)[0].Cluster.Vanish.Probability > 0)
            ? pilots.Max(pilot => pilot.TaskInterval)
            : null;

    /// <summary>
    /// Gives a run about as many rounds as fit into the time, because schedules and privacy noise are planned over the rounds.
    /// </summary>
    private static PolicyRun RunFor(
        double? time, ScenarioOverrides world, PolicyRun pilot, Func<ScenarioOverrides, PolicyRun> simulate)
    {
        bool isPilotsWorld = world.Seed == pilot.Seed && world.VanishInterval is null;
        if (time is not { } seconds)
        {
            return isPilotsWorld ? pilot : simulate(world);
        }

        world = world with { Settings = [.. world.Settings, $"run.time-budget={(long)Math.Ceiling(1000 * seconds)}ms"] };
        PolicyRun Stretch(PolicyRun shorter) =>
            simulate(shorter.IsOutOfRounds ? world with { Rounds = EstimateRounds(shorter, seconds) } : world);
        PolicyRun run = isPilotsWorld && pilot.Seconds <= seconds ? pilot : Stretch(pilot);
        while (run.IsOutOfRounds && run.Seconds < seconds)
        {
            run = Stretch(run);
        }

        // A run completes the round that is open when its time is up, but that model comes too late.
        return run with { Curve = [.. run.Curve.Where(point => point.Seconds <= seconds)] };
    }
}
