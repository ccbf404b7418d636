namespace FedActors.Simulation.Scenarios;

/// <summary>
/// Measures what faults cost. It trains a job on the pooled rows, without faults, with each fault alone, and with all of them.
/// Every run keeps the job's own length, so a fault can cost both quality and time.
/// </summary>
/// <param name="prepare">Returns the job with all of its faults, given how many sites are absent at the start.</param>
internal sealed class FaultComparison(Func<int, ComparedPolicy> prepare, IFaultTrials trials)
{
    private const string Pooled = "pooled training", Calm = "no faults", Together = "all faults together";

    public int Seeds { get; init; } = PolicyComparison.SeedsUsual;

    /// <summary>Is called with the case's name after each run.</summary>
    public Action<string, PolicyRun>? Done { get; init; }

    /// <summary>Is called with the case's name after each round.</summary>
    public Action<string, TrialProgress>? Advanced { get; init; }

    /// <exception cref="UsageException">The job has nothing to compare, or is too small for the standard faults.</exception>
    /// <exception cref="MalformedInputException">The job fails without any fault.</exception>
    public FaultReport Run()
    {
        (FederationOptions options, ClusterOptions world) = trials.Read(prepare(0));
        ulong[] seeds = [.. Enumerable.Range(0, Seeds).Select(turn => options.Seed + (ulong)turn)];
        StatedFault[] faults = new StatedFaults(world, options.Data.Centres, site => options.Rehearsed[site].Name).List();
        (PolicyResult calm, PolicyResult? pooled) =
            RunBaselines(Prepare(options, world, stated => Remove(faults, stated)), seeds);

        Func<ClusterOptions, ClusterOptions> complete = stated => stated;
        List<string> notes = [];
        if (faults is [])
        {
            var standard = StandardFaults.Choose(trials.Contributing, calm.Runs.Min(run => run.Rounds));
            complete = standard.AddTo;
            faults = new StatedFaults(complete(world), options.Data.Centres, trials.NameSite).List();
            notes.Add(standard.Describe(trials.NameSite));
        }

        PolicyResult RunWith(string name, params StatedFault[] kept)
        {
            ComparedPolicy faulty = Prepare(options, world, stated => Remove(faults.Except(kept), complete(stated)));
            return new(name, [], [.. seeds.Select(seed => Simulate(name, faulty, seed))]);
        }

        PolicyResult[] single = Array.ConvertAll(faults, fault => RunWith(fault.Name, fault));
        return new FaultReport(options.Name, pooled, calm, single is [_] ? single : [.. single, RunWith(Together, faults)])
        {
            Notes = notes, WhyNotPooled = trials.WhyNotPooled,
        };
    }

    private static ClusterOptions Remove(IEnumerable<StatedFault> faults, ClusterOptions world) =>
        faults.Aggregate(world, (remaining, fault) => fault.Remove(remaining));

    /// <summary>Returns the job with the chosen faults. It does not wait for a site that joins late.</summary>
    private ComparedPolicy Prepare(FederationOptions options, ClusterOptions world, Func<ClusterOptions, ClusterOptions> choose)
    {
        int late = choose(world).CountLateSites();
        ComparedPolicy job = prepare(late);
        int present = Math.Max(1, options.Data.Centres - late);
        string[] start = options.Run.MembersExpected > present ? [$"run.members-expected={present}"] : [];
        ScenarioOverrides stated = job.Overrides;
        return job with { Overrides = stated with { ChooseFaults = choose, Settings = [.. stated.Settings, .. start] } };
    }

    private (PolicyResult Calm, PolicyResult? Pooled) RunBaselines(ComparedPolicy job, ulong[] seeds)
    {
        List<PolicyRun> calm = [], pooled = [];
        foreach (ulong seed in seeds)
        {
            PolicyRun run = Simulate(Calm, job, seed);
            if (run.Failure is { } failure)
            {
                throw new MalformedInputException(job.Path ?? job.Name, $"the run fails even without faults: {failure}");
            }

            job.RequireScores(run);
            calm.Add(run);
            if (trials.SimulatePooled(run.Rounds, progress => Advanced?.Invoke(Pooled, progress)) is { } reference)
            {
                pooled.Add(reference);
                Done?.Invoke(Pooled, reference);
            }
        }

        return (new(Calm, [], calm), pooled is [] ? null : new(Pooled, [], pooled));
    }

    private PolicyRun Simulate(string name, ComparedPolicy job, ulong seed)
    {
        ComparedPolicy seeded = job with { Overrides = job.Overrides with { Seed = seed } };
        PolicyRun run = trials.Simulate(seeded, progress => Advanced?.Invoke(name, progress));
        Done?.Invoke(name, run);
        return run;
    }
}
